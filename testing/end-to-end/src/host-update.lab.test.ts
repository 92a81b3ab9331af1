/** `trunkline host update run` upgrades three hosts to the next Debian release, while clients use their six VMs. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { UpdatePlan, UpdateRun } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { virsh } from "./testing/second-opinion.fixture.ts";
import { startService } from "./testing/service.fixture.ts";
import type { RunningService } from "./testing/service.fixture.ts";
import { Session } from "./testing/session.fixture.ts";

const name = `upd${process.pid}`;
const state = mkdtempSync(join(tmpdir(), "tl-update-"));
const homes = { kvm1: ["app1", "app2"], kvm2: ["app3", "app4"], kvm3: ["app5", "app6"] } as const;
const hosts = Object.keys(homes);
const vms = Object.values(homes).flat();
/**
 * Only the VMs of kvm2 have two possible targets. Without a rule, the measured load decides between them, and it changes
 * between the dry run and the host's turn.
 */
const preferredHosts = { app3: ["kvm2", "kvm3"], app4: ["kvm2", "kvm1"] } as const;
/** The first lab of a machine builds the other releases. */
const buildMs = 3_600_000;
const runMs = 1_800_000;
const requestPauseMs = 1_000;

/**
 * The topology with all VMs on the oldest host, from where the test migrates them to their own hosts. Debian's QEMU
 * 10.0.13 boots virtio devices with queues that its 11.1 refuses to load ("vring.num 1024 exceeds allocated max").
 */
function bootedOnFirst(): string {
  const source = new URL("../../lab/topologies/linux-hosts-mixed.yaml", import.meta.url);
  const file = join(state, "linux-hosts-mixed.yaml");
  writeFileSync(file, readFileSync(source, "utf8").replaceAll(/^ {4}host: kvm\d$/gm, "    host: kvm1"));
  return file;
}

describe.runIf(process.getuid?.() === 0)("an update of the hosts of linux-hosts-mixed", () => {
  let lab: Lab;
  let service: RunningService;
  let plan: UpdatePlan;
  let run: UpdateRun;
  let qemuBefore: readonly string[];

  async function trunkline(...words: readonly string[]): Promise<unknown> {
    const line = [...words, "--json", "--state", state];
    const { exitCode, json, stdout, stderr } = await new RunningCommand(line, {}, [], runMs).ended;
    if (exitCode !== 0) throw new Error(`${stdout}${stderr}`);
    return json;
  }

  /** On a busy machine, the first checks of a controller may take longer than a request. */
  async function dryRun(words: readonly string[] = [], attempts = 5): Promise<UpdatePlan> {
    try {
      return ((await trunkline("host", "update", "run", "--dry-run", ...words)) as { plan: UpdatePlan }).plan;
    } catch (error) {
      if (attempts === 1 || !String(error).includes("repeat the dry run")) throw error;
      return await dryRun(words, attempts - 1);
    }
  }

  const qemuVersions = async (): Promise<readonly string[]> =>
    await Promise.all(hosts.map(async (host) => /QEMU (\S+)$/.exec(await virsh(lab, host, "version"))?.[1] ?? ""));

  /** Each QEMU process of a VM since the one on its own host, oldest first, from libvirt's logs on all hosts. */
  const processesOf = (vm: string) =>
    hosts
      .flatMap((host) => {
        const file = join(lab.plan.folder, host, "log/qemu", `${vm}.log`);
        const entries = readFileSync(file, { encoding: "utf8", flag: "a+" }).split(/^(?=.*: starting up )/m);
        return entries.flatMap((entry) => {
          const [, at, qemu] = /^(\S+ \S+): starting up .*qemu version: ([\d.]+)/.exec(entry) ?? [];
          if (at === undefined || qemu === undefined) return [];
          return [{ at, host, qemu, isMigrated: /^-incoming /m.test(entry) }];
        });
      })
      .toSorted((one, other) => one.at.localeCompare(other.at))
      .slice(homes.kvm1.some((own) => own === vm) ? 0 : 1);

  beforeAll(async () => {
    await labUp({ name, topology: bootedOnFirst() });
    lab = openLab(name);
    for (const [home, own] of Object.entries(homes))
      await Promise.all(own.map(async (vm) => await lab.migrateVm(vm, home)));
    service = await startService({ state, args: ["--lab", name] });
    for (const [vm, preferred] of Object.entries(preferredHosts))
      await trunkline("rule", "add", "on", vm, vm, "--should", "--host", ...preferred);
  }, buildMs);

  afterAll(async () => {
    await service.stopped();
    await labDown({ name });
    rmSync(state, { recursive: true, force: true });
  });

  test(
    "completes, and each client keeps its TCP connection",
    async () => {
      qemuBefore = await qemuVersions();
      plan = await dryRun();
      expect(hosts.flatMap((host) => lab.softwareLog(host))).toEqual([]);
      const sessions = vms.map((vm) => new Session(lab, vm));
      const abortController = new AbortController();
      const clients = sessions.map(async (session) => {
        for (; !abortController.signal.aborted; await pause(requestPauseMs)) await session.echoed();
        await session.echoed();
      });
      try {
        const updated = trunkline("host", "update", "run").finally(() => abortController.abort());
        [{ run }] = (await Promise.all([updated, ...clients])) as [{ run: UpdateRun }];
      } finally {
        for (const session of sessions) session.close();
      }
      expect(run).toMatchObject({ state: "completed", why: null });
    },
    runMs,
  );

  test("installs and reboots each host once, which then has the next release", async () => {
    for (const host of hosts) expect(lab.softwareLog(host)).toEqual(["install", "reboot"]);
    expect((await qemuVersions()).slice(0, 2)).toEqual(qemuBefore.slice(1));
    const releases = hosts.map((host) => readFileSync(join(lab.plan.folder, host, "software/release"), "utf8"));
    expect(releases).toEqual(["trixie", "testing", "sid"]);
    // These hosts also see the processes of the machine, whose libraries may have been replaced.
    const after = (await dryRun(["--reboot", "never"])).hosts;
    expect(after.map(({ isDue, reboot }) => [isDue, reboot.filter((why) => !why.includes("libraries"))])).toEqual(
      hosts.map(() => [false, []]),
    );
  });

  test("leaves each VM on its original host, never restarted and without damage", async () => {
    for (const [host, own] of Object.entries(homes))
      expect((await virsh(lab, host, "list", "--name")).split("\n").toSorted()).toEqual(own);
    for (const vm of vms) {
      expect(processesOf(vm).slice(1)).toMatchObject([{ isMigrated: true }, { isMigrated: true }]);
      const status = await lab.guestStatus(vm, { verify: true });
      expect(status).toMatchObject({ writeErrors: 0, diskVerifyErrors: 0, memoryErrors: 0 });
    }
    expect(await virsh(lab, "kvm1", "list", "--name", "--autostart")).toBe("app1");
  });

  test("matches the dry run", async () => {
    expect(run.hosts.map(({ host, packages }) => [host, packages.length])).toEqual(
      plan.hosts.map(({ host, updates }) => [host, updates]),
    );
    for (const { host, vms: leaving } of plan.hosts)
      for (const { name: vm, target } of leaving)
        expect([vm, ...processesOf(vm).map((one) => one.host)]).toEqual([vm, host, target, host]);
    expect(plan.hosts.flatMap((host) => host.vms)).toHaveLength(vms.length);
    const planned = plan.hosts.map(({ qemu }, at) => qemu?.to ?? qemuBefore[at]);
    expect(await qemuVersions()).toEqual(planned);
  });

  test("moves no VM to an older QEMU, and brings the VMs of a host back before the next host is emptied", () => {
    for (const vm of vms) {
      const versions = processesOf(vm).map(({ qemu }) => qemu);
      expect(versions).toEqual(versions.toSorted((one, other) => one.localeCompare(other, "en", { numeric: true })));
    }
    const arrivals = Object.entries(homes)
      .flatMap(([home, own]) => own.flatMap((vm) => processesOf(vm).slice(1)).map(({ at }) => ({ at, home })))
      .toSorted((one, other) => one.at.localeCompare(other.at));
    expect(arrivals.map(({ home }) => home)).toEqual(hosts.flatMap((host) => [host, host, host, host]));
  });
});
