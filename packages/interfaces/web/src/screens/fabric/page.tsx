import "./fabric.css";
import { Alert, ToggleGroup, ToggleGroupItem } from "@patternfly/react-core";
import { useMemo } from "react";
import { useSearchParams } from "react-router";
import type { AnswerOf } from "@trunkline/api";
import {
  indexFabric,
  networkVerdict,
  renderChange,
  sprawlReport,
  trafficIndex,
  trafficProblems,
  withTrafficWarning,
} from "@trunkline/fabric";
import type { SprawlPort } from "@trunkline/fabric";
import { Stack } from "../../controls/columns.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { Drift } from "./drift.tsx";
import { Findings } from "./findings.tsx";
import { VlanMatrix } from "./vlan-matrix.tsx";
import { ReadAt } from "../../show/age.tsx";
import { plural } from "../../show/units.ts";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import { BriefText } from "../../controls/brief.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import type { PartProps } from "./part.ts";
import { Links } from "./links.tsx";
import { Traffic } from "./traffic.tsx";
import { MatrixPanel } from "../../network/matrix-panel.tsx";

const rangesText = (ranges: string): string => (ranges === "" ? "None" : ranges.replaceAll(",", ", "));

/** VLANs that trunks allow but no device uses, with commands that remove them. */
function Sprawl({ index, isComplete }: PartProps) {
  const { ports, removable, instancesBefore, instancesAfter } = sprawlReport(index);
  if (removable === 0 && (!isComplete || ports.length === 0))
    return (
      <StateView
        kind="not-checked"
        title="No unused VLANs are known"
        what={isComplete ? "No known trunk has a list of allowed VLANs." : "Some devices could not be read."}
      />
    );
  if (removable === 0)
    return (
      <StateView kind="all-good" title="No unused VLANs" what="Known devices use all VLANs that the trunks list." />
    );
  const count = ports.filter((port) => port.removable > 0).length;
  const nameOf = ({ end }: SprawlPort): string => `${end.device}/${end.port}`;
  return (
    <>
      <p>
        {`${plural(count, "trunk")} ${count === 1 ? "allows" : "allow"} VLANs that no known device uses.`}
        {instancesBefore > 0 &&
          ` Spanning-tree instances: ${instancesBefore} now, ${instancesAfter} without these VLANs.`}
      </p>
      <DataTable
        caption="Trunks"
        rows={ports.toSorted((one, other) => other.removable - one.removable).slice(0, limits.linksPerTable)}
        keyOf={nameOf}
        columns={[
          { title: "Trunk", cell: nameOf },
          { title: "Keep", cell: ({ keptVlans }) => rangesText(keptVlans) },
          { title: "No known use", cell: ({ unusedVlans }) => rangesText(unusedVlans) },
          {
            title: "Removal",
            cell: (port) =>
              port.proposal === undefined ? (
                port.doubt !== undefined && <BriefText text={`Not proven: ${port.doubt}`} />
              ) : (
                <>
                  Proven to cut nothing
                  <CodeLine
                    text={renderChange(index.fabric, port.proposal).join("\n")}
                    label={`Copy the command for ${nameOf(port)}`}
                  />
                </>
              ),
          },
        ]}
      />
    </>
  );
}

const parts = [
  ["findings", "Findings", Findings],
  ["vlans", "VLANs", VlanMatrix],
  ["links", "Links", Links],
  ["traffic", "Traffic", Traffic],
  ["sprawl", "Unused VLANs", Sprawl],
  ["drift", "Drift", Drift],
] as const;

export function Page() {
  const fabric = useAnswer("fabric.show", {}, { everyMs: limits.slowRefreshMs });
  const [params, setParams] = useSearchParams();
  const part = parts.find(([name]) => name === params.get("show")) ?? parts[0];
  return (
    <>
      <ScreenHead title="Network">
        <ToggleGroup isCompact aria-label="View">
          {parts.map(([name, title]) => (
            <ToggleGroupItem
              key={name}
              text={title}
              isSelected={part[0] === name}
              onChange={() => setParams(name === "findings" ? {} : { show: name }, { replace: true })}
            />
          ))}
        </ToggleGroup>
      </ScreenHead>
      <AnswerView answer={fabric} name="network">
        {(answer) => <FabricView answer={answer} Part={part[2]} />}
      </AnswerView>
    </>
  );
}

interface FabricViewProps {
  readonly answer: AnswerOf<"fabric.show">;
  readonly Part: (typeof parts)[number][2];
}

function FabricView({ answer: { fabric, silent, documentProblem, matrix, readAt }, Part }: FabricViewProps) {
  const index = useMemo(() => indexFabric(fabric), [fabric]);
  const unread = silent.map(({ device }) => device);
  const traffic = useMemo(() => trafficProblems(trafficIndex(index)), [index]);
  const verdict = withTrafficWarning(
    networkVerdict(index, { unread, isDocumentIgnored: documentProblem !== null, matrix }),
    traffic,
  );
  return (
    <>
      {silent.map(({ device, why }) => (
        <Alert
          component="p"
          key={device}
          isInline
          isPlain
          variant="warning"
          title={`Could not read ${device}: ${why}`}
        />
      ))}
      {documentProblem !== null && (
        <Alert component="p" isInline variant="warning" title="The fabric document is ignored">
          {documentProblem}
        </Alert>
      )}
      <Stack>
        {Part === Findings && matrix !== undefined && <MatrixPanel matrix={matrix} showsFixes />}
        <div>
          <Part matrix={matrix} index={index} verdict={verdict} isComplete={unread.length === 0} />
        </div>
        <ReadAt at={readAt} />
      </Stack>
    </>
  );
}
