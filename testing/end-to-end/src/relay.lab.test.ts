/** The relay between libvirt hosts: what the network and local users see, and what its failures do to the VM. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { realWorld } from "@trunkline/adapters";
import { labDown } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { hostName } from "@trunkline/model";
import type { MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { RunningCommand } from "./testing/command.fixture.ts";
import { FilledVm, secretText } from "./testing/filled-vm.fixture.ts";
import { runOn, tryOn } from "./testing/machines.fixture.ts";
import { labBuildMs, linuxHosts, releaseLab } from "./testing/release-lab.fixture.ts";

const name = "relay";
const [source, target] = [hostName("kvm1"), hostName("kvm2")];
const MiB = 2 ** 20;
const never = new AbortController().signal;
const patiently = { timeout: 120_000, interval: 50 };
/** Too long for the name of a Unix socket, so that QEMU uses loopback, as with a login without root. */
const longName = "a-vm-whose-name-is-too-long-for-the-path-of-a-unix-socket";
let lab: Lab;
let folder = "";

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-relay-"));
  const topology = join(folder, "without-vms.yaml");
  writeFileSync(topology, JSON.stringify({ ...(parse(readFileSync(linuxHosts, "utf8")) as object), vms: [] }));
  lab = await releaseLab({ name, topology, folder });
  for (const host of [source, target])
    await runOn(lab, host, "virsh", "pool-create-as", "local", "dir", "--target", "/var/lib/libvirt/images", "--build");
  const key = await runOn(lab, source, "sh", "-c", "ssh-keygen -q -t ed25519 -N '' -f /root/peer; cat /root/peer.pub");
  await runOn(lab, target, "sh", "-c", 'echo "$0" >>/root/.ssh/authorized_keys', key);
  const inventory = lab.inventory();
  const peerUri = "qemu+ssh://root@192.168.10.12/system?keyfile=/root/peer&no_verify=1";
  const hosts = inventory.hosts.map((host) => (host.name === target ? { ...host, peerUri } : host));
  writeFileSync(join(folder, "inventory.json"), JSON.stringify({ ...inventory, hosts }));
}, labBuildMs);

afterAll(async () => {
  await labDown({ name });
  rmSync(folder, { recursive: true, force: true });
});

async function started(vmName: string, hasDisk = false): Promise<FilledVm> {
  const vm = new FilledVm(lab, vmName, 32);
  onTestFinished(async () => await vm.remove([source, target]));
  return await vm.start(source, hasDisk);
}

/** The guests write no memory, so emulation can lose none of their writes. */
function migrating(vm: FilledVm, ...options: readonly string[]): RunningCommand {
  const place = [
    "--inventory",
    join(folder, "inventory.json"),
    "--state",
    mkdtempSync(join(folder, "state-")),
    "--json",
  ];
  return new RunningCommand(["migrate", vm.name, "--to", target, "--accept", "tcg-dirty-bitmap", ...place, ...options]);
}

async function reportOf(command: RunningCommand): Promise<MoveReport> {
  const { json, stderr } = await command.ended;
  if (!("outcome" in Object(json))) throw new Error(`the command printed no report: ${JSON.stringify(json)} ${stderr}`);
  return json as MoveReport;
}

const sentBytes = async (): Promise<number> =>
  Number(await runOn(lab, source, "cat", "/sys/class/net/eno2/statistics/tx_bytes"));

async function untilSent(before: number, bytes: number): Promise<void> {
  await expect.poll(sentBytes, patiently).toBeGreaterThan(before + bytes);
}

const relayPids = async (vm: FilledVm): Promise<readonly number[]> =>
  (await Promise.all([source, target].map(async (host) => await lab.programPids(host, vm.name, "relay")))).flat();

/** Returns the frames that the switch sends to the target's migration port during the work. */
async function captured<T>(work: () => Promise<T>): Promise<readonly [T, Buffer]> {
  const listen = ["timeout", "300", "tcpdump", "-qU", "-B", "65536", "-i", `${target}-mig`, "-w", "-"];
  const child = spawn("ip", ["netns", "exec", `tl-${name}-sw`, ...listen]);
  const frames = buffer(child.stdout);
  await once(child.stderr, "data");
  const result = await work().finally(() => child.kill("SIGINT"));
  return [result, await frames];
}

it.for<[string, string, readonly string[]]>([
  ["memory", "web", []],
  ["memory without compression", "web", ["--transport", "plain"]],
  ["copied disks", "web", ["--copy-storage", "full"]],
  ["post-copy", "web", ["--mode", "postcopy", "--rate", "200M"]],
  ["peers", "web", ["--p2p"]],
  ["peers with copied disks", "web", ["--p2p", "--copy-storage", "full"]],
  ["parallel connections", "web", ["--connections", "4"]],
  ["copied disks beside parallel connections", "web", ["--copy-storage", "full", "--connections", "8"]],
  ["copied disks on loopback", longName, ["--copy-storage", "full", "--connections", "2"]],
  ["peers on loopback", longName, ["--p2p", "--copy-storage", "full"]],
  ["a name with special characters", "w #1 ä%", []],
])("the switch sees no text from the guest: %s", async ([, vmName, options]) => {
  const hasDisk = options.includes("--copy-storage");
  const vm = await started(vmName, hasDisk);
  const sum = async (host: string) => hasDisk && (await runOn(lab, host, "md5sum", vm.image));
  const before = await sum(source);
  const [{ outcome, failure, measured, checks }, frames] = await captured(
    async () => await reportOf(migrating(vm, ...options)),
  );
  expect(checks.filter(({ severity }) => severity === "block")).toEqual([]);
  expect([outcome, failure, measured?.encryption]).toEqual(["completed", null, "relay"]);
  expect([frames.length > 16 * MiB, frames.includes(secretText)]).toEqual([true, false]);
  expect([await vm.isIntactOn(target), await sum(target)]).toEqual([true, before]);
  await expect.poll(async () => await relayPids(vm), patiently).toEqual([]);
  for (const host of [source, target]) expect((await tryOn(lab, host, "ls", "/run/libvirt/relay")).stdout).toBe("");
});

it.for([[[]], [["--transport", "plain"]]])(
  "the switch sees that text with --tls off and %j",
  async ([options = []]) => {
    const vm = await started("web");
    const [report, frames] = await captured(async () => await reportOf(migrating(vm, "--tls", "off", ...options)));
    expect([report.outcome, report.measured?.encryption, frames.includes(secretText)]).toEqual([
      "completed",
      "none",
      true,
    ]);
  },
);

it("other users of the hosts can reach neither memory nor disks", async () => {
  const [vm, before] = [await started("web", true), await sentBytes()];
  const command = migrating(vm, "--copy-storage", "full", "--rate", "20M");
  await untilSent(before, MiB);
  const connect = "import socket, sys; print(socket.socket(socket.AF_UNIX).connect_ex(sys.argv[1]))";
  const nobody = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "python3", "-c", connect];
  const errors: string[] = [];
  for (const host of [source, target]) {
    const paths = await runOn(lab, host, "find", "/run/libvirt/relay", "-type", "s");
    for (const path of paths.split("\n")) errors.push(await runOn(lab, host, ...nobody, path));
    expect(await runOn(lab, host, "ss", "-Htlnp")).not.toContain("qemu");
  }
  const accessDenied = "13";
  expect([errors, (await reportOf(command)).outcome]).toEqual([Array(4).fill(accessDenied), "completed"]);
});

it.for<[string, string, RegExp]>([
  ["changed", "@ih,800,32 set 0x55555555", /the relay on kvm\d failed: (?!.*timed out)/],
  ["cut", "reject with tcp reset", /the relay on kvm\d failed/],
])("a stream that is %s ends the migration, and the VM stays", async ([, action, cause]) => {
  const [vm, before] = [await started("web"), await sentBytes()];
  const command = migrating(vm, "--rate", "30M");
  await untilSent(before, 4 * MiB);
  const chain = `chain in { type filter hook input priority 0; tcp dport 49152-49215 meta length > 1000 ${action}; }`;
  await runOn(lab, target, "nft", `table inet fault { ${chain}; }`);
  onTestFinished(async () => void (await runOn(lab, target, "nft", "delete table inet fault")));
  const { outcome, runsOn, failure } = await reportOf(command);
  expect([outcome, runsOn, failure?.message]).toEqual(["failed", source, expect.stringMatching(cause)]);
  expect([await vm.stateOn(source), await vm.stateOn(target)]).toEqual(["running", ""]);
});

it("a migration between peers completes after its command is killed", async () => {
  const [vm, before] = [await started("web"), await sentBytes()];
  const command = migrating(vm, "--p2p", "--rate", "40M");
  await untilSent(before, 4 * MiB);
  command.signal("SIGKILL");
  await expect.poll(async () => await vm.stateOn(target), patiently).toBe("running");
  expect(await vm.isIntactOn(target)).toBe(true);
  await expect.poll(async () => await relayPids(vm), patiently).toEqual([]);
});

it("a post-copy continues through a new relay after the old one is killed", async () => {
  const vm = await started("web");
  const command = migrating(vm, "--allow-postcopy", "--mode", "precopy", "--deadline", "15", "--rate", "8M");
  const reason = async () => (await tryOn(lab, target, "virsh", "domstate", "--reason", vm.name)).stdout;
  let early: string | undefined;
  void command.ended.then(({ stdout }) => (early = stdout));
  await expect.poll(async () => early ?? (await reason()), patiently).toContain("running (post-copy)");
  for (const pid of await relayPids(vm)) process.kill(pid, "SIGKILL");
  const { outcome, measured } = await reportOf(command);
  expect([outcome, measured?.encryption, await vm.isIntactOn(target)]).toEqual(["completed", "relay", true]);
});

const connections = 3;
const kill = (pid: number | undefined): void => void process.kill(pid ?? Number.NaN, "SIGKILL");
const parentOf = (pid = 0): number => Number(readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ")[1]);

/** The process that listens has the lowest level of the process tree. */
async function processesOn(host: string, vm: FilledVm) {
  const all = await lab.programPids(host, vm.name, "relay");
  const listener = all.find((pid) => !all.includes(parentOf(pid)));
  return { listener, carriers: all.filter((pid) => pid !== listener) };
}

type Fault = (vm: FilledVm, round: number) => Promise<unknown>;

const faults: readonly (readonly [string, Fault])[] = [
  ["the target's QEMU is killed", async (vm) => kill((await lab.qemuPids(target, vm.name))[0])],
  ["the link is cut", async () => await lab.linkDown("sw", `${target}-mig`)],
  ...[source, target].flatMap((host): readonly (readonly [string, Fault])[] => [
    [`the relay's listener on ${host} is killed`, async (vm) => kill((await processesOn(host, vm)).listener)],
    [`the relay's launcher on ${host} is killed`, async (vm) => kill(parentOf((await processesOn(host, vm)).listener))],
    [
      `the process of one connection on ${host} is killed`,
      async (vm, round) => kill((await processesOn(host, vm)).carriers[round % (connections + 1)]),
    ],
  ]),
];
const rounds = Number(process.env["TRUNKLINE_ROUNDS"] ?? 25);

// QEMU before 11.0 can crash only if its migration has the status "failed" before the end of its clean-up.
it.for(faults)(
  `${rounds} parallel migrations are cancelled before QEMU notices that %s`,
  { timeout: 1_800_000 },
  async ([title, inject]) => {
    const [vm, world] = [await started("web"), realWorld(lab.inventory())];
    onTestFinished(async () => void (await Promise.all([world.close(), lab.linkUp("sw", `${target}-mig`)])));
    const [pid] = await lab.qemuPids(source, vm.name);
    const options = { vm: vm.id, vmName: vm.name, isPersistent: true, targetAddress: "10.0.20.12", connections };
    const relayed = { ...options, relay: { encrypts: true }, transport: "relay", maxRateBps: 40e6 } as const;
    for (let round = 0; round < rounds; round += 1) {
      const [transfer, before] = [await world.openTransfer(source, target, relayed, never), await sentBytes()];
      await transfer.begin(never);
      await transfer.prepare(never);
      const performed = transfer.perform(never).then(
        () => "performed",
        () => "ended",
      );
      await untilSent(before, (1 + (round % 3)) * MiB);
      await expect.poll(async () => (await processesOn(target, vm)).carriers.length, patiently).toBe(connections + 1);
      await inject(vm, round);
      // A silent link is no failure for the relay. The controller gives the target up when the copy stalls.
      if (title.includes("link"))
        await pause(300).then(() =>
          Promise.allSettled([world.hypervisor(source).abort(vm.id, never), transfer.dropTarget()]),
        );
      const result = await performed;
      await transfer.unwind(never);
      await Promise.all([transfer.close(), lab.linkUp("sw", `${target}-mig`)]);
      const status = async () => /"status":"(\w+)"/.exec(await vm.monitor(source, '{"execute":"query-migrate"}'))?.[1];
      await expect.poll(status, patiently).toMatch(/^(cancelled|failed|completed)$/);
      expect([round, result, await status(), await vm.stateOn(source)]).toEqual([
        round,
        "ended",
        "cancelled",
        "running",
      ]);
      await expect.poll(async () => await vm.stateOn(target), patiently).toBe("");
    }
    expect([await lab.qemuPids(source, vm.name), await vm.isIntactOn(source)]).toEqual([[pid], true]);
    await expect.poll(async () => await relayPids(vm), patiently).toEqual([]);
  },
);
