import { openStore } from "@trunkline/store";
import type { OpenStore } from "@trunkline/store";
import { messageOf } from "@trunkline/model";
import type { JournalMove } from "@trunkline/ports";
import type { SeededRandom, SimulatedCluster, SimulatedProcess, VirtualClock } from "@trunkline/simulator";
import { limits } from "./limits.ts";
import { KillPointWatch, killPointText } from "./kill-points.ts";
import type { Hit, KillPoint } from "./kill-points.ts";

export interface CrashRun {
  readonly seed: number;
  readonly violations: readonly { readonly law: string; readonly message: string }[];
  readonly hits: readonly Hit[];
  readonly lives: number;
  /** Occurrences of each possible kill point in the first process. */
  readonly seen: Readonly<Record<string, number>>;
  readonly moves: number;
  readonly outcomes: Readonly<Record<string, number>>;
  readonly virtualMs: number;
  readonly story: readonly string[];
}

export interface RunSteps {
  /** Runs one controller after another on one store. `onSuccessor` receives the store of the next controller. */
  readonly lead: (store: OpenStore, onSuccessor: (store: OpenStore) => void) => Promise<void>;
  readonly prepare?: (store: OpenStore) => Promise<void>;
  readonly onMoves?: (moves: readonly JournalMove[]) => void;
}

export interface Stage {
  readonly clock: VirtualClock;
  readonly run: RunLog;
  readonly random: SeededRandom;
  readonly cluster: SimulatedCluster;
  readonly onSuccessor: (store: OpenStore) => void;
}

export class RunLog {
  readonly hits: Hit[] = [];
  readonly outcomes: Record<string, number> = {};
  lives = 0;
  readonly #seed: number;
  readonly #clock: VirtualClock;
  readonly #lines: string[] = [];
  readonly #violations: { law: string; message: string }[] = [];

  constructor(seed: number, clock: VirtualClock) {
    this.#seed = seed;
    this.#clock = clock;
  }

  log(text: string): void {
    this.#lines.push(`${(this.#clock.nowMs() / 1000).toFixed(3).padStart(9)} ${text}`);
  }

  /** Logs an event, and counts it among the outcomes. */
  event(kind: string, detail = "-"): void {
    this.log(`${kind}: ${detail}`);
    this.outcomes[kind] = (this.outcomes[kind] ?? 0) + 1;
  }

  violate(law: string, message: string): void {
    this.log(`VIOLATION ${law}: ${message}`);
    this.#violations.push({ law, message });
  }

  nextController(
    cluster: SimulatedCluster,
    killPoint: KillPoint | undefined,
    onDeath: () => void,
  ): { readonly process: SimulatedProcess; readonly watch: KillPointWatch } {
    this.lives += 1;
    this.log(
      killPoint === undefined
        ? "a controller that is not killed"
        : `a controller that will be ${killPointText(killPoint)}`,
    );
    const process = cluster.connect(`controller-${this.lives}`);
    const watch = new KillPointWatch(killPoint, (hit) => {
      this.hits.push(hit);
      this.log(`killed: ${hit}`);
      process.kill();
      onDeath();
    });
    return { process, watch };
  }

  async toEnd(cluster: SimulatedCluster, { lead, prepare, onMoves }: RunSteps): Promise<CrashRun> {
    let store = await openStore({ path: ":memory:", clock: this.#clock });
    let moves: readonly JournalMove[] = [];
    try {
      await prepare?.(store);
      const led = lead(store, (successor) => {
        store = successor;
      });
      await this.#clock.run(led);
      moves = await store.journal.listMoves(limits.simulatedMoves);
      onMoves?.(moves);
    } catch (error) {
      this.violate("unsettled", messageOf(error));
    } finally {
      await store.close();
    }
    for (const { law, message, history } of cluster.violations()) {
      this.violate(law, message);
      for (const line of history) this.#lines.push(`          ${line}`);
    }
    return {
      seed: this.#seed,
      violations: this.#violations,
      hits: this.hits,
      lives: this.lives,
      seen: {},
      moves: moves.length,
      outcomes: this.outcomes,
      virtualMs: this.#clock.nowMs(),
      story: this.#lines,
    };
  }
}
