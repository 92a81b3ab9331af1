/**
 * Before equals after. Seeded VMs with many kinds of parts are migrated, evacuated and returned, get their disk moved, or
 * lose their host. Then all files that Trunkline calls unused are deleted. Each VM must still start and have the same
 * contents, or the dry run must have refused it and named the part. The data of its bystanders must never change.
 *
 * VMs that once failed run first, then new rounds for TRUNKLINE_MINUTES. TRUNKLINE_SEED=7 draws other VMs.
 * TRUNKLINE_VMS=r3,r8v2 runs only round 3 of this seed, and the second VM of round 8.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { labDown } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { CheckResult, EvacuationPlan, FailoverPlan, FailoverStatus, LeftoverStatus } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createBystanders } from "./testing/bystanders.fixture.ts";
import { cephMonitor, createVm, enterState, luksPassword, secrets } from "./testing/create-vm.fixture.ts";
import { until } from "./testing/faults.fixture.ts";
import {
  firstRounds,
  folders,
  isActive,
  otherNames,
  reasonsToRefuse,
  roundsOf,
  titleOf,
} from "./testing/generated-vms.fixture.ts";
import type { GeneratedVm, Operation, Round } from "./testing/generated-vms.fixture.ts";
import { isInstalled } from "./testing/is-installed.fixture.ts";
import { runOn, tryOn } from "./testing/machines.fixture.ts";
import { labBuildMs, releaseLab } from "./testing/release-lab.fixture.ts";
import { drawCases, drawingMs, failedCases, firstSeed } from "./testing/timed-cases.fixture.ts";
import type { SeededCases } from "./testing/timed-cases.fixture.ts";
import { contentsOf } from "./testing/vm-contents.fixture.ts";
import type { VmContents } from "./testing/vm-contents.fixture.ts";

const name = `whole${process.pid}`;
const hasCeph = isInstalled("ceph-mon");
if (!hasCeph)
  console.warn("The generated VMs are skipped, because the packages of tools/install/ceph.list are missing.");

const chosen = process.env["TRUNKLINE_VMS"]?.split(",");

type SeededRound = Round & { readonly seed: number };

function roundsFor({ seed, names }: SeededCases): readonly SeededRound[] {
  const rounds = roundsOf(seed).map((round) => ({
    ...round,
    seed,
    vms: round.vms.filter((vm) => names?.some((one) => one === vm.name || one === `r${round.number}`) ?? true),
  }));
  return rounds.filter(({ vms }) => vms.length > 0);
}

function* roundsToPlay(): Generator<SeededRound> {
  if (chosen !== undefined) return yield* roundsFor({ seed: firstSeed, names: chosen });
  yield* failedCases.flatMap(roundsFor);
  // A slow machine also tries each kind of round.
  yield* drawCases((seed) => roundsFor({ seed }), drawingMs, firstRounds);
}

/** Only ends a run that hangs. */
const timeout = drawingMs + 7_200_000;

const hosts = ["kvm1", "kvm2"] as const;
const vmsAtOnce = 3;
const stateFolder = "/root/.local/state/trunkline";
const libvirtStates = {
  running: "running",
  paused: "paused",
  sleeping: "pmsuspended",
  stopped: "shut off",
  saved: "shut off",
};

/** What became of one VM. */
interface Trial {
  readonly vm: GeneratedVm;
  before?: VmContents;
  /** The reasons of the dry run. Absent: it passed. */
  refusal?: string;
  /** What the dry run said would be lost. */
  warnings?: string;
  /** Where the VM must be afterwards, and in which state. */
  expected: string;
  found?: string;
  /** The contents right after the operation, unless the VM is off. */
  live?: VmContents;
  restarted?: VmContents;
  bystanders?: { readonly read: () => Promise<string>; readonly before: string; after?: string };
  readonly failures: string[];
}

/** Pauses between its commands, which would otherwise take a processor from the controller. */
const untilAnswered = async (condition: () => Promise<boolean>, what = () => condition.toString()): Promise<void> =>
  await until(async () => (await condition()) || (await sleep(2_000, false)), what);

interface Answer {
  readonly checks?: readonly CheckResult[];
  readonly error?: { readonly message: string };
  readonly failure?: { readonly message: string };
}

describe.runIf(process.getuid?.() === 0 && hasCeph)("generated VMs", () => {
  const folder = mkdtempSync(join(tmpdir(), "whole-vm-"));
  const counts = new Map<string, number>();
  let lab: Lab;
  let hasRbdPools = true;

  const shell = async (machine: string, script: string): Promise<string> =>
    await runOn(lab, machine, "sh", "-ec", script);
  const command = async (...words: readonly string[]) => await tryOn(lab, "adm", "trunkline", ...words, "--json");
  async function trunkline<Result = unknown>(...words: readonly string[]): Promise<Result> {
    return JSON.parse(await runOn(lab, "adm", "trunkline", ...words, "--json")) as Result;
  }

  /** An error belongs to the trial of its VM, so that the other VMs continue. */
  async function forEach(trials: readonly Trial[], work: (trial: Trial) => Promise<void>): Promise<void> {
    const waiting = trials.values();
    const lane = async (): Promise<void> => {
      for (const trial of waiting) await work(trial).catch((error: unknown) => trial.failures.push(String(error)));
    };
    await Promise.all(Array.from({ length: vmsAtOnce }, lane));
  }

  /** Every host that knows the VM, such as "kvm2: running". */
  async function placesOf(vm: string): Promise<string> {
    const states = await Promise.all(hosts.map(async (host) => await tryOn(lab, host, "virsh", "domstate", vm)));
    return states.flatMap(({ code, stdout }, at) => (code === 0 ? [`${hosts[at]}: ${stdout.trim()}`] : [])).join(", ");
  }

  /** Runs the command if its dry run passes, and returns whether it did. */
  async function tryAfterDryRun(trial: Trial, ...words: readonly string[]): Promise<boolean> {
    const { checks = [], error } = JSON.parse((await command(...words, "--dry-run")).stdout) as Answer;
    const blocks = checks.flatMap(({ severity, message }) => (severity === "block" ? [message] : []));
    if (error !== undefined || blocks.length > 0) {
      trial.refusal = error?.message ?? blocks.join("; ");
      return false;
    }
    const { code, stdout } = await command(...words);
    if (code !== 0) {
      const { failure, error: refused } = JSON.parse(stdout) as Answer;
      const log = `tail -n 3 /var/log/libvirt/qemu/${trial.vm.name}.log`;
      const logs = await Promise.all(hosts.map(async (host) => (await tryOn(lab, host, "sh", "-c", log)).stdout));
      throw new Error(`${words[0]} failed after its dry run: ${(failure ?? refused)?.message}\n${logs.join("\n")}`);
    }
    return true;
  }

  async function migrate(trials: readonly Trial[]): Promise<void> {
    await forEach(trials, async (trial) => {
      const { name: vm, targetImage, state } = trial.vm;
      const copy = targetImage === undefined ? "full" : "incremental";
      const storage = trial.vm.source === "rbd" ? [] : ["--storage", `vda=${otherNames.local}`];
      const names = trial.vm.isRenamed === true ? ["--network", `br0=${otherNames.network}`, ...storage] : [];
      const to = (host: string) => ["migrate", vm, "--to", host, ...names, "--copy-storage", copy, "--allow-offline"];
      if (await tryAfterDryRun(trial, ...to("kvm2"))) trial.expected = `kvm2: ${libvirtStates[state]}`;
      else if (targetImage !== undefined) await command(...to("kvm2"));
      // The VM returns into its leftover.
      if (targetImage === "fitting" && (await tryAfterDryRun(trial, ...to("kvm1")))) trial.expected = "kvm1: running";
    });
  }

  async function moveDisks(trials: readonly Trial[]): Promise<void> {
    await forEach(trials, async (trial) => {
      const { name: vm } = trial.vm;
      const pool = trial.vm.pool === "ceph-fast" && !hasRbdPools ? "other-shared" : trial.vm.pool;
      if (!(await tryAfterDryRun(trial, "disk", "move", vm, "vda", "--to", pool))) return;
      const source = await shell("kvm1", `virsh domblklist ${vm} --inactive | grep vda`);
      const volumes = await shell("kvm1", `virsh -q pool-refresh ${pool} || true; virsh -q vol-list ${pool}`);
      const paths = volumes.split(/\s+/).filter((word) => word !== "");
      if (!paths.some((path) => source.endsWith(` ${path}`))) trial.failures.push(`the pool lacks the disk ${source}`);
    });
  }

  async function evacuateAndReturn(trials: readonly Trial[]): Promise<void> {
    const enter = ["host", "maintenance", "enter", "kvm1"];
    const { plan } = JSON.parse((await command(...enter, "--dry-run")).stdout) as { readonly plan: EvacuationPlan };
    for (const trial of trials) {
      const remaining = [...plan.blocked, ...plan.stays].find((vm) => vm.name === trial.vm.name);
      if (remaining !== undefined) trial.refusal = remaining.why;
    }
    const entered = await command(...enter);
    await forEach(trials, async ({ vm, refusal, failures }) => {
      const places = await placesOf(vm.name);
      if (refusal === undefined && places !== `kvm2: ${libvirtStates[vm.state]}`) {
        const { evacuation } = JSON.parse(entered.stdout) as { evacuation?: { vms: { name: string; why: string }[] } };
        failures.push(`after the evacuation: ${places}: ${evacuation?.vms.find((one) => one.name === vm.name)?.why}`);
      }
    });
    const returned = await command("host", "maintenance", "exit", "kvm1", "--return");
    if (returned.code !== 0)
      console.info(returned.stdout, await shell("adm", `grep "stays on" ${stateFolder}/serve.log || true`));
  }

  async function failOver(trials: readonly Trial[]): Promise<void> {
    const status = async (): Promise<FailoverStatus> => await trunkline<FailoverStatus>("failover", "status");
    const cables = async (change: Lab["linkUp"]): Promise<unknown> =>
      await Promise.all(["eno1", "eno2"].map(async (port) => await change("kvm1", port)));
    for (const { vm } of trials)
      await untilAnswered(async () => (await command("vm", "definition", vm.name)).code === 0);
    const [plan] = (await trunkline<{ readonly hosts: readonly [FailoverPlan] }>("failover", "explain", "kvm1")).hosts;
    for (const trial of trials.filter(({ vm }) => isActive(vm))) {
      const restart = plan.restarts.find((vm) => vm.name === trial.vm.name);
      const refusal = restart?.held ?? plan.lost.find((vm) => vm.name === trial.vm.name)?.why;
      trial.warnings = restart?.warnings.join("; ") ?? "";
      // The boot sector of a sleeping VM sends it to sleep again.
      if (refusal === undefined) trial.expected = `kvm2: ${trial.vm.state === "sleeping" ? "pmsuspended" : "running"}`;
      else trial.refusal = refusal;
    }

    await cables(lab.linkDown);
    await shell("kvm1", "for vm in $(virsh list --name); do virsh destroy $vm; done");
    await untilAnswered(async () => (await command("host", "confirm-off", "kvm1", "--yes", "--no-wait")).code === 0);
    const restarting = trials
      .filter(({ vm, refusal }) => isActive(vm) && refusal === undefined)
      .map(({ vm }) => vm.name);
    let restarts: FailoverStatus["vms"] = [];
    await untilAnswered(async () => {
      restarts = (await status()).vms;
      return !restarts.some((vm) => restarting.includes(vm.name) && (vm.phase === "lost" || vm.phase === "starting"));
    }).catch(() => console.info(restarts));
    await forEach(trials, async (trial) => {
      const { vm, refusal, failures } = trial;
      const restart = restarts.find((one) => one.name === vm.name);
      if (!isActive(vm)) {
        if (await tryAfterDryRun(trial, "vm", "start", vm.name)) trial.expected = "kvm2: running";
      } else if (refusal === undefined) {
        if (restart?.phase !== "running") failures.push(`the restart is ${restart?.phase}: ${restart?.why}`);
      } else {
        if (restart?.phase === "running") failures.push("the VM was restarted, contrary to the plan");
        await command("failover", "cancel", vm.name);
        trial.expected = "kvm1: shut off";
      }
    });

    await cables(lab.linkUp);
    let failed: FailoverStatus["hosts"] = [];
    await untilAnswered(
      async () => (failed = (await status()).hosts).length === 0,
      () => JSON.stringify(failed),
    );
  }

  const apply: Record<Operation, (trials: readonly Trial[]) => Promise<void>> = {
    migration: migrate,
    evacuation: evacuateAndReturn,
    "disk move": moveDisks,
    failover: failOver,
  };

  async function deleteLeftovers(): Promise<void> {
    const { leftovers } = await trunkline<{ readonly leftovers: readonly LeftoverStatus[] }>("disk", "leftovers");
    // The deletion of a file without a reason must succeed. The others are tried, too.
    for (const { id, why } of leftovers)
      await (why.length === 0 ? trunkline : command)("disk", "leftovers", "--remove", id);
    console.info(leftovers.map(({ path, why }) => `${path}: ${why.join("; ") || "unused"}`).join("\n"));
  }

  /** The target can also open the old names, so a start would not reveal one that was forgotten. */
  async function checkNames({ vm, failures }: Trial, host: string): Promise<void> {
    const xml = await shell(
      host,
      `virsh dumpxml ${vm.name} --migratable; virsh dumpxml ${vm.name} --inactive
        for one in $(virsh snapshot-list ${vm.name} --name); do virsh snapshot-dumpxml ${vm.name} $one; done`,
    );
    const foreign =
      host === "kvm1"
        ? [`network='${otherNames.network}'`, otherNames.local, otherNames.shared, "pool='renamed-"]
        : ["<source bridge=", `${folders[vm.sharing]}/${vm.name}-disk`, `pool='${vm.sharing}'`];
    failures.push(...foreign.filter((text) => xml.includes(text)).map((text) => `a definition on ${host} has ${text}`));
  }

  async function inspect(trial: Trial): Promise<void> {
    const { name: vm } = trial.vm;
    if (trial.bystanders !== undefined) trial.bystanders.after = await trial.bystanders.read();
    trial.found = await placesOf(vm);
    const [host = "", state] = trial.found.split(": ");
    if (trial.vm.isRenamed === true) await checkNames(trial, host);
    if (state !== "shut off") {
      trial.live = await contentsOf(lab, host, vm);
      await shell(host, `virsh destroy ${vm}`);
    }
    if (trial.vm.state === "saved" && state === "shut off")
      await shell(host, `virsh dominfo ${vm} | grep 'save: *yes'`);
    await shell(host, `virsh start ${vm} --paused`);
    trial.restarted = await contentsOf(lab, host, vm);
  }

  async function cleanUp(): Promise<void> {
    await command("serve", "--stop");
    await shell("adm", `rm -rf ${stateFolder}`);
    for (const port of ["eno1", "eno2"]) await lab.linkUp("kvm1", port);
    const remove = `for vm in $(virsh list --all --name); do
      virsh "destroy $vm; undefine $vm --nvram --managed-save --snapshots-metadata"; done`;
    await Promise.all(hosts.map(async (host) => await shell(host, remove)));
  }

  beforeAll(async () => {
    const topology = fileURLToPath(new URL("testing/two-empty-hosts.yaml", import.meta.url));
    lab = await releaseLab({ name, topology, folder });
    const script = readFileSync(new URL("testing/ceph-cluster.sh", import.meta.url), "utf8");
    await runOn(lab, "adm", "sh", "-c", script, "ceph-cluster", cephMonitor);
    const key = await shell("adm", "ceph-authtool /srv/ceph/keys --name client.libvirt --print-key");
    const secret = (uuid: string, value: string): string =>
      `echo '<secret><uuid>${uuid}</uuid></secret>' | virsh secret-define /dev/stdin
      printf %s '${value}' | virsh secret-set-value ${uuid} --file /dev/stdin`;
    const auth = `--auth-type ceph --auth-username libvirt --secret-uuid ${secrets.ceph}`;
    const setup = [
      secret(secrets.ceph, key),
      secret(secrets.luks, btoa(luksPassword)),
      ...Object.entries(folders).map(
        ([pool, path]) => `mkdir -p ${path}; virsh pool-create-as ${pool} dir --target ${path}`,
      ),
    ];
    for (const host of hosts) {
      await shell(host, setup.join("\n"));
      const pool = `virsh pool-create-as ceph-fast rbd --source-host ${cephMonitor} --source-name fast ${auth}`;
      await shell(host, pool).catch((error: unknown) => {
        if (!String(error).includes("RADOS option: auth_supported")) throw error;
        console.warn(
          `No disk moves into an RBD pool, because the libvirt of ${host} sets an option that its Ceph lacks.`,
        );
        hasRbdPools = false;
      });
    }
    await shell(
      "kvm2",
      `mkdir ${otherNames.local} ${otherNames.shared}; mount --bind ${folders.shared} ${otherNames.shared}
      virsh pool-create-as renamed-local dir --target ${otherNames.local}
      virsh pool-create-as renamed-shared dir --target ${otherNames.shared}
      echo '<network><name>${otherNames.network}</name><forward mode="bridge"/><bridge name="br0"/></network>' |
        virsh net-create /dev/stdin`,
    );
    console.info(await shell("kvm1", "virsh version | grep -E 'Using library|hypervisor'"));
  }, labBuildMs);

  afterAll(async () => {
    console.info([...counts].map(([result, count]) => `${result}: ${count}`).join("\n"));
    await labDown({ name });
    rmSync(folder, { recursive: true });
  });

  async function play(operation: Operation, trials: readonly Trial[]): Promise<void> {
    await forEach(trials, async (trial) => {
      await createVm(lab, "kvm1", trial.vm);
      trial.before = await contentsOf(lab, "kvm1", trial.vm.name);
      await enterState(lab, "kvm1", trial.vm);
      const read = await createBystanders(lab, trial.vm, operation);
      trial.bystanders = { read, before: await read() };
    });
    await trunkline("host", "add", ...hosts);
    if (operation !== "migration" && trials.some(({ vm }) => vm.isRenamed === true)) {
      const storage = ["local", "shared"].flatMap((pool) => ["--storage", `${pool}=renamed-${pool}`]);
      await trunkline("host", "set", "kvm2", "--network", `br0=${otherNames.network}`, ...storage);
    }
    await trunkline("serve", "--port", "0", "--detach");
    await apply[operation](trials);
    console.info(
      trials.flatMap(({ vm, refusal }) => (refusal === undefined ? [] : [`${vm.name}: ${refusal}`])).join("\n"),
    );
    await deleteLeftovers();
    await forEach(trials, inspect);
  }

  function expectUnchanged(operation: Operation, trial: Trial): void {
    const { vm, before, refusal, warnings = "" } = trial;
    const result = `${operation} ${refusal === undefined ? "done" : "refused"}`;
    counts.set(result, (counts.get(result) ?? 0) + 1);
    if (trial.failures.length > 0) throw new Error(trial.failures.join("; "));
    expect(trial.bystanders?.after).toBe(trial.bystanders?.before);
    const isNamed = reasonsToRefuse(vm, operation).some((reason) => refusal?.includes(reason));
    expect(isNamed ? undefined : refusal).toBeUndefined();
    expect(trial.found).toBe(trial.expected);

    // The test must see each part, or it would not notice its loss.
    expect(before).toMatchObject({
      hasUefiVariable: vm.firmware === "uefi",
      snapshots: vm.snapshot === "internal" || vm.snapshot === "external" ? ["before-upgrade"] : [],
      imageSnapshots: { none: [], external: [], internal: ["before-upgrade"], image: ["by-hand"] }[vm.snapshot],
    });
    expect(before?.tpm?.slice(0, 4)).toBe(vm.hasTpm ? "3082" : undefined);
    // A disk that is missing in the stored definition ends with the QEMU process. The plan of a failover must say so.
    const { "virtio-disk1": plugged, ...storedDisks } = before?.disks ?? {};
    expect(plugged !== undefined).toBe(vm.hotPlug !== "none");
    const stored = vm.hotPlug === "live" ? { ...before, disks: storedDisks } : before;
    const live = operation === "failover" && warnings.includes("vdb") ? stored : before;
    expect(trial.live ?? live).toEqual(live);
    expect(trial.restarted).toEqual(stored);
  }

  test("are the same after each operation, or were refused for a named part", { timeout }, async () => {
    const errors: Error[] = [];
    const fail = (title: string, cause: unknown): void => {
      console.error(`FAILED ${title}: ${String(cause)}`);
      errors.push(new Error(`${title}: ${String(cause)}`, { cause }));
    };
    let played = 0;
    for (const { seed, number, operation, vms } of roundsToPlay()) {
      const round = `seed ${seed}, round ${number}, ${operation}`;
      console.info([round, ...vms.map((vm) => titleOf(vm, operation))].join("\n  "));
      played += 1;
      // All seeds use the same names, and the images of earlier rounds remain.
      const trials = vms.map((vm): Trial => ({
        vm: { ...vm, name: `${vm.name}-${played}` },
        expected: `kvm1: ${libvirtStates[vm.state]}`,
        failures: [],
      }));
      try {
        await play(operation, trials);
        for (const trial of trials) {
          try {
            expectUnchanged(operation, trial);
          } catch (error) {
            fail(`${round}, ${titleOf(trial.vm, operation)}`, error);
          }
        }
      } catch (error) {
        fail(round, error);
      }
      await cleanUp();
    }
    if (errors.length > 0) throw new AggregateError(errors, errors.map(({ message }) => message).join("\n"));
    expect(played).toBeGreaterThan(0);
  });
});
