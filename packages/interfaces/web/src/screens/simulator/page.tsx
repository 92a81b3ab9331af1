/** Compares two policies in simulated runs. The real cluster is not affected. */
import "./simulator.css";
import { Button, Alert } from "@patternfly/react-core";
import type { AnswerOf } from "@trunkline/api";
import { ErrorAlert } from "../../controls/error-alert.tsx";
import { ActButton } from "../../controls/act-button.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { Stack } from "../../controls/columns.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { useMay } from "../../session/session.ts";
import { curlOf } from "../../show/curl.ts";
import { plural, unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { TrialForm } from "./trial-form.tsx";
import { useComparison } from "./use-comparison.ts";
import type { Comparison } from "./use-comparison.ts";
import { commandOf, requestOf, specOf } from "./run-spec.ts";
import { Panel } from "../../controls/panel.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";

type Measure = Comparison["measures"][number];

interface TrialResultProps {
  readonly comparison: Comparison;
  readonly requested: number;
}

function TrialResult({ comparison, requested }: TrialResultProps) {
  const { scenario, policies, seed, seeds, faults, measures, violations } = comparison;
  const runs = seeds === 1 ? `seed ${seed}` : `seeds ${seed} to ${seed + seeds - 1}`;
  return (
    <Panel title="Result" beside={`${scenario}, ${runs}, faults: ${faults}`}>
      <p className="tl-subtle">
        A: {policies.a === "" ? "as configured" : policies.a}. B: {policies.b === "" ? "as configured" : policies.b}.
        Figures are means per run. Lower is better.
      </p>
      {seeds < requested && (
        <p>
          Time limit reached after {seeds} of {plural(requested, "run")}. The command has no time limit.
        </p>
      )}
      <DataTable caption="A and B" columns={columns} rows={measures} keyOf={({ name }) => name} />
      {violations.length > 0 && (
        <Alert component="h3" isInline variant="danger" title="Safety checks failed">
          <ul className="tl-trial__broken">
            {violations.map(({ seed: broken, policy, message, replay }) => (
              <li key={`${broken} ${policy} ${message}`}>
                Seed {broken}, policy {policy.toUpperCase()}: {message}
                <br />
                <CodeLine text={replay} label="Copy replay command" />
              </li>
            ))}
          </ul>
        </Alert>
      )}
    </Panel>
  );
}

const shown: Readonly<Record<Measure["name"], readonly [label: string, digits: number, scale: number]>> = {
  unmetThreadMinutes: ["Unmet demand, thread-minutes", 1, 1],
  busiestHostRatio: ["Busiest host, CPU demand %", 1, 100],
  moves: ["Migrations", 1, 1],
  movedBack: ["Migrated back within an hour", 1, 1],
  copiedMiB: ["Memory copied, GiB", 1, 1 / 1_024],
  energyKWh: ["Energy, kWh", 3, 1],
};

function figure(name: Measure["name"], value: number): string {
  const [, digits, scale] = shown[name];
  const text = (value * scale).toFixed(digits);
  // Avoids "−0" for small negative numbers.
  return (Number(text) === 0 ? text.replace("-", "") : text).replace("-", "−");
}

const signed = (name: Measure["name"], value: number): string => {
  const text = figure(name, value);
  return value > 0 && /[1-9]/.test(text) ? `+${text}` : text;
};

const columns: readonly Column<Measure>[] = [
  { title: "Measure", cell: ({ name }) => shown[name][0] },
  { title: "A", isNumber: true, cell: ({ name, a }) => figure(name, a) },
  { title: "B", isNumber: true, cell: ({ name, b }) => figure(name, b) },
  { title: "B − A", isNumber: true, cell: ({ name, difference }) => signed(name, difference.mean) },
  {
    title: "95 % interval",
    isNumber: true,
    cell: ({ name, difference: { low, high } }) =>
      low === null || high === null ? unknown : `${signed(name, low)} to ${signed(name, high)}`,
  },
  { title: "Result", cell: verdict },
];

function verdict({ better, difference: { mean, low } }: Measure) {
  if (better !== null) return <strong>{better.toUpperCase()} is better</strong>;
  if (low === null) return "Not enough runs";
  return mean === 0 ? "No difference" : "No significant difference";
}

export function Page() {
  const scenarios = useAnswer("scenarios.list", {}, { everyMs: limits.slowRefreshMs });
  return (
    <>
      <ScreenHead title="Simulator" beside="compare two policies without affecting the real cluster" />
      <AnswerView answer={scenarios} name="scenarios">
        {({ items }) =>
          items.length === 0 ? (
            <StateView
              kind="empty"
              title="No scenarios"
              what="This installation has no scenarios folder. The command accepts any folder with a cluster.yaml:"
              command="trunkline simulate FOLDER --compare threshold=3 --compare threshold=5 --seeds 20"
            />
          ) : (
            <Trial scenarios={items} />
          )
        }
      </AnswerView>
    </>
  );
}

function Trial({ scenarios }: { readonly scenarios: AnswerOf<"scenarios.list">["items"] }) {
  const address = useAddress();
  const may = useMay("operator");
  const spec = specOf(
    address.get,
    scenarios.map(({ name }) => name),
  );
  const { run, stop, data, asked, error, isPending } = useComparison();
  const begin = (): void => {
    if (may && !isPending) run(spec);
  };
  return (
    <Stack>
      <TrialForm scenarios={scenarios} spec={spec} change={address.set} run={begin}>
        <ActButton needs="operator" isPending={isPending} onAct={begin}>
          Compare
        </ActButton>
        {isPending && (
          <Button size="sm" variant="link" onClick={stop}>
            Stop
          </Button>
        )}
        <CodeLine text={commandOf(spec)} curl={curlOf("scenarios.compare", requestOf(spec))} />
      </TrialForm>
      <p role="status" className="tl-subtle">
        {isPending && `Running ${plural(2 * spec.seeds, "simulation")} …`}
      </p>
      <ErrorAlert error={error} />
      {data === undefined ? (
        !isPending && error === null && <NothingYet />
      ) : (
        <TrialResult comparison={data} requested={asked?.seeds ?? data.seeds} />
      )}
    </Stack>
  );
}

const NothingYet = () => (
  <StateView
    kind="empty"
    title="No results yet"
    what="Select a scenario and two policies. Both run with the same demand and the same faults."
  />
);
