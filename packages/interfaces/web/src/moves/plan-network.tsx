/** Effects of several migrations on the network. */
import type { CheckResult, NetworkAnswer, PlannedLink } from "@trunkline/model";
import { PlannedLinks } from "../charts/task-links.tsx";
import { LoadBar } from "../controls/load-bar.tsx";
import { deviceName } from "../network/link-names.ts";
import { Panel } from "../controls/panel.tsx";
import { limits } from "../limits.ts";
import { plural, speed } from "../show/units.ts";
import { DataTable } from "../table/data-table.tsx";
import type { Column } from "../table/data-table.tsx";
import { FactTiles } from "./fact-tiles.tsx";
import { NetworkWarnings } from "./network-warnings.tsx";
import "./plan-network.css";
import { rateText, unreadSwitches } from "@trunkline/model";
import type { Copy } from "../map/highlights.ts";
import { PlanPicture } from "../map/plan-picture.tsx";

export interface PlanNetworkProps {
  readonly links: readonly PlannedLink[] | undefined;
  readonly facts: readonly NetworkAnswer[] | undefined;
  readonly moves: readonly Copy[];
  readonly checks: readonly CheckResult[];
}

export function PlanNetwork({ moves, facts = [], links = [], checks }: PlanNetworkProps) {
  const shown = links.slice(0, limits.linksPerPlan);
  return (
    <>
      <Panel title="Network" isWide>
        {facts.length > 0 && <FactTiles facts={facts} />}
        <PlanPicture moves={moves} />
      </Panel>
      <Panel title="Link load" beside={links.length > 0 && "prediction; during: the peak"} isWide>
        <PlannedLinks links={links} />
        {links.length === 0 ? (
          <p className="tl-plan-note">Unknown, because no link between these hosts is known. Add their switches.</p>
        ) : (
          <DataTable
            caption="Link load"
            columns={columnsFor(shown)}
            rows={shown}
            keyOf={({ link, from }) => `${link} ${from}`}
          />
        )}
        {shown.some(({ afterBps }) => afterBps === null) && (
          <p className="tl-plan-note">
            Unknown: the link is not measured, or the flows of these VMs are neither measured nor described.
          </p>
        )}
        {links.length > shown.length && (
          <p className="tl-plan-note">And {plural(links.length - shown.length, "link")} with less load.</p>
        )}
      </Panel>
      {checks.length > 0 && (
        <Panel title="Network impact" isWide>
          <NetworkWarnings checks={checks} />
        </Panel>
      )}
    </>
  );
}

const nameOf = ({ from, to }: PlannedLink): string => `${deviceName(from)} → ${deviceName(to)}`;

function columnsFor(links: readonly PlannedLink[]): readonly Column<PlannedLink>[] {
  const hasParallel = (link: PlannedLink): boolean =>
    links.some((other) => other !== link && nameOf(other) === nameOf(link));
  return [
    {
      title: "Link",
      cell: (link) => (
        <>
          {nameOf(link)}
          {hasParallel(link) && (
            <div className="tl-subtle">
              {link.link
                .split("--")
                .filter((end) => !end.startsWith(unreadSwitches))
                .join(" ↔ ")}
            </div>
          )}
        </>
      ),
    },
    { title: "Capacity", isNumber: true, cell: ({ capacityBps }) => speed(capacityBps) },
    { title: "Before", cell: (link) => <Load link={link} when="before" bps={link.beforeBps} /> },
    { title: "During", cell: (link) => <Load link={link} when="during" bps={link.peakBps} /> },
    { title: "After", cell: (link) => <Load link={link} when="after" bps={link.afterBps} /> },
  ];
}

interface LoadProps {
  readonly link: PlannedLink;
  readonly when: "before" | "during" | "after";
  readonly bps: number | null;
}

function Load({ link, when, bps }: LoadProps) {
  const { capacityBps, beforeBps } = link;
  if (bps === null) return <span className="tl-subtle">Unknown</span>;
  // Without the other traffic, a bar would suggest room that may not exist.
  if (beforeBps === null) return `At least ${rateText(bps)}`;
  if (capacityBps === null) return rateText(bps);
  return (
    <span className="tl-link-load" data-copy={when === "during" && bps <= capacityBps}>
      <LoadBar name={`Load of ${nameOf(link)} ${when} the migrations`} ratio={bps / capacityBps} />
      <span className="tl-subtle tl-number">{rateText(bps)}</span>
    </span>
  );
}
