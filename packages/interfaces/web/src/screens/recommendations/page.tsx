import "./recommendations.css";
import { Alert, Button } from "@patternfly/react-core";
import { useNavigate } from "react-router";
import { commandLine, listText, planCostText } from "@trunkline/model";
import type { BalancePlan, BalanceThreshold } from "@trunkline/model";
import { useEffect, useRef } from "react";
import type { InputOf } from "@trunkline/api";
import { drs } from "../../cluster/features.ts";
import { LevelLink } from "../../cluster/level.tsx";
import { settingIn, useSettings, useWhyFixed } from "../../cluster/use-setting.ts";
import { PlanPicture } from "../../map/plan-picture.tsx";
import { ActButton } from "../../controls/act-button.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { Columns, Stack } from "../../controls/columns.tsx";
import { bandOf } from "../../controls/load-bar.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { useSearch } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { Age } from "../../show/age.tsx";
import { curlOf } from "../../show/curl.ts";
import { ruleStateTexts } from "../../show/rule-state-text.ts";
import { plural, percent, duration } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";
import { useAct } from "../../data/use-act.ts";
import { useLive } from "../../live/live-provider.tsx";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { useMay } from "../../session/session.ts";
import { effectText } from "@trunkline/model";

type Row = BalancePlan["hosts"][number];

/** Returns the hosts whose forecast no longer holds, because one of their migrations is dismissed. */
const outdatedHosts = ({ moves }: BalancePlan, dismissed: ReadonlySet<string>): ReadonlySet<string> =>
  new Set(moves.flatMap(({ vm, source, target }) => (dismissed.has(vm) ? [source, target] : [])));

function HostTable({ plan, dismissed }: { readonly plan: BalancePlan; readonly dismissed: ReadonlySet<string> }) {
  const outdated = outdatedHosts(plan, dismissed);
  const hosts = plan.hosts.map((row) => (outdated.has(row.host) ? { ...row, after: row.before } : row));
  const loadOf = ({ before }: Row): number => Math.max(before.cpuRatio, before.memoryRatio);
  const rows = hosts.toSorted((one, other) => loadOf(other) - loadOf(one) || one.host.localeCompare(other.host));
  return (
    <Panel title="Hosts before and after" beside="busiest first">
      <DataTable caption="Hosts before and after" columns={columns} rows={rows} keyOf={({ host }) => host} />
      {outdated.size > 0 && (
        <p className="tl-subtle">
          Only the present load of {listText([...outdated])}, because of dismissed migrations.
        </p>
      )}
    </Panel>
  );
}

const change = (before: string, after: string): string => (before === after ? before : `${before} → ${after}`);

const columns: readonly Column<Row>[] = [
  { title: "Host", cell: ({ host, closed, slowDisks }) => <span title={closed ?? slowDisks}>{host}</span> },
  {
    title: "CPU demand",
    isNumber: true,
    cell: ({ before, after }) => change(percent(before.cpuRatio), percent(after.cpuRatio)),
  },
  {
    title: "Memory taken",
    isNumber: true,
    cell: ({ before, after }) => change(percent(before.memoryRatio), percent(after.memoryRatio)),
  },
];

const thresholds: readonly BalanceThreshold[] = [1, 2, 3, 4, 5];

export function Page() {
  const [search, changeSearch] = useSearch();
  const threshold = thresholds.find((each) => String(each) === search.get("threshold"));
  // Without a threshold in the address, the controller's threshold applies.
  const query = threshold === undefined ? {} : { threshold };
  const answer = useAnswer(
    "balance.show",
    { query: { ...query, measure: "later" } },
    { everyMs: limits.previewRefreshMs },
  );
  const dismissed = new Set(search.getAll("without"));
  const toggle = (vm: string): void =>
    changeSearch((next) => {
      if (next.has("without", vm)) next.delete("without", vm);
      else next.append("without", vm);
    });
  return (
    <>
      <ScreenHead
        title="Balancing"
        beside={
          answer.data !== undefined && (
            <>
              updated <Age at={new Date(answer.dataUpdatedAt).toISOString()} />
            </>
          )
        }
      >
        <LevelLink feature={drs} />
      </ScreenHead>
      <AnswerView answer={answer} name="recommendations">
        {(plan) => (
          <Columns>
            <Stack>
              {plan.isIncomplete === true && (
                <Alert
                  component="p"
                  isInline
                  isPlain
                  variant="info"
                  title="Busy guests are still being measured, so the recommendations may change."
                />
              )}
              <Moves plan={plan} dismissed={dismissed} toggle={toggle} />
              <NotRecommended plan={plan} />
            </Stack>
            <Stack>
              <ThresholdChoice
                threshold={threshold ?? plan.threshold}
                counts={plan.movesByThreshold}
                choose={(chosen) => changeSearch({ threshold: String(chosen) })}
              />
              <HostTable plan={plan} dismissed={dismissed} />
            </Stack>
          </Columns>
        )}
      </AnswerView>
    </>
  );
}

interface MovesProps {
  readonly plan: BalancePlan;
  readonly dismissed: ReadonlySet<string>;
  readonly toggle: (vm: string) => void;
}

function Moves({ plan, dismissed, toggle }: MovesProps) {
  const { accept, mayAccept, why } = useAccept();
  const { moves, threshold } = plan;
  if (moves.length === 0) return plan.isIncomplete === true ? null : <NoMoves plan={plan} />;
  const accepted = moves.filter(({ vm }) => !dismissed.has(vm));
  const outdated = outdatedHosts(plan, dismissed);
  const byTarget = Map.groupBy(
    accepted.filter(({ isTemporary }) => !isTemporary),
    ({ target }) => target,
  );
  const command =
    outdated.size === 0
      ? commandLine`trunkline balance --threshold ${threshold} --apply`
      : [...byTarget]
          .map(([target, own]) => commandLine`trunkline migrate ${own.map(({ name }) => name)} --to ${target}`)
          .join("\n");
  return (
    <Panel
      title="Recommendations"
      beside={planCostText({ hosts: plan.hosts.filter(({ host }) => !outdated.has(host)) })}
    >
      <PlanPicture moves={accepted} />
      <DataTable
        caption="Recommended migrations"
        columns={moveColumns({ dismissed, toggle, accept, mayAccept })}
        rows={moves}
        keyOf={({ vm, target }) => `${vm} ${target}`}
      />
      <div className="tl-recommended__end">
        {accepted.length > 0 && <CodeLine text={command} curl={curlOf("batches.create", batchOf(accepted))} />}
        {why !== undefined && <span className="tl-subtle">{why}</span>}
        <Button isAriaDisabled={!mayAccept || accepted.length === 0} onClick={() => accept(accepted)}>
          {accepted.length === moves.length ? "Accept all" : `Accept ${accepted.length} of ${moves.length}`}
        </Button>
      </div>
    </Panel>
  );
}

function NoMoves({ plan: { hosts, threshold, held, rules } }: { readonly plan: BalancePlan }) {
  const title = `No recommendations at threshold ${threshold}`;
  if (hosts.length === 0) return <StateView kind="empty" title={title} what="There are no hosts to balance." />;
  const isShort = hosts.some(({ before }) => Math.max(before.cpuRatio, before.memoryDemandRatio ?? 0) > 1);
  if (isShort || held.length > 0 || rules.some(({ state }) => state !== "kept"))
    return (
      <Panel title={title}>
        <p>No migration solves the remaining problems.</p>
      </Panel>
    );
  const full = hosts.flatMap(({ host, before }) => (bandOf(before.memoryRatio) === "full" ? [host] : []));
  const fullText = `The memory of ${listText(full)} is almost completely assigned. That slows no VM, so balancing leaves it as it is.`;
  return (
    <StateView
      kind="all-good"
      title={title}
      what="No VM is short of CPU or memory."
      next={full.length === 0 ? undefined : fullText}
    />
  );
}

function NotRecommended({ plan: { held, rules: outcomes, leftAlone = [] } }: { readonly plan: BalancePlan }) {
  // The recommended migrations fix all other rules.
  const rules = outcomes.filter(({ state }) => state !== "kept");
  if (held.length + rules.length + leftAlone.length === 0) return null;
  return (
    <Panel title="Not recommended">
      <ul className="tl-recommended__held">
        {held.map(({ host, why }) => (
          <li key={`${host} ${why}`}>
            <strong>{host}:</strong> {why}
          </li>
        ))}
        {leftAlone.map(({ vms, why }) => (
          <li key={why}>
            <strong>{plural(vms, "VM")}</strong> excluded: {why}
          </li>
        ))}
        {rules.map(({ name, state, why }) => (
          <li key={name}>
            <strong>Rule {name}</strong> {ruleStateTexts[state].toLowerCase()}
            {why.length === 0 ? "" : `: ${why.join("; ")}`}
          </li>
        ))}
      </ul>
    </Panel>
  );
}

interface ThresholdChoiceProps {
  readonly threshold: BalanceThreshold;
  readonly counts: readonly number[];
  readonly choose: (threshold: number) => void;
}

function ThresholdChoice({ threshold, counts, choose }: ThresholdChoiceProps) {
  const slider = useRef<HTMLInputElement>(null);
  const awaited = useRef<number | null>(null);
  // The address follows the slider with a delay. An older value from the address must not move the slider back.
  useEffect(() => {
    if (awaited.current === null && slider.current !== null) slider.current.value = String(threshold);
    if (awaited.current === threshold) awaited.current = null;
  }, [threshold]);
  const settings = useSettings();
  const setting = settingIn(settings.data?.items, "balance.threshold");
  const saved = thresholds.find((each) => each === setting?.value);
  const whyFixed = useWhyFixed();
  const change = useAct("service.set");
  const notify = useNotices();
  const save = (): void =>
    change.mutate(
      { body: { path: "balance.threshold", value: threshold } },
      {
        onSuccess: () => notify({ variant: "success", title: `Migration threshold ${threshold} saved` }),
        onError: (error) => notify(refusalNotice("Could not save the migration threshold", error)),
      },
    );
  const summaryOf = (level: number): string =>
    `${level}${level === saved ? " (saved)" : ""}: ${plural(counts[level - 1] ?? 0, "migration")}`;
  return (
    <Panel title="Migration threshold" beside={summaryOf(threshold)}>
      <div className="tl-threshold">
        <input
          type="range"
          aria-label="Migration threshold"
          aria-valuetext={summaryOf(threshold)}
          min={1}
          max={5}
          step={1}
          ref={slider}
          defaultValue={threshold}
          onChange={(event) => {
            awaited.current = Number(event.target.value);
            choose(awaited.current);
          }}
        />
        <span className="tl-threshold__ends">
          <span>Conservative</span>
          <span>Aggressive</span>
        </span>
        {saved !== undefined && saved !== threshold && (
          <div className="tl-threshold__preview">
            <span role="status">
              <strong>Preview.</strong> Balancing still uses threshold {saved}.
            </span>
            <ActButton needs="admin" why={whyFixed(setting)} isPending={change.isPending} onAct={save}>
              Save threshold {threshold}
            </ActButton>
          </div>
        )}
      </div>
    </Panel>
  );
}

/** Temporary migrations are left out because the batch plans them itself. */
const batchOf = (recommended: readonly Recommended[]): InputOf<"batches.create"> => ({
  body: {
    moves: recommended.flatMap(({ vm, target, isTemporary }) => (isTemporary ? [] : [{ vm, target }])),
    onFailure: "continue",
  },
});

interface Accept {
  readonly accept: (moves: readonly Recommended[]) => void;
  readonly mayAccept: boolean;
  /** Why accepting is disabled. undefined: it is enabled. */
  readonly why: string | undefined;
}

function useAccept(): Accept {
  const create = useAct("batches.create");
  const notify = useNotices();
  const navigate = useNavigate();
  const may = useMay("operator");
  const isLost = useLive(({ connection }) => connection.kind === "lost");
  const why = isLost ? "Outdated: cannot reach the Trunkline server." : may ? undefined : "Requires the operator role.";
  return {
    why,
    mayAccept: why === undefined && !create.isPending,
    accept: (recommended) => {
      const batch = batchOf(recommended);
      create.mutate(batch, {
        onSuccess: () => {
          notify({ variant: "success", title: `${plural(batch.body.moves.length, "migration")} started` });
          void navigate("/moves");
        },
        onError: (error) => notify(refusalNotice("Could not start the migrations", error)),
      });
    },
  };
}

type Recommended = BalancePlan["moves"][number];

interface MoveActions {
  readonly dismissed: ReadonlySet<string>;
  readonly toggle: (vm: string) => void;
  readonly accept: (moves: readonly Recommended[]) => void;
  readonly mayAccept: boolean;
}

/** Migrations away from a host in quarantine have a rule that no user has added. Their reason names the host. */
const rulesOf = (mends: readonly string[]): readonly string[] =>
  mends.filter((name) => !name.startsWith("quarantine of "));

/** Describes the rules that a migration satisfies. Such a migration is not caused by host load. */
function reasonOf(reason: string, mends: readonly string[]): string {
  const parts = rulesOf(mends).flatMap((name) => {
    const start = `rule ${name}: `;
    return reason.split("; ").flatMap((part) => (part.startsWith(start) ? [part.slice(start.length)] : []));
  });
  return parts.length === 0 ? reason : parts.join("; ");
}

const moveColumns = ({ dismissed, toggle, accept, mayAccept }: MoveActions): readonly Column<Recommended>[] => [
  { title: "Priority", isNumber: true, cell: ({ level }) => level },
  {
    title: "Migration",
    cell: ({ name, source, target, reason, mends, effect }) => (
      <>
        <strong>{name}</strong> {source} → {target}
        {rulesOf(mends).length > 0 && (
          <div>
            Fixes {rulesOf(mends).length === 1 ? "rule" : "rules"} {rulesOf(mends).join(", ")}
          </div>
        )}
        <div className="tl-subtle">{reasonOf(reason, mends)}</div>
        {effect !== undefined && <div className="tl-subtle">The migration {effectText(effect)}</div>}
      </>
    ),
  },
  { title: "Duration", isNumber: true, cell: ({ predicted }) => duration(predicted.totalMs) },
  { title: "Downtime", isNumber: true, cell: ({ predicted }) => duration(predicted.downtimeMs) },
  {
    title: "Action",
    cell: (move) => (
      <span className="tl-recommended__actions">
        <Button
          variant="secondary"
          size="sm"
          aria-label={`Accept migration of ${move.name}`}
          // A temporary migration only makes room for another one, so it cannot be accepted alone.
          isAriaDisabled={!mayAccept || move.isTemporary || dismissed.has(move.vm)}
          onClick={() => accept([move])}
        >
          Accept
        </Button>
        <Button
          variant="link"
          size="sm"
          isInline
          aria-label={
            dismissed.has(move.vm) ? `Restore migration of ${move.name}` : `Dismiss migration of ${move.name}`
          }
          onClick={() => toggle(move.vm)}
        >
          {dismissed.has(move.vm) ? "Restore" : "Dismiss"}
        </Button>
      </span>
    ),
  },
];
