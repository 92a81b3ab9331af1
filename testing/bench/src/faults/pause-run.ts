/** Runs the cases of pause-faults.ts, and measures each pause by libvirt's events. */
import { setTimeout as pause } from "node:timers/promises";
import type { Lab } from "@trunkline/lab";
import { connect } from "@trunkline/libvirt";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { runCommand } from "../command.ts";
import { start, until } from "../split-brain/command.ts";
import { runningCopies } from "../split-brain/copies.ts";
import { tableOf } from "../table.ts";
import { LocalDisk } from "../transfer/local-disk.ts";
import { hosts, migrationPort } from "../transfer/topology.ts";
import { programsLeftOf, sourceAndTarget } from "./fault-case.ts";
import { linkBps, nameOf } from "./pause-faults.ts";
import type { PauseCase, Scene } from "./pause-faults.ts";

const vm = "vm1";
/** The fault lasts until the guest runs again, but at most this long. */
const observeMs = 20_000;
const limitS = 5;

const variantOptions = {
  relay: ["--transport", "relay"],
  parallel: ["--connections", "3"],
  "clear text": ["--tls", "off"],
  TLS: ["--tls", "certificates"],
  "post-copy": ["--mode", "postcopy"],
  disk: ["--copy-storage", "full"],
} as const;

interface PauseResult {
  readonly name: string;
  readonly promise: PauseCase["promise"];
  readonly wasInjected: boolean;
  /** Infinity: the guest was still paused at the repair. */
  readonly pauseS: number;
  readonly hasArrived: boolean;
  readonly wrongCopies: boolean;
  readonly damage: number;
  readonly programsLeft: number;
}

export async function runPauseCases(
  lab: Lab,
  cases: readonly PauseCase[],
  { log, signal }: BenchOptions,
): Promise<BenchResult> {
  await runCommand([...lab.machineCommand("adm"), "trunkline", "host", "add", ...hosts], signal);
  for (const host of hosts) await lab.limitLink(host, migrationPort, linkBps);
  const results: PauseResult[] = [];
  let disk: LocalDisk | undefined;
  for (const one of cases) {
    const { source, target } = await sourceAndTarget({ lab, vm });
    if (one.variant === "disk") disk ??= await new LocalDisk(lab, signal).attach(vm, source, 16);
    await disk?.removeFrom(target);
    const { result, said } = await runCase({ lab, source, target }, one, signal);
    log(`${rowOf(result).join(", ")}: ${said}`);
    results.push(result);
  }
  const count = (isBad: (result: PauseResult) => boolean): number => results.filter(isBad).length;
  const guarded = results.filter(({ promise }) => promise === undefined);
  const bars = [
    atMost(
      "longest pause after a fault before the permit",
      Math.max(0, ...guarded.map(({ pauseS }) => pauseS)),
      "s",
      limitS,
    ),
    atMost("pauses that only the repair ended", guarded.filter(({ pauseS }) => pauseS === Infinity).length, "cases", 0),
    atMost(
      "healthy migrations that were cancelled",
      count((one) => one.promise === "completes" && !one.hasArrived),
      "cases",
      0,
    ),
    atMost(
      "pauses after which the VM did not run and exist exactly once",
      count((one) => one.wrongCopies),
      "cases",
      0,
    ),
    atMost(
      "pauses with a wrong page or record",
      count(({ damage }) => damage !== 0),
      "cases",
      0,
    ),
    atMost(
      "pauses that left a program on a host",
      count(({ programsLeft }) => programsLeft > 0),
      "cases",
      0,
    ),
    atMost(
      "pauses whose moment was missed",
      count(({ wasInjected }) => !wasInjected),
      "cases",
      0,
    ),
  ];
  const table = tableOf([
    ["fault/moment", "pause, s", "the VM runs", "wrong pages and records"],
    ...results.map(rowOf),
  ]);
  return { figures: { pauses: results }, bars, table };
}

const rowOf = ({ name, pauseS, hasArrived, wrongCopies, damage }: PauseResult): readonly string[] => [
  name,
  pauseS === Infinity ? "until the repair" : pauseS.toFixed(1),
  wrongCopies ? "not once" : `once, on the ${hasArrived ? "target" : "source"}`,
  String(damage),
];

async function runCase(
  place: Pick<Scene, "lab" | "source" | "target">,
  one: PauseCase,
  signal: AbortSignal,
): Promise<{ readonly result: PauseResult; readonly said: string }> {
  const { lab, source, target } = place;
  const migrate = (to: string, ...options: readonly string[]) =>
    start([...lab.machineCommand("adm"), "trunkline", "migrate", vm, "--to", to, "--verbose", ...options], signal);
  const events = await watchEvents(lab);
  const longPass =
    one.moment === "last pass" ? ["--mode", "precopy", "--max-downtime", one.variant === "relay" ? "1s" : "3s"] : [];
  const transport = one.variant === "relay" ? [] : ["--transport", "plain"];
  const command = migrate(
    target,
    ...longPass,
    ...transport,
    ...(one.variant === undefined ? [] : variantOptions[one.variant]),
  );
  try {
    const isCopying = await Promise.race([events.next(`${source} round`), command.ended.then(() => false)]);
    const [qemu, guard, sender, receiver] = await Promise.all([
      lab.qemuPids(target, vm),
      lab.programPids(source, vm, "guard"),
      lab.programPids(source, vm, "relay"),
      lab.programPids(target, vm, "relay"),
    ]);
    const pids = { qemu, guard, sender, receiver, libvirtd: [lab.libvirtdPid(target) ?? []].flat() };
    const moment = { copy: `${source} round`, "last pass": `${source} suspended`, finish: `${target} defined` }[
      one.moment
    ];
    const isMet = isCopying && (await Promise.race([events.next(moment), command.ended.then(() => false)]));
    const repair = isMet ? await one.inject({ ...place, command, pids }) : undefined;
    const resumed = Promise.race(hosts.map(async (host) => await events.next(`${host} resumed`)));
    await Promise.race([resumed, pause(observeMs, undefined, { signal, ref: false })]);
    const resumedMs = Math.min(...hosts.map((host) => events.atMs(`${host} resumed`) ?? Infinity));
    const pausedMs = events.atMs(`${source} suspended`);
    await repair?.();
    const { stdout, stderr } = await command.ended;
    const hasArrived = events.atMs(`${target} resumed`) !== undefined;
    const ranTwice = hasArrived && events.atMs(`${source} resumed`) !== undefined;
    // The next command settles what is left.
    const isSettled = async () => (await migrate(hasArrived ? target : source).ended).exitCode === 0;
    await until(isSettled, "a command settles the migration", signal);
    const { wrongCopies, damage } = await stateOf(lab, signal);
    const pauseS = pausedMs === undefined ? 0 : (resumedMs - pausedMs) / 1_000;
    const programsLeft = await programsLeftOf({ lab, vm, signal }, hosts);
    const result = {
      name: nameOf(one),
      promise: one.promise,
      wasInjected: isMet,
      pauseS,
      hasArrived,
      damage,
      programsLeft,
    };
    const said = (stdout.trim() === "" ? stderr.slice(-200) : stdout.slice(0, 260)).replaceAll(/\s+/g, " ");
    return { result: { ...result, wrongCopies: wrongCopies || ranTwice }, said };
  } finally {
    await Promise.all([command.kill(), events.close()]);
  }
}

async function stateOf(lab: Lab, signal: AbortSignal): Promise<Pick<PauseResult, "wrongCopies" | "damage">> {
  const list = ["virsh", "-c", "qemu:///system", "list", "--all", "--name"];
  const isAlone = async (): Promise<boolean> => {
    const lists = await Promise.all(
      hosts.map(async (host) => await runCommand([...lab.machineCommand(host), ...list], signal)),
    );
    return lists.filter(({ stdout }) => stdout.includes(vm)).length === 1;
  };
  // A target that was cut off needs its keepalive to end its waiting copy.
  const existsOnce = await until(isAlone, "one host has the VM", signal).then(
    () => true,
    () => false,
  );
  const status = await lab.guestStatus(vm, { verify: true });
  return {
    wrongCopies: !existsOnce || (await runningCopies(lab, vm, signal)).length !== 1,
    damage: status === undefined ? Number.NaN : status.memoryErrors + status.diskVerifyErrors + status.writeErrors,
  };
}

/** Keeps the first time of each event of each host. */
async function watchEvents(lab: Lab) {
  const times = new Map<string, number>();
  const waiting = new Map<string, () => void>();
  const connections = await Promise.all(
    lab.inventory().hosts.map(async ({ name, uri }) => {
      const connection = await connect(uri, { keepalive: false });
      connection.onEvent((event) => {
        const key = `${name} ${event.kind === "lifecycle" ? event.event : "round"}`;
        if (!times.has(key)) times.set(key, performance.now());
        waiting.get(key)?.();
      });
      await connection.registerEvents(["lifecycle", "migration-iteration"]);
      return connection;
    }),
  );
  return {
    atMs: (key: string) => times.get(key),
    next: async (key: string) =>
      times.has(key) ||
      (await new Promise<true>((resolve) => {
        waiting.set(key, () => resolve(true));
      })),
    close: async () => await Promise.all(connections.map(async (connection) => await connection.close())),
  };
}
