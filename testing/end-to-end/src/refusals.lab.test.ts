/**
 * Creates each reason for refusing a migration in a lab, and then fixes it. The command must report the fault with its
 * place, and must not change anything. If the reported fix is a command, the test runs this command. Then the VM is
 * migrated. Each case starts on the current host of the VM.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { MoveReport } from "@trunkline/model";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import type { Ended } from "./testing/command.fixture.ts";
import { readHistories } from "./testing/move-history.fixture.ts";
import {
  applyFix,
  differences,
  hostsOf,
  labState,
  stableLabState,
  placesOf,
  smallGuestXml,
  virsh,
} from "./testing/second-opinion.fixture.ts";
import type { SmallGuest } from "./testing/second-opinion.fixture.ts";

const isRoot = process.getuid?.() === 0;
const name = `refuse${process.pid}`;
const run = promisify(execFile);
const folder = mkdtempSync(join(tmpdir(), "tl-refusals-"));
const state = join(folder, "state");
/** Polling for the start of a job or the end of a copy. */
const polling = { attempts: 100, pauseMs: 200 } as const;
const tiny: SmallGuest = { name: "tiny", mac: "52:54:00:77:99:01" };

let lab: Lab;

interface Places {
  readonly source: string;
  readonly target: string;
}

interface Refusal {
  readonly what: string;
  /** vm1, or a small guest that is started for this case. */
  readonly guest?: SmallGuest;
  readonly breakIt: (places: Places) => Promise<void>;
  readonly rule: string;
  /** Another check that blocks for the same reason. Packets and the settings of switches both show a missing VLAN. */
  readonly also?: string;
  readonly subject: (places: Places) => string;
  readonly says: (places: Places) => string;
  /** Fixes the fault if the report contains no command for it. If absent, the reported command is run. */
  readonly applyManually?: (places: Places) => Promise<void>;
}

const refusals: readonly Refusal[] = [
  {
    what: "the tenant VLAN is missing on a trunk port of the middle switch",
    breakIt: async ({ target }) => await vsctl("sw1", "remove", "port", `p-${target}`, "trunks", "10"),
    rule: "vlan-trunked",
    also: "vlan-heard",
    subject: ({ target }) => `sw1/p-${target}`,
    says: ({ target }) => `port p-${target} of switch sw1 does not carry VLAN 10`,
  },
  {
    what: "the target cannot open the disk: the storage VLAN does not reach it",
    breakIt: async ({ target }) => await vsctl("sw1", "remove", "port", `p-${target}`, "trunks", "30"),
    rule: "disk-reachable",
    subject: () => "vm1/vda",
    says: ({ target }) => `${target} cannot open iscsi://`,
    applyManually: async ({ target }) => await vsctl("sw1", "add", "port", `p-${target}`, "trunks", "30"),
  },
  {
    what: "the migration VLAN is missing on a trunk port",
    guest: tiny,
    breakIt: async ({ target }) => await vsctl("sw1", "remove", "port", `p-${target}`, "trunks", "20"),
    rule: "migration-network",
    subject: ({ target }) => `sw1/p-${target}`,
    says: ({ target }) => `port p-${target} of switch sw1 does not carry the migration VLAN 20`,
  },
  {
    what: "the bridge is missing on the target",
    guest: { ...tiny, bridge: "br7" },
    breakIt: async ({ target }) => await vsctl(target, "--if-exists", "del-br", "br7"),
    rule: "bridge-present",
    subject: ({ target }) => `${target}/br7`,
    says: ({ target }) => `${target} has no bridge br7`,
  },
  {
    what: "the target is full",
    guest: tiny,
    breakIt: async ({ target }) => await start(target, { name: "big", memoryMiB: 2032 }, "--paused"),
    rule: "memory-fits",
    subject: ({ target }) => target,
    says: ({ target }) =>
      `${target} would be 16 MiB short of memory: 2032 MiB assigned + 0 MiB for arriving VMs + 32 MiB for tiny`,
    applyManually: async ({ target }) => {
      await virsh(lab, target, "destroy", "big");
    },
  },
  {
    what: "another VM on the target has the same name",
    guest: tiny,
    breakIt: async ({ target }) => await define(target, { name: "tiny", uuid: "00000000-0000-4000-8000-00000000beef" }),
    rule: "identity-collision",
    subject: () => "tiny",
    says: ({ target }) => `${target} already has another VM named tiny (UUID 00000000-0000-4000-8000-00000000beef)`,
  },
  {
    what: "another VM on the target has the same MAC address",
    guest: tiny,
    breakIt: async ({ target }) => await define(target, { ...tiny, name: "twin" }),
    rule: "identity-collision",
    subject: () => `tiny/${tiny.mac}`,
    says: ({ target }) => `twin on ${target} has the same MAC address ${tiny.mac}`,
    applyManually: async ({ target }) => {
      await virsh(lab, target, "undefine", "twin");
    },
  },
  {
    what: "the target's libvirt does not answer",
    guest: tiny,
    breakIt: async ({ target }) => await lab.killLibvirtd(target),
    rule: "target-reachable",
    subject: ({ target }) => target,
    says: ({ target }) => `libvirt on ${target} does not answer`,
    applyManually: async ({ target }) => await lab.startLibvirtd(target),
  },
  {
    what: "the memory of a snapshot is in a file that only the source has",
    guest: tiny,
    breakIt: async ({ source }) => {
      const domain = await virsh(lab, source, "dumpxml", "tiny");
      const old = `<domainsnapshot><name>old</name><state>running</state><creationTime>1</creationTime><memory snapshot='external' file='/var/lib/libvirt/old.memory'/>${domain}</domainsnapshot>`;
      await virsh(lab, source, "snapshot-create", "tiny", fileOf("snapshot.xml", old), "--redefine");
    },
    rule: "snapshots",
    subject: () => "tiny",
    says: ({ target }) => `old (${target} does not share /var/lib/libvirt/old.memory)`,
    applyManually: async ({ source }) => {
      await virsh(lab, source, "snapshot-delete", "tiny", "old", "--metadata");
    },
  },
  {
    what: "the CD of the VM is a file that only the source has",
    guest: { ...tiny, cd: "/var/lib/libvirt/only-here.iso" },
    breakIt: async () => undefined,
    rule: "host-local-backing",
    subject: () => "tiny/sda",
    says: ({ target }) => `${target} does not have /var/lib/libvirt/only-here.iso`,
    applyManually: async ({ source }) => {
      await virsh(lab, source, "change-media", "tiny", "sda", "--eject", "--live");
    },
  },
  {
    what: "the target does not support the CPU of the VM",
    guest: {
      ...tiny,
      cpu: `<cpu mode="custom" match="exact"><model>qemu64</model><feature policy="require" name="avx2"/></cpu>`,
    },
    breakIt: async ({ target }) => await hideAvx2(target),
    rule: "cpu-compatible",
    subject: () => "tiny/cpu",
    says: () => "it lacks avx2",
    applyManually: async ({ target }) => await probeAgain(target),
  },
];

describe.skipIf(!isRoot)("the command", () => {
  beforeAll(async () => {
    await labUp({ name, topology: "two-hosts" });
    lab = openLab(name);
  });

  afterEach(async () => {
    for (const host of hostsOf(lab)) {
      await lab.startLibvirtd(host);
      const extra = async (...flags: readonly string[]): Promise<readonly string[]> =>
        (await namesOn(host, ...flags)).filter((domain) => domain !== "vm1");
      for (const domain of await extra("--persistent", "--all")) await virsh(lab, host, "undefine", domain);
      for (const domain of await extra()) await virsh(lab, host, "destroy", domain);
      await vsctl(host, "--if-exists", "del-br", "br7");
    }
  });

  afterAll(async () => {
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  });

  test.each(refusals)("refuses a migration if $what, and migrates the VM after the fix", async (refusal) => {
    const { guest, breakIt, applyManually } = refusal;
    if (guest !== undefined) await startForCase(guest);
    const vm = guest?.name ?? "vm1";
    const places = await placesOf(lab, vm);
    await breakIt(places);
    const before = await stableLabState(lab, state);

    const refused = await migrate(vm, places.target);
    expect(differences(before, await labState(lab, state))).toEqual([]);
    expect(refused).toMatchObject({ exitCode: 1, json: { outcome: "refused", runsOn: places.source, measured: null } });
    expect(await phaseOf(reportOf(refused))).toBe("refused");
    const blocking = reportOf(refused).checks.filter(isBlocking);
    const rules = new Set(blocking.map((check) => check.rule));
    expect(rules).toContain(refusal.rule);
    expect([...rules].filter((rule) => rule !== refusal.rule && rule !== refusal.also)).toEqual([]);
    const check = blocking.find((candidate) => candidate.subject === refusal.subject(places));
    expect(check?.message).toContain(refusal.says(places));
    expect(check?.fix).toMatch(/\S/);

    if (applyManually === undefined) await applyFix(lab, check?.fix);
    else await applyManually(places);
    const moved = await migrate(vm, places.target);
    // Compared first, so that a failed test lists the blocking checks.
    expect(blocksIn(moved)).toEqual([]);
    expect(moved).toMatchObject({ exitCode: 0, json: { outcome: "completed", runsOn: places.target } });
    expect(await placesOf(lab, vm)).toEqual({ source: places.target, target: places.source });
  });

  test("refuses a migration while another one of the VM runs, and accepts it after the other one was cancelled", async () => {
    const { source, target } = await placesOf(lab, "vm1");
    const peer = lab.inventory().hosts.find((host) => host.name === target)?.peerUri ?? "";
    const [file = "", ...place] = lab.hostCommand(source);
    const slow = ["virsh", "-c", "qemu:///system", "migrate", "--live", "--p2p", "--bandwidth", "1", "vm1", peer];
    const ended = run(file, [...place, ...slow]).then(
      () => "completed",
      () => "cancelled",
    );
    await until(async () => /^Job type:\s+Unbounded/m.test(await virsh(lab, source, "domjobinfo", "vm1")));
    // Wait until the incoming copy has started, so that the state of the lab does not change below.
    await until(async () => /migrating/.test(await virsh(lab, target, "domstate", "--reason", "vm1")));
    const before = await stableLabState(lab, state);

    const refused = await migrate("vm1", target);
    expect(differences(before, await labState(lab, state))).toEqual([]);
    expect(refused).toMatchObject({ exitCode: 1, json: { outcome: "refused", runsOn: source } });
    const check = reportOf(refused).checks.find((candidate) => candidate.rule === "job-in-progress");
    expect(check).toMatchObject({ severity: "block", subject: "vm1" });
    expect(check?.message).toContain("libvirt is already running a job for the VM (migration-out)");

    // The fix must not cancel the job of another client.
    expect(check?.fix).toContain("domjobinfo");
    await virsh(lab, source, "domjobabort", "vm1");
    expect(await ended).toBe("cancelled");
    await until(async () => !(await namesOn(target, "--all")).includes("vm1"));
    expect(await migrate("vm1", target, "--dry-run")).toMatchObject({ exitCode: 0, json: { outcome: "ready" } });
  });

  test("accepts a CPU whose definition names no model, because both hosts have the same CPU", async () => {
    await startForCase({ name: "tiny", cpu: '<cpu mode="maximum"/>' });
    const { target } = await placesOf(lab, "tiny");
    const report = reportOf(await migrate("tiny", target, "--dry-run"));
    expect(report.checks.find((check) => check.rule === "cpu-compatible")?.severity).toBe("pass");
  });

  test("compares the CPU features that the guest really has, not those in its definition", async () => {
    // TCG has no AVX-512. With check='none', libvirt still starts the guest, and its live XML lists the missing features.
    await startForCase({
      name: "tiny",
      cpu: '<cpu mode="custom" match="exact" check="none"><model>Skylake-Server</model></cpu>',
    });
    const { target } = await placesOf(lab, "tiny");
    const report = reportOf(await migrate("tiny", target, "--dry-run"));
    expect(report.checks.find((check) => check.rule === "cpu-compatible")?.severity).toBe("pass");
  });

  test("changes nothing in a dry run, or if the VM is already on the target", async () => {
    const { source, target } = await placesOf(lab, "vm1");
    const before = await stableLabState(lab, state);
    expect(await migrate("vm1", target, "--dry-run")).toMatchObject({ exitCode: 0, json: { outcome: "ready" } });
    expect(await migrate("vm1", source)).toMatchObject({
      exitCode: 0,
      json: { outcome: "completed", runsOn: source, measured: null },
    });
    expect(differences(before, await labState(lab, state))).toEqual([]);
  });

  test.each([
    ["an unknown VM", ["migrate", "nobody", "--to", "h2"], 1, "vm.unknown"],
    ["an unknown host", ["migrate", "vm1", "--to", "h9"], 1, "host.unknown"],
    ["an invalid rate", ["migrate", "vm1", "--to", "h2", "--rate", "fast"], 2, "usage.invalid"],
    ["an unknown migration", ["move", "show", "none"], 1, "move.unknown"],
    ["an unknown subcommand", ["teleport", "vm1"], 2, "usage.invalid"],
  ] as const)("rejects %s with an error code and the next step", async (_, args, exitCode, code) => {
    const ended = await command(...args);
    expect(ended).toMatchObject({
      exitCode,
      json: { error: { code, message: expect.stringMatching(/\S/), hint: expect.stringMatching(/\S/) } },
    });
  });
});

const command = async (...args: readonly string[]): Promise<Ended> =>
  await new RunningCommand([...args, "--json", "--lab", name, "--state", state]).ended;

const migrate = async (vm: string, target: string, ...more: readonly string[]): Promise<Ended> =>
  await command("migrate", vm, "--to", target, ...more);

const isBlocking = ({ severity }: { readonly severity: string }): boolean => severity === "block";
const blocksIn = (ended: Ended): readonly string[] =>
  reportOf(ended)
    .checks.filter(isBlocking)
    .map(({ rule, message }) => `${rule}: ${message}`);

const reportOf = (ended: Ended): MoveReport => ended.json as MoveReport;

/** The phase of the migration in the journal. */
async function phaseOf({ moveId }: MoveReport): Promise<string | undefined> {
  return (await readHistories(state)).find(({ request }) => request.id === moveId)?.state.phase;
}

/** Starts the guest on the first host, with a bridge or a CD file that the other host does not have. */
async function startForCase(guest: SmallGuest): Promise<void> {
  const [host = ""] = hostsOf(lab);
  if (guest.bridge !== undefined) {
    const { stdout } = await run("ovs-vsctl", [databaseOf(host), "get", "bridge", "br0", "datapath_type"]);
    const { bridge } = guest;
    await vsctl(host, "add-br", bridge, "--", "set", "bridge", bridge, `datapath_type=${stdout.trim()}`);
  }
  if (guest.cd !== undefined) {
    const [file = "", ...place] = lab.hostCommand(host);
    await run(file, [...place, "truncate", "--size=1M", guest.cd]);
  }
  await start(host, guest);
}

async function start(host: string, guest: SmallGuest, ...flags: readonly string[]): Promise<void> {
  await virsh(lab, host, "create", fileOf("domain.xml", smallGuestXml(lab, guest)), ...flags);
}

async function define(host: string, guest: SmallGuest): Promise<void> {
  await virsh(lab, host, "define", fileOf("domain.xml", smallGuestXml(lab, guest)));
}

function fileOf(file: string, text: string): string {
  writeFileSync(join(folder, file), text);
  return join(folder, file);
}

async function namesOn(host: string, ...flags: readonly string[]): Promise<readonly string[]> {
  return (await virsh(lab, host, "list", "--name", ...flags)).split("\n").filter((domain) => domain !== "");
}

async function vsctl(device: string, ...args: readonly string[]): Promise<void> {
  await run("ovs-vsctl", [databaseOf(device), "--timeout=20", ...args]);
}

function databaseOf(device: string): string {
  const { hosts, switches } = lab.inventory();
  const access =
    hosts.find((host) => host.name === device)?.virtualSwitch ?? switches.find((one) => one.name === device);
  if (access === undefined) throw new Error(`the lab has no switch ${device}`);
  return `--db=${access.ovsdb}`;
}

/**
 * Hides a CPU feature of a host. libvirt caches the features of QEMU in XML files, and uses these files until QEMU or
 * libvirt changes (qemu_capabilities.c, virQEMUCapsIsValid).
 */
async function hideAvx2(host: string): Promise<void> {
  const emulator = /<emulator>(.*)<\/emulator>/.exec(smallGuestXml(lab, tiny))?.[1] ?? "";
  await virsh(lab, host, "domcapabilities", "--emulatorbin", emulator);
  await lab.killLibvirtd(host);
  for (const file of readdirSync(probedOn(host))) {
    const path = join(probedOn(host), file);
    const offered = /(<property name='avx2' type='boolean' value=)'true'/g;
    writeFileSync(path, readFileSync(path, "utf8").replaceAll(offered, "$1'false'"));
  }
  await lab.startLibvirtd(host);
}

/** Removes the cache, so that libvirt probes QEMU again. */
async function probeAgain(host: string): Promise<void> {
  await lab.killLibvirtd(host);
  rmSync(probedOn(host), { recursive: true });
  await lab.startLibvirtd(host);
}

function probedOn(host: string): string {
  const node = lab.plan.hosts.find((candidate) => candidate.node.name === host)?.node;
  if (node === undefined) throw new Error(`the lab has no host ${host}`);
  return join(node.folder, "cache/qemu/capabilities");
}

async function until(condition: () => Promise<boolean>): Promise<void> {
  for (let attempt = 0; attempt < polling.attempts; attempt += 1) {
    if (await condition()) return;
    await new Promise<void>((resolve) => {
      setTimeout(resolve, polling.pauseMs);
    });
  }
  throw new Error("the condition did not become true in time");
}
