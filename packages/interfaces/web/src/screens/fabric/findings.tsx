import { Button } from "@patternfly/react-core";
import { isCriticalFinding, renderChanges, unsettledFindings } from "@trunkline/fabric";
import type { ConfigChange, Finding, FindingFigure } from "@trunkline/fabric";
import { CodeLine } from "../../controls/code-line.tsx";
import { VerdictText } from "../../controls/verdict.tsx";
import { useAddress } from "../../data/use-address.ts";
import { findingsOf } from "../../network/findings-of.ts";
import { sentence } from "../../show/error-text.ts";
import { withLinkNames } from "../../show/short-text.ts";
import { duration, megabits, percent, unknown } from "../../show/units.ts";
import { StateView } from "../../states/state-view.tsx";
import { findingKey, isNamed } from "../../network/compare-findings.ts";
import { FixDialog } from "../../network/fix-dialog.tsx";
import type { PartProps } from "./part.ts";
import { StateLabel } from "../../controls/state-label.tsx";

const severities = {
  block: { status: "danger", text: "Critical" },
  warn: { status: "warning", text: "Warning" },
  info: { status: "info", text: "Info" },
} as const;

export function Findings({ index, verdict, matrix }: PartProps) {
  const findings = unsettledFindings(findingsOf(index), index, matrix);
  const address = useAddress();
  const blocking = findings.filter(isCriticalFinding);
  const allFixes = blocking.flatMap(({ fix = [] }) => fix);
  const wanted = address.get("fix");
  const chosenFix =
    wanted === allCritical ? allFixes : (findings.find((finding) => isNamed(finding, wanted))?.fix ?? []);
  const choose = (fix: string | undefined): void => address.set({ fix });
  const summary = <VerdictText subject="network" verdict={verdict} />;
  if (findings.length === 0 && verdict.state !== "bad")
    return verdict.state === "good" ? (
      <StateView kind="all-good" title="No problems" what={summary} />
    ) : (
      <StateView
        kind="not-checked"
        title={index.fabric.devices.length === 0 ? "Nothing could be checked" : "The network is not fully checked"}
        what={summary}
      />
    );
  return (
    <>
      <div className="tl-findings__head">
        <p>{summary}</p>
        {allFixes.length > 0 && (
          <>
            <Button size="sm" onClick={() => choose(allCritical)}>
              Fix critical issues …
            </Button>
            <CodeLine text="trunkline network fix" />
          </>
        )}
      </div>
      <ul className="tl-findings">
        {findings.map((finding) => (
          <FindingItem
            key={`${finding.rule} ${finding.subjects.join(" ")} ${finding.message}`}
            finding={finding}
            lines={renderChanges(index.fabric, finding.fix ?? [])}
            undo={renderChanges(index.fabric, undoOfFilters(finding.fix ?? []))}
            apply={() => choose(findingKey(finding))}
          />
        ))}
      </ul>
      {chosenFix.length > 0 && <FixDialog index={index} wanted={chosenFix} close={() => choose(undefined)} />}
    </>
  );
}

/** Value in the address that opens the fixes of all critical findings. Other values name a finding. */
const allCritical = "critical";

const undoOfFilters = (fix: readonly ConfigChange[]): readonly ConfigChange[] =>
  fix.flatMap((change) => (change.kind === "filter-gateway" && change.isAdded ? [{ ...change, isAdded: false }] : []));

interface FindingItemProps {
  readonly finding: Finding;
  readonly lines: readonly string[];
  /** Commands that remove the gateway filters of the fix. Empty: the fix adds none. */
  readonly undo: readonly string[];
  readonly apply: () => void;
}

function FindingItem({ finding, lines, undo, apply }: FindingItemProps) {
  const { rule, severity, certainty, message, figures = [], evidence, fix = [], advice } = finding;
  const { status, text } = severities[severity];
  return (
    <li>
      <StateLabel status={status}>{text}</StateLabel>
      <div>
        <p>
          {sentence(withLinkNames(message))}
          {certainty === "unknown" && <span className="tl-subtle"> (uncertain)</span>}
        </p>
        {undo.length > 0 && (
          <p className="tl-subtle">
            Fix: filter the gateway protocol between the sites, so that each site has its own active gateway. Risk: this
            affects all VMs of the VLAN, and a firewall may drop connections whose two directions take different paths.
          </p>
        )}
        {advice !== undefined && (
          <p className="tl-subtle">
            {undo.length > 0 ? "Limit" : "Fix"}: {withLinkNames(advice)}.
          </p>
        )}
        <details>
          <summary>Details{lines.length > 0 ? " and fix commands" : ""}</summary>
          <ul>
            {figures.map((figure) => (
              <li key={figure.name}>{figureText(figure)}</li>
            ))}
            {evidence.map((line) => (
              <li key={line}>{line}</li>
            ))}
            <li>Name of the check: {rule}</li>
          </ul>
          {lines.length > 0 && <CodeLine text={lines.join("\n")} label={`Copy the commands for ${rule}`} isOpen />}
          {undo.length > 0 && (
            <>
              <p>To undo the fix:</p>
              <CodeLine text={undo.join("\n")} label={`Copy the commands that undo the fix for ${rule}`} isOpen />
            </>
          )}
        </details>
      </div>
      {fix.length > 0 && (
        <Button variant="secondary" size="sm" aria-label={`Fix: ${message}`} onClick={apply}>
          Fix …
        </Button>
      )}
    </li>
  );
}

function figureText({ name, before, after, unit }: FindingFigure): string {
  const text = (value: number | undefined): string => (value === undefined ? unknown : quantity(value, unit));
  if (before === undefined || after === undefined) return `${name}: ${text(before ?? after)}`;
  return `${name}: ${text(before)} before, ${text(after)} after`;
}

function quantity(value: number, unit: FindingFigure["unit"]): string {
  switch (unit) {
    case "bps":
      return megabits(value);
    case "us":
      return `${(value / 1_000).toFixed(1)} ms`;
    case "ms":
      return duration(value);
    case "bytes":
      return `${value} bytes`;
    case "ratio":
      return percent(value);
    case "count":
      return String(value);
  }
}
