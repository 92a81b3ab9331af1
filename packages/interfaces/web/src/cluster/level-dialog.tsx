/** Selects the automation level of a function. The dialog shows what a level does, and what would start immediately. */
import { Radio } from "@patternfly/react-core";
import { useState } from "react";
import type { ReactNode } from "react";
import { commandLine } from "@trunkline/model";
import type { BalanceThreshold } from "@trunkline/model";
import { CodeLine } from "../controls/code-line.tsx";
import { Dialog } from "../controls/dialog.tsx";
import { useAct } from "../data/use-act.ts";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { useNotices } from "../notices/notices.tsx";
import { plural } from "../show/units.ts";
import { AnswerView } from "../states/answer-view.tsx";
import type { Feature } from "./features.ts";
import { settingIn, useSettings } from "./use-setting.ts";
import "./cluster.css";

interface LevelDialogProps {
  readonly feature: Feature;
  readonly current: string;
  readonly close: () => void;
}

export function LevelDialog({ feature: { path, title, levels }, current, close }: LevelDialogProps) {
  const [chosen, setChosen] = useState(current);
  const change = useAct("service.set");
  const notify = useNotices();
  const label = levels.find(({ value }) => value === chosen)?.label ?? chosen;
  const apply = (): void =>
    change.mutate(
      { body: { path, value: chosen } },
      {
        onSuccess: () => {
          notify({ variant: "success", title: `${title}: ${label}` });
          close();
        },
      },
    );
  return (
    <Dialog
      title={title}
      label="Apply"
      isWide
      isForm
      needs="admin"
      isDisabled={chosen === current}
      isPending={change.isPending}
      error={change.error}
      onAct={apply}
      close={close}
    >
      <fieldset className="tl-choices">
        <legend className="tl-spoken">Automation mode</legend>
        {levels.map((level) => (
          <Radio
            key={level.value}
            id={`level-${level.value}`}
            name="level"
            label={level.label}
            description={level.effect}
            isChecked={chosen === level.value}
            onChange={() => setChosen(level.value)}
          />
        ))}
      </fieldset>
      {chosen !== current && (
        <section className="tl-now">
          <h2>What happens now</h2>
          <PausedNote />
          <Consequences path={path} level={chosen} />
        </section>
      )}
      <CodeLine text={commandLine`trunkline setting set ${path} ${chosen}`} />
    </Dialog>
  );
}

function PausedNote() {
  const { data } = useAnswer("automation.show", {}, { everyMs: limits.slowRefreshMs });
  return data?.paused === true ? <p>Automation is paused. The changes below start after it is resumed.</p> : null;
}

function Consequences({ path, level }: { readonly path: Feature["path"]; readonly level: string }) {
  switch (path) {
    case "balance.automation":
      return level === "manual" ? <p>Running migrations finish.</p> : <Migrations onlyForRules={level === "partial"} />;
    case "failover.automation":
      return <FailedHosts level={level} />;
    case "power.automation":
      return <PowerChanges level={level} />;
  }
}

const listed = 5;

function Listed({
  none,
  title,
  items,
}: {
  readonly none: string;
  readonly title: string;
  readonly items: readonly ReactNode[];
}) {
  if (items.length === 0) return <p>{none}</p>;
  const more = items.length - listed;
  return (
    <>
      <p>{title}</p>
      <ul>
        {items.slice(0, listed).map((item, at) => (
          // The list is replaced as a whole, so positions identify its items.
          <li key={at}>{item}</li>
        ))}
        {more > 0 && <li>{more} more</li>}
      </ul>
    </>
  );
}

function Migrations({ onlyForRules }: { readonly onlyForRules: boolean }) {
  const settings = useSettings();
  const items = settings.data?.items;
  const threshold = settingIn(items, "balance.threshold")?.value as BalanceThreshold | undefined;
  const maxMoves = settingIn(items, "balance.maxMoves")?.value as number | undefined;
  const plan = useAnswer(
    "balance.show",
    { query: { threshold, maxMoves } },
    { everyMs: limits.previewRefreshMs, enabled: items !== undefined },
  );
  return (
    <AnswerView answer={plan} name="recommendations">
      {({ moves, isIncomplete }) => {
        if (isIncomplete === true) return <p>The migrations that would start are still being checked.</p>;
        const started = moves.filter(({ mends }) => !onlyForRules || mends.length > 0);
        return (
          <Listed
            none="No migration starts at the moment."
            title={`${plural(started.length, "migration")} ${started.length === 1 ? "starts" : "start"} within a minute:`}
            items={started.map(({ name, source, target }) => `${name} from ${source} to ${target}`)}
          />
        );
      }}
    </AnswerView>
  );
}

function FailedHosts({ level }: { readonly level: string }) {
  const status = useAnswer("failover.status", {});
  const next: Readonly<Record<string, string>> = {
    off: "The VMs of these failed hosts will not restart:",
    manual: "The VMs of these failed hosts wait for your confirmation:",
    automatic: "Trunkline powers off these failed hosts and restarts their VMs:",
  };
  return (
    <AnswerView answer={status} name="failed hosts">
      {({ hosts }) => (
        <Listed
          none="Nothing, because no host has failed."
          title={next[level] ?? ""}
          items={hosts.map(({ host, vms }) => `${host} (${plural(vms.length, "VM")})`)}
        />
      )}
    </AnswerView>
  );
}

function PowerChanges({ level }: { readonly level: string }) {
  const power = useAnswer("power.plan", {}, { everyMs: limits.previewRefreshMs });
  return (
    <AnswerView answer={power} name="power plan">
      {({ plan: { actions }, hosts }) =>
        level === "automatic" ? (
          <Listed
            none="No host changes its power state at the moment."
            title="These hosts change their power state within a minute:"
            items={actions.map(({ host, action, vms }) =>
              action === "wake" ? `${host} wakes up` : `${host} enters standby after ${plural(vms, "VM")} migrated`,
            )}
          />
        ) : (
          <Listed
            none="No host changes its power state."
            title="These hosts stay in standby until you wake them up:"
            items={hosts.filter(({ phase }) => phase === "asleep").map(({ host }) => host)}
          />
        )
      }
    </AnswerView>
  );
}
