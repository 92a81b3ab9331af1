/**
 * A process that moves one disk of a lab, and sends itself a signal exactly at a record of the journal. Prints the report
 * if it survives.
 *
 * Argument: `Death` as JSON.
 */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { realWorld, systemClock } from "@trunkline/adapters";
import { Service } from "@trunkline/controller";
import { openLab } from "@trunkline/lab";
import { silentLog, storeWith } from "@trunkline/ports";
import type { JournalDiskMove } from "@trunkline/ports";
import { openStore } from "@trunkline/store";

export interface Death {
  readonly lab: string;
  readonly state: string;
  readonly move: { readonly vm: string; readonly disk: string; readonly to: string };
  /** `before`: the effect of the previous record is done. `after`: the effect of this record has not begun. */
  readonly when: "before" | "after";
  /** Starts at 1. */
  readonly record: number;
  readonly signal: "SIGKILL" | "SIGSTOP";
}

const death = JSON.parse(process.argv[2] ?? "") as Death;
const never = new AbortController().signal;
const world = realWorld(openLab(death.lab).inventory());
const store = await openStore({ path: join(death.state, "journal.db"), clock: systemClock });
let records = 0;

function inject(when: Death["when"], { state, request }: JournalDiskMove): void {
  if (when !== death.when || records !== death.record) return;
  process.stderr.write(`${state.phase} ${request.plan.to.path}\n`);
  process.kill(process.pid, death.signal);
}

const disks = new Proxy(store.disks, {
  get: (target, name) => {
    if (name !== "putMove") return (Reflect.get(target, name) as () => unknown).bind(target);
    return async (move: JournalDiskMove): Promise<void> => {
      records += 1;
      inject("before", move);
      await target.putMove(move);
      inject("after", move);
    };
  },
});

const service = new Service({
  world,
  store: storeWith(store, { disks }),
  as: "service",
  observeIntervalMs: 2_000,
  maxMoves: 1,
  log: silentLog,
});
await service.start();
let move = await service.diskMoves.request({ ...death.move, pause: true, priority: 0 }, "test", never);
while (move.report === null) {
  await sleep(200);
  move = await service.diskMoves.find(move.request.id);
}
process.stdout.write(JSON.stringify(move.report));
await service.stop(AbortSignal.abort());
await world.close();
await store.close();
