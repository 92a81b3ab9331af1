/** Groups the states in the journal of a migration into phases. */
import type { AnswerOf } from "@trunkline/api";
import { isOver } from "@trunkline/migration";
import type { MovePhase } from "@trunkline/migration";

export type Transition = AnswerOf<"moves.transitions">["items"][number];

export interface PhaseStep {
  readonly title: string;
  readonly is: "done" | "now" | "broke" | "skipped" | "to-come";
  /** Time spent in this phase. null: not entered. */
  readonly ms: number | null;
}

const steps: readonly { readonly title: string; readonly phases: readonly MovePhase[] }[] = [
  { title: "Queued", phases: ["queued"] },
  { title: "Prepare", phases: ["preparing"] },
  { title: "Copy", phases: ["copying"] },
  { title: "Switch over", phases: ["switching", "post-copy"] },
  { title: "Verify", phases: ["announcing"] },
];

/** Phase that occurs only after an error or a restart of the controller. */
const settling = { title: "Recover", phases: ["reconciling"] } as const satisfies (typeof steps)[number];

/** @param nowMs milliseconds since 1970. */
export function phasesOf(transitions: readonly Transition[], nowMs: number): readonly PhaseStep[] {
  const last = transitions.at(-1);
  if (last === undefined) return [];
  const ended = isOver(last.state);
  const spent = new Map<MovePhase, number>();
  transitions.forEach(({ at, state: { phase } }, index) => {
    if (ended && index === transitions.length - 1) return;
    const next = transitions[index + 1];
    const untilMs = next === undefined ? nowMs : Date.parse(next.at);
    spent.set(phase, (spent.get(phase) ?? 0) + Math.max(0, untilMs - Date.parse(at)));
  });
  const shown = spent.has("reconciling") ? [...steps, settling] : steps;
  const entered = shown.findLastIndex(({ phases }) => phases.some((phase) => spent.has(phase)));
  return shown.map(({ title, phases }, index) => {
    const times = phases.flatMap((phase) => spent.get(phase) ?? []);
    const ms = times.length === 0 ? null : times.reduce((sum, each) => sum + each, 0);
    if (ms === null) return { title, is: index < entered ? "skipped" : "to-come", ms };
    if (!ended && phases.some((phase) => phase === last.state.phase)) return { title, is: "now", ms };
    const isEnd = ended && last.state.phase !== "completed" && index === entered;
    return { title, is: isEnd ? "broke" : "done", ms };
  });
}
