/**
 * `gentle [--moves N] [--queue off]`
 *
 * Runs one and three concurrent migrations next to a TCP connection that uses 40 % of the uplink. Migrations from h1
 * use adaptive rates and a queue, migrations back from h2 use neither. Measures the remaining rate of the connection
 * and the duration of the migrations.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { realWorld, systemClock } from "@trunkline/adapters";
import { Service } from "@trunkline/controller";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import type { Lab } from "@trunkline/lab";
import { hostName } from "@trunkline/model";
import type { Inventory, MoveReport } from "@trunkline/model";
import { withLab } from "../bench-lab.ts";
import { atLeast, atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { runCommand } from "../command.ts";
import { numberOf } from "../number-of.ts";
import { tableOf } from "../table.ts";
import { startForeground } from "./foreground.ts";

export const description =
  "one and three concurrent migrations on a shared uplink: remaining rate of other traffic, and duration";

export async function run(options: BenchOptions): Promise<BenchResult> {
  return await withLab(options, async (lab) => await measure(lab, options), topology);
}

interface Round {
  readonly moves: number;
  readonly follows: boolean;
  readonly foregroundBps: number;
  /** Time from the start of the first migration, after its checks, to the end of the last one. */
  readonly makespanMs: number;
  readonly bytes: number;
  /** Time for the migrated bytes at the rate that the competing traffic leaves. */
  readonly optimumMs: number;
}

async function measure(lab: Lab, { quick, args, log, signal }: BenchOptions): Promise<BenchResult> {
  for (const vm of vms) await lab.loadGuest(vm, { bufferMiB: quick ? 64 : bufferMiB, workingSetMiB: 8, rateMiBps: 1 });
  const isQueued = args["queue"] !== "off";
  if (isQueued) await removeShaper(lab, "h1", signal);
  const alone = await aloneBps(lab);
  log(`the other traffic alone: ${mbit(alone)}`);
  const rounds: Round[] = [];
  const requestedMoves = numberOf(args, "moves");
  for (const moves of requestedMoves !== undefined ? [requestedMoves] : quick ? [1] : [1, 3])
    for (const follows of [true, false]) {
      const round = await oneRound(lab, { moves, follows, isQueued: follows && isQueued, alone }, signal);
      rounds.push(round);
      const how = !follows ? "no bound" : isQueued ? "following rates and a queue" : "following rates";
      const took = `${(round.makespanMs / 1000).toFixed(1)} s, ${(round.optimumMs / 1000).toFixed(1)} s at best`;
      log(`${moves} move(s), ${how}: the other traffic has ${mbit(round.foregroundBps)}, the moves take ${took}`);
    }
  const following = rounds.filter(({ follows }) => follows);
  const kept = Math.min(...following.map(({ foregroundBps }) => foregroundBps / alone));
  const stretch = Math.max(...following.map(({ makespanMs, optimumMs }) => makespanMs / optimumMs));
  return {
    figures: { aloneBps: alone, rounds },
    bars: [
      atLeast("what the other traffic keeps of its rate, worst round", kept, "", 0.9),
      atMost("makespan of the moves to the fluid optimum, worst round", stretch, "", 1.15),
    ],
    table: tableOf([
      ["moves", "rates", "other traffic", "of its rate", "makespan, s", "optimum, s", "ratio"],
      ["none", "", mbit(alone), "100 %", "", "", ""],
      ...rounds.map(({ moves, follows, foregroundBps, makespanMs, optimumMs }) => [
        String(moves),
        follows ? (isQueued ? "following, queued" : "following") : "without bound",
        mbit(foregroundBps),
        `${((100 * foregroundBps) / alone).toFixed(0)} %`,
        (makespanMs / 1000).toFixed(1),
        (optimumMs / 1000).toFixed(1),
        (makespanMs / optimumMs).toFixed(2),
      ]),
    ]),
  };
}

async function aloneBps(lab: Lab): Promise<number> {
  const stop = await startForeground(lab, { host: "h1", wantedBps, mostS: aloneS + 5 });
  const from = performance.now();
  await pause(aloneS * 1000);
  const foreground = await stop();
  return foreground.rateBps(from + 1000, from + aloneS * 1000);
}

async function oneRound(
  lab: Lab,
  {
    moves,
    follows,
    isQueued,
    alone,
  }: Pick<Round, "moves" | "follows"> & { readonly isQueued: boolean; readonly alone: number },
  signal: AbortSignal,
): Promise<Round> {
  const [source, target] = follows ? ["h1", "h2"] : ["h2", "h1"];
  const labInventory = lab.inventory();
  const links = follows ? labInventory.links : labInventory.links.map(({ capacityBps: _unknown, ...link }) => link);
  const hosts = labInventory.hosts.map((host) =>
    host.migration === undefined ? host : { ...host, migration: { ...host.migration, queue: isQueued } },
  );
  const inventory: Inventory = { ...labInventory, hosts, links, probes: [] };
  await using controller = await openController(lab, inventory);
  const stop = await startForeground(lab, { host: source, wantedBps, mostS: mostMoveS });
  await pause(1_500);
  const queue = isQueued ? waitForQueue(lab, source, signal) : undefined;
  const done = await Promise.all(
    vms.slice(0, moves).map(async (vm) => {
      const report = await controller.move(vm, target);
      const endMs = performance.now();
      return { report, endMs, beginMs: endMs - (report.measured?.moveMs ?? 0) };
    }),
  );
  await queue;
  const reports = done.map(({ report }) => report);
  const to = performance.now();
  const foreground = await stop();
  signal.throwIfAborted();
  const bytes = reports.reduce((sum, { measured }) => sum + (measured?.bytesSent ?? 0), 0);
  const copyFromMs = Math.min(
    ...done.map(({ beginMs, report }) => beginMs + (report.measured?.phases["preparing"] ?? 0)),
  );
  return {
    moves,
    follows,
    foregroundBps: foreground.rateBps(copyFromMs, to),
    makespanMs: Math.max(...done.map(({ endMs }) => endMs)) - Math.min(...done.map(({ beginMs }) => beginMs)),
    bytes,
    optimumMs: (bytes * headers * 8 * 1000) / (capacityBps - alone * headers),
  };
}

/**
 * The lab limits the link capacity with a shaper on both ends. A port can have only one root queue, so the shaper is
 * removed and the migration queue limits the capacity.
 */
async function removeShaper(lab: Lab, host: string, signal: AbortSignal): Promise<void> {
  const ovsdb = lab.inventory().hosts.find(({ name }) => name === host)?.virtualSwitch?.ovsdb ?? "";
  await runCommand(["ovs-vsctl", `--db=${ovsdb}`, "clear", "port", uplink, "qos"], signal);
  await runCommand([...lab.hostCommand(host), "tc", "qdisc", "del", "dev", uplink, "root"], signal).catch(
    () => undefined,
  );
}

async function waitForQueue(lab: Lab, host: string, signal: AbortSignal): Promise<void> {
  for (let attempt = 0; attempt < 100; attempt += 1) {
    const { stdout } = await runCommand([...lab.hostCommand(host), "tc", "class", "show", "dev", uplink], signal);
    if (stdout.includes("htb")) return;
    await pause(200, undefined, { signal });
  }
  throw new TypeError(`no migration queue was created on ${host}/${uplink}`);
}

interface Controller extends AsyncDisposable {
  move(vm: string, target: string): Promise<MoveReport>;
}

async function openController(lab: Lab, inventory: Inventory): Promise<Controller> {
  const folder = join(lab.plan.folder, "bench-state");
  mkdirSync(folder, { recursive: true });
  const store = await openStore({ path: join(folder, "journal.db"), clock: systemClock });
  const world = realWorld(inventory);
  const service = new Service({
    world,
    store,
    as: "command",
    observeIntervalMs: 3_600_000,
    maxMoves: vms.length,
    log: silentLog,
  });
  await service.start();
  return {
    move: async (vm, target) => {
      const spec = {
        vm,
        target: hostName(target),
        driver: "client",
        mode: "auto",
        handover: false,
        priority: 0,
      } as const;
      const { request } = await service.moves.request(spec, "bench");
      for (;;) {
        const { report } = await service.moves.find(request.id);
        if (report?.outcome === "completed") return report;
        if (report !== null) throw new TypeError(`${vm} ended ${report.outcome}: ${report.failure?.message ?? ""}`);
        await pause(50);
      }
    },
    [Symbol.asyncDispose]: async () => {
      await service.stop(AbortSignal.abort());
      await world.close();
      await store.close();
    },
  };
}

const topology = fileURLToPath(new URL("shared-uplink.yaml", import.meta.url));
const uplink = "up0";
const vms = ["vm1", "vm2", "vm3"];
const capacityBps = 100e6;
const wantedBps = 40e6;
/** Large enough that the constant time of a migration (about 2.5 s) hardly matters. */
const bufferMiB = 320;
const aloneS = 6;
const mostMoveS = 420;
/**
 * Frame size per byte of payload: headers of Ethernet with VLAN, IP, and TCP with timestamp, for 1448 bytes of payload.
 */
const headers = (18 + 20 + 32 + 1448) / 1448;
const mbit = (bps: number): string => `${(bps / 1e6).toFixed(0)} Mbit/s`;
