/**
 * Compares the VLAN check with reality on complete hosts. For each configuration of the target and its switch port, the
 * real command makes a dry run. Then the target's libvirt attaches a NIC like the VM's, and the gateway exchanges
 * full-sized packets with it by TCP, over IPv4 and IPv6.
 *
 * That NIC belongs to a twin that is already on the target, because two migrations per configuration would take an
 * hour. During the dry run, the twin is on a bridge without uplinks.
 *
 * A configuration works if the twin answers through the active member of the bond. It must then not be blocked. If it
 * would be cut off after a change to the standby member, a readable switch must lead to a warning.
 *
 * Configurations that once failed run first, then new ones for TRUNKLINE_MINUTES. TRUNKLINE_SEED=7 draws others, and
 * TRUNKLINE_CONFIGURATIONS=3,40 runs only those of this seed with these numbers.
 */
import { addressOf } from "@trunkline/lab";
import type { CompleteNic } from "@trunkline/lab";
import type { CheckResult } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { CompleteHosts, completeHostsMs, linesOf } from "./testing/complete-hosts.fixture.ts";
import type { Administrator } from "./testing/complete-hosts.fixture.ts";
import { randomOf } from "./testing/move-history.fixture.ts";
import { TcpTwin } from "./testing/tcp-twin.fixture.ts";
import { drawCases, drawingMs, failedCases, firstSeed } from "./testing/timed-cases.fixture.ts";
import type { SeededCases } from "./testing/timed-cases.fixture.ts";
import {
  activate,
  configurationsOf,
  designOf,
  firewallChange,
  shouldPassFirewall,
  shouldWork,
  switchChange,
  targetChange,
  tcpdumpChange,
  titleOf,
} from "./testing/vlan-configurations.fixture.ts";
import type { Configuration } from "./testing/vlan-configurations.fixture.ts";

const chosen = process.env["TRUNKLINE_CONFIGURATIONS"]?.split(",");

type SeededConfiguration = Configuration & { readonly seed: number };

/** Shuffles the configurations, because a short run would never reach the firewalls at the end. */
function shuffledConfigurations({ seed, names }: SeededCases): readonly SeededConfiguration[] {
  const random = randomOf(seed);
  return configurationsOf(seed)
    .filter(({ number }) => names?.includes(String(number)) ?? true)
    .map((given) => ({ ...given, seed, rank: random(2 ** 30) }))
    .toSorted((one, other) => one.rank - other.rank);
}

function* configurationsToTry(isSwitchReadable: boolean): Generator<SeededConfiguration> {
  const select = (cases: SeededCases) =>
    shuffledConfigurations(cases).filter((given) => given.isSwitchReadable === isSwitchReadable);
  if (chosen !== undefined) return yield* select({ seed: firstSeed, names: chosen });
  yield* failedCases.flatMap(select);
  yield* drawCases((seed) => select({ seed }), drawingMs / 2, 1);
}

const isAboutNics = ({ rule }: CheckResult): boolean =>
  /^(?:vlan|bridge|nic|uplink|same-network|frame-size)/.test(rule);

type DryRunSeverity = CheckResult["severity"];

function verdictOf(checks: readonly CheckResult[]): DryRunSeverity {
  const severities = new Set(checks.filter(isAboutNics).map(({ severity }) => severity));
  return (["block", "unknown", "warn"] as const).find((severity) => severities.has(severity)) ?? "pass";
}

function allowedVerdicts(given: Configuration, works: boolean, standbyWorks: boolean): readonly DryRunSeverity[] {
  if (!given.isSwitchReadable) return works ? ["pass", "warn", "unknown"] : ["block", "unknown"];
  if (!works) return ["block"];
  return standbyWorks ? ["pass", "warn"] : ["warn"];
}

describe.runIf(process.getuid?.() === 0)("the VLAN check", { timeout: completeHostsMs + drawingMs }, () => {
  const hosts = new CompleteHosts();
  const results: { readonly verdict: DryRunSeverity; readonly works: boolean; readonly isSwitchReadable: boolean }[] =
    [];
  let twin: TcpTwin;
  let withController: Administrator;
  let withoutController: Administrator;

  /** An idle guest under two emulators takes a seventh of a processor, so the VMs run only when they are needed. */
  const onEachVm = async (command: string): Promise<string> =>
    await hosts.lab.on("kvm1", `virsh '${hosts.lab.topology.vms.map(({ name }) => `${command} ${name}`).join(";")}'`);

  beforeAll(async () => {
    await hosts.up("complete-hosts");
    const { lab } = hosts;
    for (const vm of lab.topology.vms)
      for (const nic of vm.nics)
        if (!(await hosts.answers(addressOf(vm, nic)))) throw new Error(`${vm.name} is silent in VLAN ${nic.vlan}`);
    await onEachVm("suspend");
    twin = new TcpTwin(lab);
    await twin.start();
    [withController, withoutController] = [hosts.newAdministrator(), hosts.newAdministrator()];
    await withController.addHosts();
    await withoutController.addHosts();
    await withController.startController();
  }, completeHostsMs);

  afterAll(async () => {
    const count = (isCounted: (result: (typeof results)[number]) => boolean): number =>
      results.filter(isCounted).length;
    const unknown = count(({ verdict }) => verdict === "unknown");
    const readable = count(({ verdict, isSwitchReadable }) => verdict === "unknown" && isSwitchReadable);
    process.stdout.write(
      `${results.length} configurations, of which ${count(({ works }) => works)} work. ` +
        `${unknown} were unknown, ${readable} of them with a readable switch.\n`,
    );
    try {
      await onEachVm("resume");
      await twin.stop();
    } finally {
      await hosts.down();
    }
  }, completeHostsMs);

  async function tryTwin(given: Configuration, nic: CompleteNic): Promise<readonly [boolean, boolean]> {
    const answers = async (port: Configuration["port"]): Promise<boolean> =>
      await twin.works(nic, shouldWork(given.design, given.host, port) && shouldPassFirewall(given));
    await twin.plug(nic);
    try {
      const works = await answers(given.port);
      if (given.standbyPort === given.port) return [works, works];
      await hosts.lab.on("kvm2", activate(1 - given.activeMember));
      return [works, await answers(given.standbyPort)];
    } finally {
      await twin.park(nic);
    }
  }

  async function change(given: Configuration, nic: CompleteNic, step: "apply" | "undo"): Promise<void> {
    const tcpdump = tcpdumpChange(given)[step];
    await Promise.all([
      hosts.lab.on("sw", switchChange(given)[step]),
      hosts.lab.on("kvm2", tcpdump + firewallChange(given)[step] + targetChange(given, nic.bridge)[step]),
      hosts.lab.on("kvm1", `${tcpdump}virsh ${step === "apply" ? "resume" : "suspend"} ${designOf(given).vm}`),
    ]);
  }

  /** Shows whether the controller has reused an earlier reading of the switch, or has got the new one too late. */
  async function readingSince(changedAt: string): Promise<string> {
    const { stdout } = await withController.runs("switch", "list", "--json");
    return `switch changed at ${changedAt}, last read at ${/"readAt": *"([^"]*)"/.exec(stdout)?.[1] ?? "no time"}`;
  }

  /** Returns the differences between the dry run and reality. */
  async function mistakesIn(given: SeededConfiguration): Promise<readonly string[]> {
    const title = `seed ${given.seed}, configuration ${titleOf(given)}`;
    process.stdout.write(`${title}\n`);
    const { vm, vlan } = designOf(given);
    const nic = twin.vm.nics.find((one) => one.vlan === vlan) as CompleteNic;
    await change(given, nic, "apply");
    const changedAt = new Date().toISOString();
    try {
      const { checks } = await (given.hasController ? withController : withoutController).dryRun(vm, "kvm2");
      const [works, standbyWorks] = await tryTwin(given, nic);
      const verdict = verdictOf(checks);
      results.push({ verdict, works, isSwitchReadable: given.isSwitchReadable });
      const reasons = `${works ? "works" : "is cut off"}:\n${linesOf(checks.filter(isAboutNics))}\n`;
      const isAllowed = allowedVerdicts(given, works, standbyWorks).includes(verdict);
      const otherBlocks = linesOf(checks.filter((check) => !isAboutNics(check) && check.severity === "block"));
      const reading = isAllowed || !given.hasController ? "" : await readingSince(changedAt);
      return [isAllowed ? "" : `${verdict}, but the VM ${reasons}${reading}`, otherBlocks]
        .filter((mistake) => mistake !== "")
        .map((mistake) => `${title}: ${mistake}`);
    } finally {
      await change(given, nic, "undo");
    }
  }

  test("agrees with reality if the switch is unknown", async () => {
    for (const given of configurationsToTry(false)) expect.soft(await mistakesIn(given)).toEqual([]);
  });

  test("agrees with reality if the switch is readable", async () => {
    await withController.addSwitch();
    await withoutController.addSwitch();
    for (const given of configurationsToTry(true)) expect.soft(await mistakesIn(given)).toEqual([]);
  });
});
