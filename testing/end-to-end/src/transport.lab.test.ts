/** Compression, parallel connections and the advice about free memory, on hosts with Debian 13 and one older host. */
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { MovePreview } from "@trunkline/model";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { RunningCommand } from "./testing/command.fixture.ts";
import { labBuildMs, linuxHosts } from "./testing/release-lab.fixture.ts";

const name = "transport";
const MiB = 1024 * 1024;
const rate = ["--rate", "100M"];
const relay = ["--transport", "relay"];
const zstd = ["--transport", "zstd"];
let lab: Lab;
let folder = "";

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-transport-"));
  const usual = parse(readFileSync(linuxHosts, "utf8")) as Record<"hosts" | "vms", readonly object[]>;
  const hosts = usual.hosts.map((host, at) => ({ ...host, release: at < 2 ? "trixie" : "bookworm" }));
  const light = { patrol: { bufferMiB: 16, rateMiBps: 1 }, autostart: false };
  const vms = [
    { ...usual.vms[0], ...light, memoryMiB: 768, shell: true },
    { ...usual.vms[1], ...light, host: "kvm3" },
  ];
  const topology = join(folder, "topology.yaml");
  writeFileSync(topology, JSON.stringify({ ...usual, hosts, vms }));
  await labUp({ name, topology });
  lab = openLab(name);
  await inGuest("for copy in $(seq 100); do cat /bin/busybox; done >/data/programs");
}, labBuildMs);

afterAll(async () => {
  await labDown({ name });
  rmSync(folder, { recursive: true, force: true });
});

async function run(command: readonly string[]): Promise<string> {
  const [program = "", ...words] = command;
  return (await promisify(execFile)(program, words)).stdout;
}

const inGuest = async (script: string): Promise<string> =>
  await run([...lab.clientCommand(), "sh", "-c", 'printf "%s\\nexit\\n" "$0" | busybox nc 192.168.30.61 7001', script]);

async function places(): Promise<{ readonly source: string; readonly target: string }> {
  const source = (await lab.status()).vms.find((vm) => vm.name === "app1" && vm.state === "running")?.host ?? "";
  return { source, target: source === "kvm1" ? "kvm2" : "kvm1" };
}

async function migrate(vm: string, target: string, ...options: readonly string[]): Promise<MovePreview> {
  const place = ["--lab", name, "--state", join(folder, "state"), "--json"];
  const { json, stderr } = await new RunningCommand(["migrate", vm, "--to", target, ...place, ...options]).ended;
  if (json === undefined) throw new Error(`the command printed no report: ${stderr}`);
  return json as MovePreview;
}

const content = async (): Promise<unknown> => ({
  sum: await inGuest("md5sum /data/programs"),
  memoryErrors: (await lab.guestStatus("app1", { verify: true }))?.memoryErrors,
});

const sentBy = async (host: string): Promise<number> =>
  Number(await run([...lab.machineCommand(host), "cat", "/sys/class/net/eno2/statistics/tx_bytes"]));

it.each(["zstd", "relay"])(
  "%s compresses without damage, and reports and limits what the link carries",
  async (kind) => {
    const { source, target } = await places();
    const [before, sentBefore] = [await content(), await sentBy(source)];
    const { outcome, measured } = await migrate("app1", target, "--transport", kind, ...rate);
    const wireBytes = (await sentBy(source)) - sentBefore;
    expect([outcome, await content()]).toEqual(["completed", before]);
    expect((measured?.bytesSent ?? 0) / wireBytes).toBeCloseTo(1, 1);
    const { firstRoundBytes = 0, compressedBytes = Infinity, firstRoundMs = 0 } = measured?.copy ?? {};
    expect(firstRoundBytes / compressedBytes).toBeGreaterThan(kind === "zstd" ? 1.5 : 1.2);
    expect((compressedBytes * 8 * 1000) / firstRoundMs).toBeLessThan(110e6);
    const { predicted } = await migrate("app1", source, "--dry-run", ...zstd);
    expect(predicted?.basis).toMatch(/compressed to \d+ % \(as in its last migration\)/);
  },
);

it("a first migration finds a slow link behind fast cards, and compresses for it", async () => {
  const { source, target } = await places();
  await lab.limitLink(source, "eno2", 100e6);
  onTestFinished(async () => await lab.limitLink(source, "eno2", undefined));
  const before = await content();
  const { outcome, predicted, measured } = await migrate("app1", target, "--state", join(folder, "fresh"));
  expect([outcome, await content()]).toEqual(["completed", before]);
  const { firstRoundBytes = 0, compressedBytes = Infinity } = measured?.copy ?? {};
  expect([predicted?.transport?.kind, firstRoundBytes / compressedBytes > 1.2]).toEqual(["relay", true]);
});

it("lets QEMU compress inside its own TLS", async () => {
  const before = await content();
  const { outcome, evidence, measured } = await migrate(
    "app1",
    (await places()).target,
    ...zstd,
    "--tls",
    "certificates",
  );
  expect([outcome, await content()]).toEqual(["completed", before]);
  expect(evidence).toContainEqual(expect.objectContaining({ rule: "stream-encrypted", severity: "pass" }));
  expect(measured?.copy?.compressedBytes).toBeLessThan((measured?.copy?.firstRoundBytes ?? 0) / 1.5);
});

// On machines that forbid locking memory, zero-copy falls back to parallel connections.
it.each(["plain", "parallel", "zero-copy"])("migrates with %s after a compressed copy was cancelled", async (kind) => {
  const { source, target } = await places();
  const before = await content();
  const cancelled = await migrate("app1", target, ...zstd, ...rate, "--deadline", "3");
  expect([cancelled.failure?.code, cancelled.runsOn]).toEqual(["move.deadline", source]);
  const { outcome, failure, predicted, measured } = await migrate(
    "app1",
    target,
    "--transport",
    kind,
    "--tls",
    kind === "zero-copy" ? "off" : "required",
  );
  expect([outcome, failure, predicted?.transport?.kind, await content()]).toEqual(["completed", null, kind, before]);
  expect(measured?.bytesSent).toBeGreaterThan(190 * MiB);
});

it("compresses for a host with libvirt 9.0 only by a relay", async () => {
  const refused = await migrate("app2", "kvm1", ...zstd);
  expect(refused.checks).toContainEqual(expect.objectContaining({ rule: "transport", severity: "block" }));
  const { outcome, predicted } = await migrate("app2", "kvm1", ...relay);
  expect(outcome).toBe("completed");
  expect(predicted?.transport).toMatchObject({ kind: "relay" });
});

it("lets QEMU 10.0 compress only on request, and warns if no relay protects it", async () => {
  const { target } = await places();
  const chosen = await migrate("app1", target, "--dry-run", ...rate);
  expect(chosen.predicted?.transport?.kind).toBe("relay");
  const warns = async (...options: readonly string[]): Promise<boolean> =>
    (await migrate("app1", target, "--dry-run", ...zstd, ...options)).checks.some(
      ({ rule }) => rule === "parallel-failure",
    );
  expect([await warns(), await warns("--tls", "off")]).toEqual([false, true]);
});

const on = async (host: string, script: string): Promise<string> =>
  await run([...lab.machineCommand(host), "sh", "-ec", script]);

it("refuses a relay with QEMU's TLS, and leaves neither a process nor a rate limit after a cancellation", async () => {
  const { source, target } = await places();
  expect((await migrate("app1", target, ...relay, "--tls", "certificates")).outcome).toBe("refused");
  const limit = await on(source, "virsh migrate-getspeed app1");
  const { failure, runsOn } = await migrate("app1", target, ...relay, ...rate, "--deadline", "3");
  expect([failure?.code, runsOn, await on(source, "virsh migrate-getspeed app1")]).toEqual([
    "move.deadline",
    source,
    limit,
  ]);
  for (const host of [source, target]) expect(await lab.programPids(host, "app1", "relay")).toEqual([]);
});

it("migrates from a host without Python only in a way that the user has allowed", async () => {
  const { source, target } = await places();
  await on(target, "mv /usr/bin/python3 /usr/bin/hidden; ln -s false /usr/bin/python3");
  onTestFinished(async () => void (await on(target, "mv /usr/bin/hidden /usr/bin/python3")));
  const refused = await migrate("app1", target);
  const { message, fix } = refused.checks.find(({ rule }) => rule === "stream-encrypted") ?? {};
  expect([refused.outcome, `${message} ${fix}`]).toEqual([
    "refused",
    expect.stringMatching(`${target} cannot run the relay.*--tls off`),
  ]);
  const byQemu = await migrate("app1", target, "--tls", "required");
  const clear = await migrate("app1", source, "--tls", "off");
  expect([byQemu.measured?.encryption, clear.measured?.encryption]).toEqual(["qemu", "none"]);
});

it("a relay copies a disk while the guest writes to it", async () => {
  const { source, target } = await places();
  const image = "/var/lib/libvirt/local/data.raw";
  for (const host of [source, target])
    await on(host, `virsh pool-create-as local dir --target $(dirname ${image}) --build`);
  await on(source, `seq 99999999 | head -c 64M >${image}; virsh attach-disk app1 ${image} vdb --persistent`);
  await expect.poll(async () => await inGuest("ls /dev"), { timeout: 120_000 }).toContain("vdb");
  const write = "head -c 4096 /dev/urandom | tee -a /data/written | dd of=/dev/vdb bs=4096 seek=$n conv=fsync";
  const writing = inGuest(
    `n=0; while [ ! -e /data/stop ]; do ${write} 2>/dev/null; n=$((n+1)); sleep 0.2; done; echo $n`,
  );
  const sentBefore = await sentBy(source);
  const { outcome, evidence, measured } = await migrate("app1", target, ...relay, "--copy-storage", "full");
  await inGuest("touch /data/stop");
  const bytes = Number(await writing) * 4096;
  expect([outcome, bytes > 0, evidence.filter(({ rule }) => rule === "transport")]).toEqual(["completed", true, []]);
  expect((measured?.bytesSent ?? 0) / ((await sentBy(source)) - sentBefore)).toBeCloseTo(0.97, 1);
  expect(await on(target, `head -c ${bytes} ${image} | md5sum`)).toBe(await inGuest("md5sum </data/written"));
  const rest = `tail -c +${bytes + 1} ${image} | md5sum`;
  expect(await on(target, rest)).toBe(await on(source, rest));
  await on(target, "virsh detach-disk app1 vdb --persistent");
});

it("says what free page reporting would save, with a command that enables it", async () => {
  const { source, target } = await places();
  expect((await migrate("app1", target, "--dry-run")).freeMemory).toBeUndefined();
  await inGuest("cp /data/programs /data/copy; cp /data/programs /data/third; rm /data/*");
  const { freeMemory } = await migrate("app1", target, "--dry-run");
  expect(freeMemory?.bytes).toBeGreaterThan(500 * MiB);
  const uri = lab.inventory().hosts.find((host) => host.name === source)?.uri ?? "";
  await run((freeMemory?.fix ?? "").split(" ").map((word) => (word === "qemu:///system" ? uri : word)));
  const stored = await run(["virsh", "-c", uri, "dumpxml", "--inactive", "app1"]);
  expect(stored).toContain("freePageReporting='on'");
  expect(await run(["virsh", "-c", uri, "dumpxml", "app1"])).not.toContain("<stats period");
});
