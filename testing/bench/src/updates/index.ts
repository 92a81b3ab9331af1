/**
 * `updates`
 *
 * Upgrades the three hosts of `linux-hosts-mixed` to the next Debian release, while a client watches their six VMs. The
 * overhead is the time in which no VM migrates, no package is installed and no host boots. The controller is killed
 * once, while the last host is being checked.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Lab } from "@trunkline/lab";
import { TrunklineError } from "@trunkline/model";
import type { UpdatePhase, UpdateRun } from "@trunkline/model";
import { withLab } from "../bench-lab.ts";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { quantile } from "../paired.ts";
import { ServiceProcess } from "../service-process.ts";
import { tableOf } from "../table.ts";

export const description = "upgrade of three hosts with six VMs: time of each phase, overhead, migrations and outages";

const phases: readonly UpdatePhase[] = ["preparing", "emptying", "installing", "rebooting", "checking", "returning"];

const mixedHosts = new URL("../../../lab/topologies/linux-hosts-mixed.yaml", import.meta.url);
const movedFirst = { app3: "kvm2", app4: "kvm2", app5: "kvm3", app6: "kvm3" };
const pollMs = 1_000;

interface Times {
  readonly totalMs: number;
  readonly movingMs: number;
  readonly installingMs: number;
  readonly bootingMs: number;
  /** From the death of a controller until the next one is ready. */
  readonly takeOverMs: number;
}

export async function run(options: BenchOptions): Promise<BenchResult> {
  const { signal } = options;
  const state = mkdtempSync(join(tmpdir(), "tl-bench-updates-"));
  // VMs that have booted on Debian 13 cannot migrate to testing (docs/contributors/lab.md), so all boot on the first host.
  const topology = join(state, "linux-hosts-mixed.yaml");
  writeFileSync(topology, readFileSync(mixedHosts, "utf8").replaceAll(/^ {4}host: kvm\d$/gm, "    host: kvm1"));
  return await withLab(
    options,
    async (lab) => {
      for (const [vm, host] of Object.entries(movedFirst)) await lab.migrateVm(vm, host);
      let service = await ServiceProcess.start(lab.name, state, signal);
      try {
        const startedMs = performance.now();
        const id = await service.updateHosts();
        await follow(service, id, options, ({ hosts }) => hosts.at(-1)?.phase === "checking");
        const movedMs = service.movingMs;
        await service.kill();
        const killedMs = performance.now();
        service = await ServiceProcess.start(lab.name, state, signal);
        const takeOverMs = performance.now() - killedMs;
        const updated = await follow(service, id, options, () => false);
        if (updated.state !== "completed")
          throw new TrunklineError("lab.failed", `the update run is ${updated.state}: ${updated.why ?? "no reason"}`);
        const hosts = updated.hosts.map(({ host }) => host);
        const times: Times = {
          totalMs: performance.now() - startedMs,
          movingMs: movedMs + service.movingMs,
          installingMs: sum(hosts.map((host) => installMsOf(lab, host))),
          bootingMs: sum(hosts.map((host) => bootMsOf(lab, host))),
          takeOverMs,
        };
        const moves = await service.endedMoves();
        return resultOf(updated, times, moves, lab.plan.vms.length);
      } finally {
        await service.stop();
        rmSync(state, { recursive: true, force: true });
      }
    },
    topology,
  );
}

/** Waits until the run has reached a point, ends or needs an operator. */
async function follow(
  service: ServiceProcess,
  id: string,
  { log, signal }: BenchOptions,
  isReached: (run: UpdateRun) => boolean,
): Promise<UpdateRun> {
  for (let shown = ""; ; await pause(pollMs, undefined, { signal })) {
    const updated = await service.updateRun(id);
    const text = updated.hosts.map(({ host, phase }) => `${host} ${phase}`).join(", ");
    if (text !== shown) log(text);
    if (updated.state !== "running" || isReached(updated)) return updated;
    shown = text;
  }
}

function resultOf(
  { hosts }: UpdateRun,
  { totalMs, movingMs, installingMs, bootingMs, takeOverMs }: Times,
  moves: Awaited<ReturnType<ServiceProcess["endedMoves"]>>,
  vms: number,
): BenchResult {
  const gapsMs = moves.flatMap(({ report }) => report?.measured?.clientGapMs ?? []);
  const checkingMs = sum(hosts.map(({ tookMs }) => tookMs.checking ?? 0));
  const overheadMs = totalMs - movingMs - installingMs - bootingMs;
  const outages = { medianMs: quantile(gapsMs, 0.5), longestMs: Math.max(...gapsMs) };
  const seconds = (ms: number): string => (ms / 1_000).toFixed(0);
  const figures = {
    hosts: hosts.map(({ host, tookMs }) => ({ host, tookMs })),
    totalMs,
    movingMs,
    installingMs,
    bootingMs,
    overheadMs,
    checkingMs,
    takeOverMs,
    movesPerVm: moves.length / vms,
    outages,
  };
  return {
    figures,
    bars: [
      atMost("migrations without a measured outage", moves.length - gapsMs.length, "migrations", 0),
      atMost("migrations per VM", figures.movesPerVm, "migrations", 2),
    ],
    table: [
      tableOf([
        ["seconds", ...phases],
        ...hosts.map(({ host, tookMs }) => [host, ...phases.map((phase) => seconds(tookMs[phase] ?? 0))]),
      ]),
      tableOf([
        ["total, s", seconds(totalMs)],
        ["VMs migrate, s", seconds(movingMs)],
        ["packages are installed, s", seconds(installingMs)],
        ["hosts boot, s", seconds(bootingMs)],
        ["Trunkline's overhead, s", seconds(overheadMs)],
        ["  of this, hosts are checked, s", seconds(checkingMs)],
        ["a new controller is ready after, s", (takeOverMs / 1_000).toFixed(1)],
        ["migrations per VM", figures.movesPerVm.toFixed(1)],
        ["client outage, ms: median", outages.medianMs.toFixed(0)],
        ["client outage, ms: longest", outages.longestMs.toFixed(0)],
      ]),
    ].join("\n\n"),
  };
}

const installMsOf = ({ plan }: Lab, host: string): number =>
  Number(readFileSync(join(plan.folder, host, "software/seconds"), "utf8")) * 1_000;

/** From the order to reboot until libvirt answers again, by the log of the host's firmware. */
function bootMsOf({ plan }: Lab, host: string): number {
  const log = readFileSync(join(plan.folder, `${host}-bmc`, "firmware.log"), "utf8");
  const timeOf = (what: string): number =>
    Date.parse(new RegExp(`^(\\S+) ${host}: ${what}$`, "m").exec(log)?.[1] ?? "");
  return timeOf("on is done") - timeOf("order shut-down");
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
