/** Shows predicted and measured figures, the client outage, and what to do after a failure. */
import { Alert } from "@patternfly/react-core";
import { countText, encryptionText } from "@trunkline/model";
import type { Measured, MoveReport, Range } from "@trunkline/model";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { Facts } from "../../controls/facts.tsx";
import { within } from "../../moves/forecast.tsx";
import { duration, dataSize, unknown } from "../../show/units.ts";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";

export function MigrationResult({ report, isOff }: { readonly report: MoveReport; readonly isOff: boolean }) {
  const { failure, runsOn, vm, target, predicted, measured } = report;
  const link = <ScreenLink to={`/vms/${encodeURIComponent(vm)}`}>{vm}</ScreenLink>;
  if (isOff && failure === null)
    return (
      <Panel title="Result">
        <p>
          {link} is on {target} and stays powered off.
        </p>
      </Panel>
    );
  const hostText = (
    <span className="tl-among-words">
      {link} {isOff ? "is powered off" : runsOn === null ? "is on an unknown host" : `runs on ${runsOn}`}.
    </span>
  );
  return (
    <>
      {failure !== null && (
        <Alert
          component="p"
          isInline
          variant={report.outcome === "cancelled" ? "info" : "danger"}
          title={failure.message}
        >
          {hostText}{" "}
          <ScreenLink to={`/migrate?vm=${encodeURIComponent(vm)}&target=${encodeURIComponent(target)}`}>
            Migrate again
          </ScreenLink>
        </Alert>
      )}
      <CutOff report={report} />
      {measured !== null && (
        <Panel title="Predicted and measured" beside={hostText}>
          <DataTable
            caption="Predicted and measured"
            columns={columns}
            rows={rowsOf(report)}
            keyOf={({ name }) => name}
          />
          <Outage measured={measured} evidence={report.evidence} />
        </Panel>
      )}
      {measured === null && failure === null && (
        <Panel title="Result" beside={hostText}>
          <p>{predicted === null ? "Nothing to migrate." : "No measurements."}</p>
        </Panel>
      )}
    </>
  );
}

/** Warns that the VM runs on the target, but the network does not reach it there. */
function CutOff({ report: { reached, evidence, vm, source } }: { readonly report: MoveReport }) {
  const finding = reached === false ? evidence.find(({ rule }) => rule === "reached") : undefined;
  if (finding === undefined) return null;
  return (
    <Alert component="p" isInline variant="danger" title={`${vm} is unreachable: ${finding.message}`}>
      <ScreenLink to={`/migrate?vm=${encodeURIComponent(vm)}&target=${encodeURIComponent(source)}`}>
        Migrate back to {source}
      </ScreenLink>
    </Alert>
  );
}

interface Row {
  readonly name: string;
  readonly predicted: string;
  readonly measured: string;
  readonly verdict: string;
}

const columns: readonly Column<Row>[] = [
  { title: "Figure", cell: ({ name }) => name },
  { title: "Predicted", isNumber: true, cell: ({ predicted }) => predicted },
  { title: "Measured", isNumber: true, cell: ({ measured }) => measured },
  { title: "Within range", cell: ({ verdict }) => verdict },
];

function rowsOf({ predicted, measured }: MoveReport): readonly Row[] {
  const ranges = predicted?.ranges;
  const row = (
    name: string,
    expected: number | undefined,
    range: Range | undefined,
    got: number | undefined,
    format: (value: number | undefined) => string,
  ): Row => ({
    name,
    predicted: expected === undefined ? unknown : within(expected, range, format),
    measured: format(got),
    verdict: got === undefined || range === undefined ? unknown : got >= range.low && got <= range.high ? "Yes" : "No",
  });
  return [
    row("Duration", predicted?.totalMs, ranges?.totalMs, measured?.moveMs, duration),
    row("Downtime", predicted?.downtimeMs, ranges?.downtimeMs, measured?.downtimeMs, duration),
    row("Traffic", predicted?.bytes, ranges?.bytes, measured?.bytesSent, dataSize),
    row("Rounds", predicted?.rounds, undefined, measured?.rounds, (value) =>
      value === undefined ? unknown : String(value),
    ),
  ];
}

function Outage({ measured, evidence }: { readonly measured: Measured } & Pick<MoveReport, "evidence">) {
  const reach = evidence.find(({ rule, severity }) => rule === "reached" && severity === "pass");
  const { clientGapMs, tcpSessionSurvived, switchLearnedMs, framesHandedOver, packetsLost } = measured;
  return (
    <Facts
      rows={[
        ...(reach === undefined ? [] : [["Reachability", reach.message] as const]),
        ["Client outage", clientGapMs === undefined ? "Not measured by a probe" : duration(clientGapMs)],
        ["Session", tcpSessionSurvived === undefined ? unknown : tcpSessionSurvived ? "Kept" : "Lost"],
        [
          "Switches updated",
          switchLearnedMs === undefined ? unknown : `${duration(switchLearnedMs)} after the guest resumed`,
        ],
        ["Handed over", framesHandedOver === undefined ? unknown : countText(framesHandedOver, "frame")],
        ...(measured.encryption === undefined ? [] : [["Sent", encryptionText[measured.encryption]] as const]),
        ...(packetsLost === undefined ? [] : [["Lost packets", String(packetsLost)] as const]),
      ]}
    />
  );
}
