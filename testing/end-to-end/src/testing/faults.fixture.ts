/**
 * Helpers for tests with faults. They call a function when libvirt reports an event, and find out where a VM runs without
 * Trunkline: from virsh on all hosts, the processes of this machine, the guest, and the file of the storage server.
 */
import { execFile } from "node:child_process";
import { readFileSync, readdirSync } from "node:fs";
import { promisify } from "node:util";
import type { Lab } from "@trunkline/lab";
import { connect, lifecycleDetail } from "@trunkline/libvirt";
import { expect } from "vitest";

/** Timeout and interval of polling. The timeout is shorter than that of a test. */
const polling = { totalMs: 200_000, pauseMs: 200 } as const;
/** Number of new records after which a guest counts as running. The guest writes them in half a second. */
const recordsOfRunningGuest = 10;

const run = promisify(execFile);
const toolMs = 30_000;

export type Moment = "suspended" | "resumed";

export interface Trap {
  /** Resolves when the function was called. */
  readonly sprung: Promise<void>;
  disarm(): Promise<void>;
}

/** Calls `inject` as soon as the host reports that a migration suspended or resumed the VM. */
export async function setTrap(lab: Lab, host: string, moment: Moment, inject: () => void): Promise<Trap> {
  const connection = await connect(uriOf(lab, host), {});
  let spring: () => void = () => undefined;
  const sprung = new Promise<void>((resolve) => {
    spring = resolve;
  });
  connection.onEvent((event) => {
    if (event.kind !== "lifecycle" || event.event !== moment) return;
    if (event.detail !== lifecycleDetail[moment].migrated) return;
    inject();
    spring();
  });
  await connection.registerEvents(["lifecycle"]);
  return { sprung, disarm: async () => await connection.close() };
}

/** "running (migrated)", "paused (migrating)", "none", or "silent" when the host's libvirt does not answer. */
export async function stateOn(lab: Lab, host: string, vm: string): Promise<string> {
  try {
    const { stdout } = await run("virsh", ["-c", uriOf(lab, host), "domstate", "--reason", vm], { timeout: toolMs });
    return stdout.trim();
  } catch (error) {
    return /failed to get domain/.test(String(error)) ? "none" : "silent";
  }
}

/** Whether QEMU reports that all memory was sent. libvirt reports this only after the call has ended. */
export async function hasSentAll(lab: Lab, host: string, vm: string): Promise<boolean> {
  const question = ["qemu-monitor-command", vm, '{"execute":"query-migrate"}'];
  const { stdout } = await run("virsh", ["-c", uriOf(lab, host), ...question], { timeout: toolMs });
  return (JSON.parse(stdout) as { return: { status?: string } }).return.status === "completed";
}

/** Raises the downtime limit, so that a copy ends although it is held back, as that of an idle guest can. */
export async function letCopyEnd(lab: Lab, host: string, vm: string): Promise<void> {
  await run("virsh", ["-c", uriOf(lab, host), "migrate-setmaxdowntime", vm, "2000"], { timeout: toolMs });
}

/** Processes in the network namespace of the client, such as probes that a killed command has left. */
export async function clientProcesses(lab: Lab): Promise<readonly string[]> {
  const [client] = lab.plan.clients;
  const { stdout } = await run("ip", ["netns", "pids", client?.node.namespace ?? ""], { timeout: toolMs });
  const isLabBroadcast = (pid: string): boolean => readFileSync(`/proc/${pid}/cmdline`, "utf8").includes("arping");
  return stdout.split("\n").filter((pid) => pid !== "" && !isLabBroadcast(pid));
}

/** Hosts on which the guest of this VM uses CPU time. A paused guest uses none. */
export async function runningCopies(lab: Lab, vm: string): Promise<readonly string[]> {
  const hosts = lab.plan.hosts.map((host) => host.node.name);
  const copies = (
    await Promise.all(hosts.map(async (host) => (await lab.qemuPids(host, vm)).map((pid) => ({ host, pid }))))
  ).flat();
  const before = copies.map(({ pid }) => guestTimeOf(pid));
  await livingGuest(lab, vm);
  return copies.filter(({ pid }, index) => guestTimeOf(pid) > (before[index] ?? 0n)).map(({ host }) => host);
}

/** Expects that the VM runs on this host only, and has lost no data on disk or in memory. */
export async function expectRunsOnceOn(lab: Lab, host: string, vm: string): Promise<void> {
  const others = lab.plan.hosts.map(({ node }) => node.name).filter((name) => name !== host);
  expect(await stateOn(lab, host, vm)).toMatch(/^running/);
  expect(await lab.qemuPids(host, vm)).toHaveLength(1);
  for (const other of others) {
    expect(await stateOn(lab, other, vm)).toBe("none");
    // virsh reports no domain shortly before the process has ended.
    await until(async () => (await lab.qemuPids(other, vm)).length === 0);
  }
  expect(await runningCopies(lab, vm)).toEqual([host]);
  await expectNothingLost(lab, vm);
}

async function expectNothingLost(lab: Lab, vm: string): Promise<void> {
  const status = await lab.guestStatus(vm, { verify: true });
  // Compared as text, so that the first line of a failed test contains the errors.
  const found = [status?.memoryErrors, status?.diskVerifyErrors, status?.writeErrors, status?.diskFull];
  expect([`memory, disk, write errors, full: ${found.join(" ")}`, ...lab.guestErrors(vm)].join("; ")).toBe(
    "memory, disk, write errors, full: 0 0 0 false",
  );
  expect(status?.memoryPagesChecked).toBeGreaterThan(0);
  const disk = lab.readDiskRecords(vm);
  expect(disk).toMatchObject({ corrupt: 0, firstGap: null });
  expect(disk.valid).toBeGreaterThanOrEqual(status?.recordsWritten ?? Number.POSITIVE_INFINITY);
}

/** Polls until the condition is true. @param what describes the state after the timeout. Default: the code of the condition. */
export async function until(condition: () => Promise<boolean>, what?: () => string): Promise<void> {
  const began = performance.now();
  while (performance.now() - began < polling.totalMs) {
    if (await condition()) return;
    await new Promise((resolve) => {
      setTimeout(resolve, polling.pauseMs);
    });
  }
  // One line, because a test summary shows only the first one.
  throw new Error(
    `the condition did not become true in time: ${what?.() ?? condition.toString().replaceAll(/\s+/g, " ")}`,
  );
}

/** Waits until the guest has written more records. */
export async function livingGuest(lab: Lab, vm: string): Promise<void> {
  const before = await lab.guestStatus(vm);
  if (before === undefined) throw new Error(`the guest ${vm} does not answer; ${await silentGuestText(lab, vm)}`);
  let now: typeof before | undefined;
  const hasNewRecords = async (): Promise<boolean> => {
    now = await lab.guestStatus(vm);
    return now !== undefined && now.recordsWritten >= before.recordsWritten + recordsOfRunningGuest;
  };
  await until(hasNewRecords, () => {
    const state = now === undefined ? "does not answer" : `wrote ${now.recordsWritten - before.recordsWritten} records`;
    return `the guest ${vm} ${state}; last on its console: ${lastOnConsole(lab, vm)}`;
  });
}

/**
 * Shows whether requests get lost in the network, in QEMU or in the guest: the counters of the tap and the indexes of
 * the NIC's receive and transmit queues, before and after another request.
 */
export async function silentGuestText(lab: Lab, vm: string): Promise<string> {
  const queues = [0, 1].map(
    (queue) =>
      `qemu-monitor-command ${vm} --hmp info virtio-queue-status /machine/peripheral/net0/virtio-backend ${queue}`,
  );
  const question = [`domstats ${vm} --interface`, ...queues].join("; ");
  const countersOn = async (host: string): Promise<string> => {
    const { stdout } = await run("virsh", ["-c", uriOf(lab, host), question], { timeout: toolMs }).catch(() => ({
      stdout: "",
    }));
    const counters = stdout.match(/[rt]x\.(?:pkts|drop)=\d+|(?:\w+_idx|signalled_used): +\d+/g) ?? ["nothing"];
    return `${host} ${counters.join(" ").replaceAll(/: +/g, "=")}`;
  };
  const counters = async (): Promise<string> =>
    (await Promise.all(lab.plan.hosts.map(async ({ node }) => await countersOn(node.name)))).join(", ");
  const before = await counters();
  const answer = (await lab.guestStatus(vm)) === undefined ? "unanswered" : "answered";
  return `${before}; after another request (${answer}): ${await counters()}; console: ${lastOnConsole(lab, vm)}`;
}

/** The last lines on the console of the guest, where the kernel reports a crash. */
function lastOnConsole(lab: Lab, vm: string): string {
  const file = lab.plan.vms.find((known) => known.name === vm)?.console;
  if (file === undefined) return "there is no console";
  return readFileSync(file, "utf8").trimEnd().split(/\r?\n/).slice(-consoleLines).join("; ");
}

const consoleLines = 3;

/** Processor time of the vCPU threads in nanoseconds (proc(5), schedstat); QEMU names them "CPU n/…". */
function guestTimeOf(pid: number): bigint {
  const timeOf = (thread: string): bigint =>
    readFileSync(`${thread}/comm`, "utf8").startsWith("CPU ")
      ? BigInt(readFileSync(`${thread}/schedstat`, "utf8").split(" ")[0] ?? "0")
      : 0n;
  // QEMU ends idle worker threads at any time, which must not hide the time of the others.
  return unlessEnded(() => readdirSync(`/proc/${pid}/task`), [])
    .map((task) => unlessEnded(() => timeOf(`/proc/${pid}/task/${task}`), 0n))
    .reduce((sum, time) => sum + time, 0n);
}

function unlessEnded<T>(read: () => T, otherwise: T): T {
  try {
    return read();
  } catch {
    return otherwise;
  }
}

function uriOf(lab: Lab, host: string): string {
  const found = lab.inventory().hosts.find(({ name }) => name === host);
  if (found === undefined) throw new Error(`the lab has no host ${host}`);
  return found.uri;
}
