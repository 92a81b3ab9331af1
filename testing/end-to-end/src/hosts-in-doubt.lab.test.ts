/**
 * Real hosts that are silent, but cannot be proven to be off: only the controller cannot reach them, or they have no power
 * and their power control is silent or reports a wrong state. Their VMs are not restarted until a person confirms that the
 * host is off.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { fenceAfterMs } from "@trunkline/scheduler";
import type { HostFailure } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { livingGuest } from "./testing/faults.fixture.ts";
import { FailingHosts, Stopwatch, expectEachRunsOnce } from "./testing/failing-hosts.fixture.ts";

const isRoot = process.getuid?.() === 0;
const { hosts } = FailingHosts;
const caseMs = 600_000;
/** VLANs on the uplink of a host while its management network is cut. */
const withoutManagement = ["tenant", "migration", "storage"] as const;
const isUnproven = ({ phase }: HostFailure): boolean => phase === "unproven";

describe.skipIf(!isRoot)("a silent host that cannot be proven to be off", { timeout: caseMs }, () => {
  let failing: FailingHosts;

  beforeAll(async () => {
    failing = await FailingHosts.up(`doubt${process.pid}`);
  });

  afterAll(async () => {
    await failing.down();
  });

  /** A host with VMs that can all be restarted on other hosts. */
  async function protectedHost(): Promise<{ readonly host: string; readonly itsVms: readonly string[] }> {
    const [host = ""] = await failing.copiesOf("vm1");
    await failing.protectedOn(host);
    return { host, itsVms: await failing.vmsOn(host) };
  }

  test("keeps its VMs while other hosts reach it, even if its power control reports that it is off", async () => {
    const { lab, service } = failing;
    const { host, itsVms } = await protectedHost();
    const processes = async (): Promise<unknown> => await Promise.all(itsVms.map((vm) => lab.qemuPids(host, vm)));
    const before = await processes();
    const cut = new Stopwatch();
    await lab.setPortVlans("sw1", `p-${host}`, withoutManagement);
    const { why } = await failing.failureOf(host, isUnproven);
    cut.say(`${host} is unproven: ${why}`);
    expect(why).toMatch(/reaches the host in the migration network/);
    await sleep(fenceAfterMs);
    lab.breakPower(host, "says-off");
    await sleep(20_000);
    const { hosts: failures, vms: restarts } = await failing.status();
    cut.say(`it is ${failures[0]?.phase}, with ${failures[0]?.orders.length} orders to cut its power`);
    expect(failures).toMatchObject([{ host, phase: "unproven", orders: [], proof: null }]);
    expect(restarts).toEqual([]);
    expect(lab.hostPower(host)).toBe("on");
    expect(await processes()).toEqual(before);
    for (const vm of itsVms) await livingGuest(lab, vm);
    await expectEachRunsOnce(failing);

    lab.breakPower(host, undefined);
    const back = new Stopwatch();
    await lab.setPortVlans("sw1", `p-${host}`, undefined);
    await failing.allReturn();
    back.say(`${host} counts again`);
    const [other = ""] = hosts.filter((name) => name !== host);
    for (const target of [other, host])
      expect(await service.endOf(await service.request("vm1", target))).toMatchObject({
        report: { outcome: "completed", runsOn: target },
      });
    await expectEachRunsOnce(failing);
  });

  test("needs confirmation by a person if its power control reports that it is on, or is silent", async () => {
    const { lab } = failing;
    const { host, itsVms } = await protectedHost();
    const copies = async (): Promise<unknown> => await Promise.all(itsVms.map((vm) => failing.copiesOf(vm)));
    const cut = new Stopwatch();
    lab.breakPower(host, "says-on");
    await failing.cutPower(host);
    const { why, orders } = await failing.failureOf(host, isUnproven);
    cut.say(`${host} is unproven after ${orders.length} orders to cut its power: ${why}`);
    expect(orders.map(({ method }) => method)).toEqual(["redfish", "ipmi"]);
    await expect(failing.confirmOff(host, false)).rejects.toMatchObject({ code: "failover.alive" });

    lab.silenceController(host);
    try {
      const silent = await failing.failureOf(host, (failure) => /does not answer/.test(failure.why ?? ""));
      cut.say(`${host} is ${silent.phase}: ${silent.why}`);
      expect(silent.phase).toBe("unproven");
      expect(await copies()).toEqual(itsVms.map(() => []));
      const confirmed = new Stopwatch();
      await failing.confirmOff(host, false);
      confirmed.say("the confirmation is accepted");
      await failing.answered(itsVms, confirmed);
      await expectEachRunsOnce(failing);
    } finally {
      lab.wakeController(host);
      lab.breakPower(host, undefined);
    }
    await failing.allReturn();
    await expectEachRunsOnce(failing);
  });
});

describe.skipIf(!isRoot)("a silent host without a migration address in the inventory", { timeout: caseMs }, () => {
  let failing: FailingHosts;

  beforeAll(async () => {
    failing = await FailingHosts.up(`unnamed${process.pid}`, false);
  });

  afterAll(async () => {
    await failing.down();
  });

  test("keeps its VMs while other hosts reach it in any network, and loses its power when none does", async () => {
    const { lab } = failing;
    const [host = ""] = await failing.copiesOf("vm1");
    await failing.protectedOn(host);
    const itsVms = await failing.vmsOn(host);
    const cut = new Stopwatch();
    await lab.setPortVlans("sw1", `p-${host}`, withoutManagement);
    const { why } = await failing.failureOf(host, isUnproven);
    cut.say(`${host} is unproven: ${why}`);
    expect(why).toMatch(/reaches the host through another network/);
    await sleep(fenceAfterMs);
    expect(lab.hostPower(host)).toBe("on");

    const alone = new Stopwatch();
    await lab.setPortVlans("sw1", `p-${host}`, []);
    await failing.isOff(host);
    alone.say(`the power of ${host} is cut`);
    await failing.answered(itsVms, alone);
    await expectEachRunsOnce(failing);
    await lab.setPortVlans("sw1", `p-${host}`, undefined);
    await failing.allReturn();
    await expectEachRunsOnce(failing);
  });
});
