/**
 * Point at which a controller process is killed: after a journal record and before its effect, before or after a host
 * executes a call, or after a time.
 */
import type { Random } from "@trunkline/ports";
import type { CallName } from "@trunkline/simulator";

export type KillPoint =
  | { readonly kind: "record"; readonly number: number }
  | { readonly kind: "call"; readonly name: CallName; readonly when: "before" | "after"; readonly number: number }
  | { readonly kind: "time"; readonly afterMs: number };

/** Name of a kill point, such as `record copying` or `after finish`. */
export type Hit = string;

export const callsThatAct = [
  "begin",
  "prepare",
  "perform",
  "perform-peer-to-peer",
  "permit",
  "finish",
  "confirm",
  "finish-cancelled",
  "confirm-cancelled",
  "abort",
  "move-definition",
  "undefine",
  "resume",
  "destroy",
  "domainState",
] as const satisfies readonly CallName[];

/** Ranges for random kill points. A move writes about ten records, and a process lives about ten seconds. */
const drawn = { records: 24, calls: 3, lifeMs: 12_000 } as const;

export function drawKillPoint(random: Random): KillPoint {
  const kind = random.next();
  if (kind < 0.45) return { kind: "record", number: 1 + Math.floor(random.next() * drawn.records) };
  if (kind < 0.9) {
    const name = callsThatAct[Math.floor(random.next() * callsThatAct.length)] ?? "finish";
    const when = random.next() < 0.7 ? "after" : "before";
    return { kind: "call", name, when, number: 1 + Math.floor(random.next() * drawn.calls) };
  }
  return { kind: "time", afterMs: random.next() * drawn.lifeMs };
}

export function killPointText(killPoint: KillPoint): string {
  switch (killPoint.kind) {
    case "record":
      return `killed at record ${killPoint.number}`;
    case "call":
      return `killed ${killPoint.when} call ${killPoint.number} of ${killPoint.name}`;
    case "time":
      return `killed after ${Math.round(killPoint.afterMs)} ms`;
  }
}

export class KillPointWatch {
  readonly seen = new Map<string, number>();
  readonly #killPoint: KillPoint | undefined;
  readonly #onHit: (hit: Hit) => void;

  constructor(killPoint: KillPoint | undefined, onHit: (hit: Hit) => void) {
    this.#killPoint = killPoint;
    this.#onHit = onHit;
  }

  record(state: string): void {
    const number = this.#count("record");
    if (this.#killPoint?.kind === "record" && number === this.#killPoint.number) this.#onHit(`record ${state}`);
  }

  call(name: CallName, when: "before" | "after"): void {
    const number = this.#count(`${when} ${name}`);
    const killPoint = this.#killPoint;
    if (killPoint?.kind !== "call" || killPoint.name !== name || killPoint.when !== when) return;
    if (number === killPoint.number) this.#onHit(`${when} ${name}`);
  }

  #count(moment: string): number {
    const number = (this.seen.get(moment) ?? 0) + 1;
    this.seen.set(moment, number);
    return number;
  }
}
