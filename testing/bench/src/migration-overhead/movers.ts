/**
 * The two migration methods: `virsh migrate --live --p2p`, and Trunkline's controller with its journal on disk.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { realWorld, systemClock } from "@trunkline/adapters";
import { Service } from "@trunkline/controller";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import type { MoveSpec } from "@trunkline/controller";
import { connect } from "@trunkline/libvirt";
import { TrunklineError, hostName } from "@trunkline/model";
import type { Inventory, MoveMode, MoveReport } from "@trunkline/model";
import type { EventLog } from "@trunkline/ports";
import { runCommand } from "../command.ts";
import { ShareClock } from "./own-share.ts";
import type { OwnShare } from "./own-share.ts";

export interface MoveTask {
  readonly vm: string;
  readonly source: string;
  readonly target: string;
}

export interface Moved {
  readonly totalMs: number;
  readonly share?: OwnShare;
  readonly framesHandedOver?: number | undefined;
  readonly phases?: Readonly<Record<string, number>>;
}

export interface Mover {
  move(task: MoveTask, signal: AbortSignal): Promise<Moved>;
  close(): Promise<void>;
}

export interface Choices {
  readonly mode: MoveMode;
  readonly handover: boolean;
  /** QEMU's downtime-limit. Default: QEMU's default, like with virsh. */
  readonly maxDowntimeMs?: number;
}

export function byVirsh(inventory: Inventory): Mover {
  return {
    move: async ({ vm, source, target }, signal) => {
      const [from, to] = [hostOf(inventory, source), hostOf(inventory, target)];
      const address = to.migration?.address === undefined ? [] : ["--migrateuri", `tcp://${to.migration.address}`];
      const command = ["virsh", "-c", from.uri, "migrate", "--live", "--p2p", vm, to.peerUri ?? to.uri, ...address];
      return { totalMs: (await runCommand(command, signal)).wallMs };
    },
    close: async () => undefined,
  };
}

/** @param stateFolder must be on a real disk, because the journal waits for its flush */
export async function byTrunkline(inventory: Inventory, stateFolder: string, choices: Choices): Promise<Mover> {
  mkdirSync(stateFolder, { recursive: true });
  const share = new ShareClock();
  const store = await openStore({ path: join(stateFolder, "journal.db"), clock: systemClock });
  // The benchmark's own client watches both methods. A second session of the controller would load guest and switches
  // only during Trunkline's migrations.
  const world = share.aroundTransfers(realWorld({ ...inventory, probes: [] }));
  const { events, intents, accounts, audit, answers, loads, definitions, disks, tasks } = store;
  const backup = async (path: string): Promise<void> => await store.backup(path);
  const close = async (): Promise<void> => await store.close();
  const service = new Service({
    world,
    store: {
      events,
      intents,
      accounts,
      audit,
      answers,
      loads,
      definitions,
      disks,
      tasks,
      backup,
      close,
      journal: share.around(store.journal),
    },
    as: "command",
    observeIntervalMs: observedEveryMs,
    maxMoves: 1,
    log: silentLog,
  });
  await service.start();
  return {
    move: async (task, signal) => {
      const connectMs = await timeToConnect(inventory, task, signal);
      share.begin();
      const target = hostName(task.target);
      const spec = { vm: task.vm, target, driver: "client", priority: 0, ...choices } as const;
      const report = await reportOf(service, events, spec);
      if (report.outcome !== "completed" || report.measured === null) throw notCompleted(report.outcome, task);
      // The checks before a migration use their own connections, so the time to connect is added.
      const { moveMs, framesHandedOver, phases } = report.measured;
      return { totalMs: moveMs + connectMs, share: share.end(), framesHandedOver, phases };
    },
    close: async () => {
      await service.stop(AbortSignal.abort());
      await world.close();
      await store.close();
    },
  };
}

const observedEveryMs = 3_600_000;

async function reportOf(service: Service, events: EventLog, spec: MoveSpec): Promise<MoveReport> {
  const reported = new Set<string>();
  let wake: () => void = () => undefined;
  const stop = events.onAppend(({ event }) => {
    if (event.kind !== "move-reported") return;
    reported.add(event.move);
    wake();
  });
  try {
    const { request } = await service.moves.request(spec, "bench");
    while (!reported.has(request.id))
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    const { report } = await service.moves.find(request.id);
    if (report === null) throw new TypeError("a reported move has no report");
    return report;
  } finally {
    stop();
  }
}

async function timeToConnect(inventory: Inventory, task: MoveTask, signal: AbortSignal): Promise<number> {
  const startedMs = performance.now();
  const uris = [task.source, task.target].map((name) => hostOf(inventory, name).uri);
  const connections = await Promise.all(uris.map(async (uri) => await connect(uri, { signal })));
  const connectMs = performance.now() - startedMs;
  await Promise.all(
    connections.map(async (connection) => {
      await connection.close();
    }),
  );
  return connectMs;
}

function hostOf(inventory: Inventory, name: string): Inventory["hosts"][number] {
  const host = inventory.hosts.find((candidate) => candidate.name === name);
  if (host !== undefined) return host;
  throw new TrunklineError("host.unknown", `there is no host "${name}" in the lab`);
}

const notCompleted = (outcome: string, { vm, source, target }: MoveTask): TrunklineError =>
  new TrunklineError("move.failed", `the move of ${vm} from ${source} to ${target} ended ${outcome}`);
