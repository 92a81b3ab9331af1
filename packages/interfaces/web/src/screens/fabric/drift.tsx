/** Differences between the fabric document and the observations of switches and hosts. */
import { Alert, Button } from "@patternfly/react-core";
import type { AnswerOf } from "@trunkline/api";
import { diffFabric, writeFabricDocument } from "@trunkline/fabric";
import type { Difference, Fabric } from "@trunkline/fabric";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { Age } from "../../show/age.tsx";
import { plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";
import { withObservedPorts } from "./observed-ports.ts";

const columns: readonly Column<Difference>[] = [
  { title: "Subject", cell: ({ subjects }) => subjects.join(", ") },
  { title: "Difference", cell: ({ message }) => message },
  { title: "Document", cell: ({ document }) => document ?? "none" },
  { title: "Observed", cell: ({ observed }) => observed },
  { title: "Time", cell: ({ seenAtMs }) => <Age at={new Date(seenAtMs).toISOString()} /> },
];

export function Drift() {
  const observed = useAnswer("fabric.observe", { query: {} }, { everyMs: limits.slowRefreshMs });
  return (
    <AnswerView answer={observed} name="network observations">
      {({ document, observations, silent }) =>
        document === null ? (
          <StateView
            kind="empty"
            title="No fabric document"
            what="Create one from the observations of hosts and switches:"
            command="trunkline network import --help"
          />
        ) : (
          <Differences document={document} observations={observations} isComplete={silent.length === 0} />
        )
      }
    </AnswerView>
  );
}

interface DifferencesProps {
  readonly document: Fabric;
  readonly observations: AnswerOf<"fabric.observe">["observations"];
  /** True if every device could be read. */
  readonly isComplete: boolean;
}

function Differences({ document, observations, isComplete }: DifferencesProps) {
  const differences = diffFabric(document, observations);
  const missing = differences.filter(({ kind }) => kind === "undocumented-port");
  const others = differences.filter(({ kind }) => kind !== "undocumented-port");
  if (differences.length === 0)
    return (
      <StateView
        kind={isComplete && observations.length > 0 ? "all-good" : "not-checked"}
        title={isComplete && observations.length > 0 ? "No configuration drift" : "Not every device could be compared"}
        what={`The fabric document matches ${plural(observations.length, "observation")} of switches and hosts.`}
      />
    );
  return (
    <>
      {missing.length > 0 && (
        <Alert
          component="p"
          isInline
          variant="info"
          title={`${plural(missing.length, "switch port")} missing in the fabric document`}
          actionLinks={
            <Button
              size="sm"
              variant="secondary"
              onClick={() => save(writeFabricDocument(withObservedPorts(document, observations, missing)))}
            >
              Download document with {plural(missing.length, "port")} added
            </Button>
          }
        >
          <p>
            This is no fault: Trunkline reads these ports from the switches, and the map shows them. To complete your
            document, replace its file with the download.
          </p>
          <details>
            <summary>Show ports</summary>
            {missing.flatMap(({ subjects }) => subjects).join(", ")}
          </details>
        </Alert>
      )}
      {others.length > 0 && (
        <DataTable
          caption="Differences"
          columns={columns}
          rows={others}
          keyOf={({ kind, message }) => `${kind} ${message}`}
        />
      )}
    </>
  );
}

function save(text: string): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text], { type: "application/yaml" }));
  link.download = "fabric.yaml";
  link.click();
  URL.revokeObjectURL(link.href);
}
