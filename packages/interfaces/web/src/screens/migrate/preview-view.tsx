/** The result of a dry run: one verdict, three tiles and one picture. Details open on request. */
import type { ReactNode } from "react";
import { freeMemoryText, networkFacts } from "@trunkline/model";
import type { CheaperTime, MovePreview } from "@trunkline/model";
import { PlannedLinks } from "../../charts/task-links.tsx";
import { CheckList } from "../../controls/check-list.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { PlanPicture } from "../../map/plan-picture.tsx";
import { FactTiles } from "../../moves/fact-tiles.tsx";
import { Forecast } from "../../moves/forecast.tsx";
import { NetworkImpact } from "../../moves/network-impact.tsx";
import { NetworkWarnings } from "../../moves/network-warnings.tsx";
import { headlineOf, obstacleOf, otherWarnings } from "../../moves/verdict.ts";
import { dataSize, duration, plural } from "../../show/units.ts";

interface PreviewViewProps {
  readonly report: MovePreview;
  readonly isOff: boolean;
  /** Actions for the checks that block the migration. */
  readonly children: ReactNode;
}

export function PreviewView({ report, isOff, children }: PreviewViewProps) {
  const { vm, source, target, checks, failure, predicted, network, cheaper, freeMemory, choice } = report;
  if (source === target) return <p>{`${vm} is already on ${target}. Select another host.`}</p>;
  const facts = networkFacts(report);
  const [vlan] = facts;
  const blocks = checks.filter(({ severity }) => severity === "block");
  const warnings = otherWarnings(report);
  const note = predicted === null || predicted.bytes === 0 ? "" : `(${dataSize(predicted.bytes)})`;
  return (
    <>
      <h2 className="tl-migrate__verdict">
        {headlineOf(report)}{" "}
        {predicted?.converges === true && obstacleOf(report) === undefined && (
          <span className="tl-subtle">
            {isOff
              ? "The VM stays powered off."
              : `About ${duration(predicted.totalMs)}, paused for ${duration(predicted.downtimeMs)}.`}
          </span>
        )}
      </h2>
      {checks.length === 0 && failure !== null && <p>{failure.message}</p>}
      {network !== undefined && <FactTiles facts={facts} />}
      {blocks.length + warnings.length > 0 && (
        <NetworkWarnings
          checks={blocks.length > 0 ? blocks : warnings}
          {...(network !== undefined && { stated: vlan.detail })}
        />
      )}
      {children}
      <PlanPicture
        moves={[{ name: vm, source, target, note }]}
        fault={vlan.severity === "block" ? vlan.figure : undefined}
      />
      <div className="tl-migrate__details">
        <details className="tl-how">
          <summary>All {plural(checks.length, "check")}</summary>
          <CheckList checks={checks} />
        </details>
        {predicted !== null && (
          <details className="tl-how">
            <summary>Prediction{(cheaper ?? freeMemory) !== undefined && ", and how to be faster"}</summary>
            <Forecast predicted={predicted} isOff={isOff} />
            {cheaper !== undefined && <p>{cheaperText(cheaper)}</p>}
            {freeMemory !== undefined && (
              <p>
                {freeMemoryText(freeMemory, source)} <CodeLine text={freeMemory.fix} />
              </p>
            )}
          </details>
        )}
        {network !== undefined && predicted?.bytes !== 0 && (
          <details className="tl-how">
            <summary>Links and paths</summary>
            <PlannedLinks links={network.loads ?? []} />
            <NetworkImpact network={network} />
          </details>
        )}
        {choice !== undefined && (
          <details className="tl-how">
            <summary>Why {target}</summary>
            {choice.why}
          </details>
        )}
      </div>
    </>
  );
}

function cheaperText({ at, totalMs }: CheaperTime): string {
  const time = new Date(at).toLocaleTimeString(undefined, { timeStyle: "short" });
  return `At ${time} the VM is usually quiet, and the migration would take about ${duration(totalMs)}.`;
}
