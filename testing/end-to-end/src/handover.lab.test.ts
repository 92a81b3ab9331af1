import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { captureDatagrams, unanswered } from "./testing/datagram-capture.fixture.ts";

const name = "handover";
const run = promisify(execFile);
let lab: Lab;
let state = "";

beforeAll(async () => {
  await labUp({ name, topology: "two-hosts" });
  lab = openLab(name);
  state = mkdtempSync(join(tmpdir(), "trunkline-handover-"));
});
afterAll(async () => {
  await labDown({ name });
  rmSync(state, { recursive: true, force: true });
});

async function move(...options: string[]): Promise<MoveReport> {
  const { vms, hosts } = await lab.status();
  const target = hosts.find((host) => host.name !== vms[0]?.host)?.name ?? "";
  const command = new RunningCommand([
    "migrate",
    "vm1",
    "--to",
    target,
    ...(options.includes("--inventory") ? [] : ["--lab", name]),
    "--state",
    state,
    "--json",
    ...options,
  ]);
  const { json, stderr } = await command.ended;
  if ((json as MoveReport | undefined)?.outcome !== "completed")
    throw new Error(`the move did not complete: ${stderr}`);
  return json as MoveReport;
}

/** The copy takes about ten seconds at this rate, which is higher than the dirty rate of the guest. */
const slowRate = ["--rate", "120M"];

/** Ports and flows of frame handovers, according to the tools of Open vSwitch. */
async function leftovers(): Promise<readonly string[]> {
  const found: string[] = [];
  for (const { name: host, virtualSwitch } of lab.inventory().hosts) {
    if (virtualSwitch?.openflow === undefined) throw new Error(`${host} has no OpenFlow connection in the inventory`);
    const ports = await run("ovs-vsctl", [`--db=${virtualSwitch.ovsdb}`, "list-ports", virtualSwitch.bridge]);
    const flows = await run("ovs-ofctl", ["dump-flows", virtualSwitch.openflow]);
    found.push(...ports.stdout.split("\n").filter((port) => port.startsWith("tlho")));
    found.push(...flows.stdout.split("\n").filter((flow) => flow.includes("cookie=0x746c")));
  }
  return found;
}

/** Hosts without a shell, which can hand frames over only by flows. */
function withoutShells(): readonly string[] {
  const inventory = lab.inventory();
  const file = join(state, "without-shells.yaml");
  writeFileSync(
    file,
    JSON.stringify({ ...inventory, hosts: inventory.hosts.map(({ shell: _shell, ...host }) => host) }),
  );
  return ["--inventory", file, "--tls", "off"];
}

/** Starts a slow migration, and waits until its frame handover is set up. */
async function slowMove(target: string): Promise<RunningCommand> {
  const place = [...withoutShells(), "--state", state];
  // The automatic mode may refuse a rate that is so far below the guest's writes.
  const endless = ["--rate", "20M", "--mode", "precopy"];
  const command = new RunningCommand(["migrate", "vm1", "--to", target, ...place, "--json", ...endless]);
  await expect.poll(async () => (await leftovers()).length, { timeout: 60_000 }).toBeGreaterThanOrEqual(2);
  return command;
}

describe("the frame handover", () => {
  // Open vSwitch keeps its cached flows for a moment after it has learned an address, so some datagrams reach no tap.
  it.for(["plain", "relay"])("loses no datagram between the taps, with the transport %s", async (transport) => {
    const namespaces = lab.plan.hosts.map(({ node }) => node.namespace);
    const onHosts = await Promise.all(namespaces.map(captureDatagrams));
    const atClient = await captureDatagrams(`tl-${name}-client`);
    const { measured } = await move("--transport", transport);
    const atTaps = onHosts.map((captured) => captured().filter(({ device }) => device.startsWith("vnet")));
    const [one = [], other = []] = atTaps.map((datagrams) => datagrams.map(({ number }) => number));
    expect(one.filter((number) => other.includes(number))).not.toEqual([]);
    expect(unanswered(atTaps.flat())).toEqual([]);
    expect(measured?.packetsLost).toBe(unanswered(atClient()).length);
    expect(measured?.framesHandedOver).toBeGreaterThan(0);
    for (const { name: host } of lab.inventory().hosts)
      await expect.poll(async () => await lab.programPids(host, "vm1"), { timeout: 60_000 }).toEqual([]);
  });

  it("says in a dry run what hosts lack", async () => {
    const { vms, hosts } = await lab.status();
    const target = hosts.find((host) => host.name !== vms[0]?.host)?.name ?? "";
    const lacksWith = async (...place: readonly string[]): Promise<readonly string[]> => {
      const words = ["migrate", "vm1", "--to", target, "--dry-run", "--json", "--state", state, ...place];
      const { checks } = (await new RunningCommand(words).ended).json as MoveReport;
      return checks.flatMap(({ rule, message }) => (rule === "switch-over" ? message : []));
    };
    expect(await lacksWith("--lab", name)).toEqual([]);
    expect(await lacksWith(...withoutShells())).toEqual([expect.stringMatching(/^nothing limits .* has no shell$/)]);
  });

  it("uses flows between hosts without a shell, and removes them afterwards", async () => {
    const report = await move(...withoutShells());
    expect(report.evidence.find((check) => check.rule === "frames-handed-over")).toMatchObject({ severity: "pass" });
    expect(report.measured?.framesHandedOver).toBeGreaterThan(0);
    expect(report.measured?.tcpBytesLost).toBe(0);
    expect(report.evidence.filter((check) => check.rule === "switch-learned").map((check) => check.severity)).toEqual([
      "pass",
      "pass",
    ]);
    expect(await leftovers()).toEqual([]);
  });

  it("is not set up with --no-handover", async () => {
    const report = await move("--no-handover");
    expect(report.evidence.some((check) => check.rule === "frames-handed-over")).toBe(false);
    expect(report.measured?.framesHandedOver).toBeUndefined();
    expect(await leftovers()).toEqual([]);
  });

  it("is removed if the migration fails", async () => {
    const { vms, hosts } = await lab.status();
    const source = vms[0]?.host ?? "";
    const target = hosts.find((host) => host.name !== source)?.name ?? "";
    const command = await slowMove(target);
    for (const pid of await lab.qemuPids(target, "vm1")) process.kill(pid, "SIGKILL");
    const { json } = await command.ended;
    expect(json).toMatchObject({ outcome: "failed", runsOn: source });
    expect(await leftovers()).toEqual([]);
    expect((await lab.guestStatus("vm1"))?.memoryErrors).toBe(0);
  });

  it("is removed by the next command if its own command was killed", async () => {
    const { vms, hosts } = await lab.status();
    const target = hosts.find((host) => host.name !== vms[0]?.host)?.name ?? "";
    const command = await slowMove(target);
    await command.killed();
    await move();
    expect(await leftovers()).toEqual([]);
  });
});

describe("a queue for memory on the uplink", () => {
  const uplink = async (host: string): Promise<{ readonly qos: string; readonly classes: string }> => {
    const ovsdb = lab.inventory().hosts.find((one) => one.name === host)?.virtualSwitch?.ovsdb ?? "";
    const namespace = lab.plan.hosts.find(({ node }) => node.name === host)?.node.namespace ?? "";
    const [qos, classes] = await Promise.all([
      run("ovs-vsctl", [`--db=${ovsdb}`, "get", "port", "up0", "qos"]),
      run("ip", ["netns", "exec", namespace, "tc", "-s", "class", "show", "dev", "up0"]),
    ]);
    return { qos: qos.stdout.trim(), classes: classes.stdout };
  };
  /** Bytes of the traffic class that Open vSwitch creates for queue 1. */
  const memoryBytes = (classes: string): number =>
    Number(/class htb 1:2 [^]*?Sent (\d+) bytes/.exec(classes)?.[1] ?? 0);

  it("exists during a migration, carries its memory, and is removed afterwards", async () => {
    const { vms, hosts } = await lab.status();
    const source = vms[0]?.host ?? "";
    const target = hosts.find((host) => host.name !== source)?.name ?? "";
    const labInventory = lab.inventory();
    const inventory = join(state, "with-queues.yaml");
    const queued = {
      ...labInventory,
      hosts: labInventory.hosts.map((host) => ({ ...host, migration: { ...host.migration, queue: true } })),
      links: labInventory.links.map((link) => ({ ...link, capacityBps: 400e6 })),
    };
    writeFileSync(inventory, JSON.stringify(queued));
    expect((await uplink(source)).qos).toBe("[]");
    const place = ["--inventory", inventory, "--state", join(state, "queued"), "--json", ...slowRate];
    const command = new RunningCommand(["migrate", "vm1", "--to", target, ...place]);
    await expect
      .poll(async () => memoryBytes((await uplink(source)).classes), { timeout: 120_000 })
      .toBeGreaterThan(10 * 1024 * 1024);
    const { json, stderr } = await command.ended;
    expect(stderr).not.toContain("queue");
    expect(json).toMatchObject({ outcome: "completed" });
    const after = await uplink(source);
    expect([after.qos, memoryBytes(after.classes)]).toEqual(["[]", 0]);
  });
});

describe("a migration over several connections", () => {
  it("uses all of them, and the VM arrives without errors", async () => {
    const { vms, hosts } = await lab.status();
    const target = hosts.find((host) => host.name !== vms[0]?.host)?.name ?? "";
    const address = lab.inventory().hosts.find((host) => host.name === target)?.migration?.address ?? "";
    const namespace = lab.plan.hosts.find(({ node }) => node.name === target)?.node.namespace ?? "";
    const connections = async (): Promise<number> => {
      const { stdout } = await run("ip", ["netns", "exec", namespace, "ss", "-Htn", "state", "established"]);
      // QEMU listens on an IPv6 socket, so ss prints an IPv4 address as `[::ffff:10.0.0.1]`.
      return stdout.split("\n").filter((line) => line.replaceAll("]", "").includes(`${address}:49`)).length;
    };
    const place = ["--lab", name, "--state", state, "--json", ...slowRate];
    const command = new RunningCommand(["migrate", "vm1", "--to", target, "--connections", "3", ...place]);
    // libvirt uses ports from 49152 on (qemu.conf, migration_port_min). The fourth connection carries other data than memory.
    await expect.poll(connections, { timeout: 120_000 }).toBe(4);
    expect((await command.ended).json).toMatchObject({ outcome: "completed", runsOn: target });
    expect(await lab.guestStatus("vm1", { verify: true })).toMatchObject({ memoryErrors: 0, diskVerifyErrors: 0 });
  });
});

describe("a migration with compression", () => {
  it("sends the changed parts of pages, and the VM arrives without errors", async () => {
    const { vms, hosts } = await lab.status();
    const target = hosts.find((host) => host.name !== vms[0]?.host)?.name ?? "";
    const place = ["--lab", name, "--state", state, "--json", ...slowRate];
    const command = new RunningCommand(["migrate", "vm1", "--to", target, "--compress", ...place]);
    expect((await command.ended).json).toMatchObject({ outcome: "completed", runsOn: target });
    const uri = lab.inventory().hosts.find((host) => host.name === target)?.uri ?? "";
    const { stdout } = await run("virsh", ["-c", uri, "domjobinfo", "--completed", "vm1"]);
    // virsh prints this only for migrations with a page cache.
    expect(stdout).toContain("Compression cache");
    expect(await lab.guestStatus("vm1", { verify: true })).toMatchObject({ memoryErrors: 0, diskVerifyErrors: 0 });
  });
});
