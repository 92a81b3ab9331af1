import { useMemo } from "react";
import { trombonePaths } from "@trunkline/fabric";
import { connectedText, problemsIn, problemsText } from "@trunkline/model";
import type { HostObservation } from "@trunkline/model";
import { Stack } from "../../controls/columns.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { VerdictList } from "../../controls/verdict.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { LiveMap } from "../../map/live-map.tsx";
import { useMapView } from "../../map/map-view.ts";
import { useTopologyData } from "../../map/topology-data.ts";
import type { TopologyData } from "../../map/topology-data.ts";
import { useMay } from "../../session/session.ts";
import { SetupSteps } from "../../setup/setup-steps.tsx";
import { sentence } from "../../show/error-text.ts";
import { percent, plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { FailoverPanel } from "./failover-panel.tsx";
import { MatrixPanel } from "../../network/matrix-panel.tsx";
import { ProblemsPanel, devicesOf } from "./problems-panel.tsx";
import { StoriesPanel, StoryCharts } from "./stories-panel.tsx";
import "./overview.css";

const slowly = { everyMs: limits.slowRefreshMs };

export function Page() {
  const hosts = useAnswer("hosts.list", {});
  const alarms = useAnswer("alarms.list", {}, slowly);
  const isReal = useAnswer("service.about", {}, slowly).data?.isSimulated === false;
  const isAdmin = useMay("admin");
  const view = useMapView();
  const isSummary = view.layer === "now" && view.get("view") !== "list";
  const { fabric, data } = useTopologyData({ isSummary }, view.time);
  const { index, placement } = data ?? {};
  const trombones = useMemo(() => (index === undefined ? [] : trombonePaths(index, placement)), [index, placement]);
  const all = alarms.data === undefined ? [] : problemsIn(alarms.data);
  const verdicts = alarms.data?.verdicts ?? [];
  const problems = alarms.data && problemsText(all, verdicts);
  return (
    <>
      <ScreenHead
        title="Overview"
        beside={hosts.data?.items[0] !== undefined && <StatusLine hosts={hosts.data.items} {...{ problems, data }} />}
      />
      <AnswerView answer={hosts} name="hosts">
        {({ items: { length } }) =>
          length === 0 ? (
            <div data-state="empty">
              <SetupSteps />
            </div>
          ) : (
            <div className="tl-overview">
              <Stack>
                <StoryCharts />
                <div>
                  <AnswerView answer={fabric} name="network">
                    {() =>
                      data && (
                        <LiveMap
                          {...{ data, view, trombones }}
                          selected={all.filter(({ id }) => id === view.get("problem")).flatMap(devicesOf)}
                        />
                      )
                    }
                  </AnswerView>
                </div>
                <FailoverPanel />
                {data?.matrix !== undefined && (
                  <MatrixPanel matrix={data.matrix} order={data.layout.racks.flatMap((rack) => rack.hosts)} />
                )}
              </Stack>
              <Stack>
                <StoriesPanel />
                <ProblemsPanel list={alarms} />
                {isReal && isAdmin && <SetupSteps canHide />}
                {verdicts.length > 0 && (
                  <Panel title="Health">
                    <VerdictList verdicts={verdicts} hasLinks />
                  </Panel>
                )}
              </Stack>
            </div>
          )
        }
      </AnswerView>
    </>
  );
}

interface StatusLineProps {
  readonly hosts: readonly HostObservation[];
  readonly problems: string | undefined;
  readonly data: TopologyData | undefined;
}

function StatusLine({ hosts, problems, data }: StatusLineProps) {
  const vms = data?.hasMoreVms === false && data.vmsOf.size > 0 ? [...data.vmsOf.values()].flat() : undefined;
  const running = vms?.filter(({ power, isLastSeen }) => power === "running" && !isLastSeen).length;
  const ratios = [...(data?.links.values() ?? [])].flatMap(({ aToB, bToA }) =>
    [aToB.ratio ?? [], bToA.ratio ?? []].flat(),
  );
  return (
    <span className="tl-status">
      {problems !== undefined && <strong>{sentence(problems)}</strong>}
      <span>{connectedText(hosts)}</span>
      {running !== undefined && <span>{plural(running, "VM")} running</span>}
      {ratios.length > 0 && <span>{percent(Math.max(...ratios))} on the busiest link</span>}
    </span>
  );
}
