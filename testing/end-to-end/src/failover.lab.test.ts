/**
 * Real hosts lose their power: one with four VMs, two at once, and one during a migration. Each VM is restarted once on
 * another host with an intact disk, and does not start again when its host returns. Prints the time from the power cut to
 * the first answer of each VM. `TRUNKLINE_FAILOVER_ROUNDS` sets the number of repetitions of the first test.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { setTrap } from "./testing/faults.fixture.ts";
import { FailingHosts, Stopwatch, expectEachRunsOnce } from "./testing/failing-hosts.fixture.ts";

const isRoot = process.getuid?.() === 0;
const rounds = Number(process.env["TRUNKLINE_FAILOVER_ROUNDS"] ?? 1);
const caseMs = 600_000;
const { vms, hosts } = FailingHosts;
/** Slow enough that the power is cut before the copy ends. */
const slowRate = { maxRateBps: 20_000_000 } as const;

describe.skipIf(!isRoot)("hosts whose power is cut", { timeout: caseMs }, () => {
  let failing: FailingHosts;

  beforeAll(async () => {
    failing = await FailingHosts.up(`failover${process.pid}`);
  });

  afterAll(async () => {
    await failing.down();
  });

  test(
    "VMs of one host are restarted once on other hosts, and the failed host returns without VMs",
    async () => {
      const slowest: number[] = [];
      for (let round = 0; round < rounds; round += 1) {
        await failing.place(vms, "h1");
        await failing.protectedOn("h1");
        const cut = new Stopwatch();
        await failing.cutPower("h1");
        slowest.push(await failing.answered(vms, cut));
        await expectEachRunsOnce(failing);

        await failing.allReturn();
        await expectEachRunsOnce(failing);
        expect(await failing.vmsOn("h1")).toEqual([]);
      }
      const median = slowest.toSorted((a, b) => a - b)[Math.floor(slowest.length / 2)];
      process.stdout.write(`last answer, median of ${rounds}: ${median?.toFixed(1)} s\n`);
    },
    rounds * caseMs,
  );

  test("VMs of two hosts that fail at once are restarted on the third host", async () => {
    const counted = await Promise.all(hosts.map(async (host) => ({ host, count: (await failing.vmsOn(host)).length })));
    const [one = "", other = "", third = ""] = counted.toSorted((a, b) => b.count - a.count).map(({ host }) => host);
    for (const host of [one, other]) await failing.protectedOn(host);
    const cut = new Stopwatch();
    await Promise.all([failing.cutPower(one), failing.cutPower(other)]);
    await failing.answered(vms, cut);
    await expectEachRunsOnce(failing);
    expect(await failing.vmsOn(third)).toEqual(vms);
    await failing.allReturn();
    await expectEachRunsOnce(failing);
  });

  test.each([
    { failedHost: "source", when: "during the copy", endsOn: ["target", "third"] },
    { failedHost: "target", when: "during the copy", endsOn: ["source"] },
    { failedHost: "source", when: "while the guest resumes on the target", endsOn: ["target"] },
    { failedHost: "target", when: "while the guest resumes on the target", endsOn: ["source", "third"] },
  ] as const)(
    "a migration whose $failedHost fails $when leaves one running VM",
    async ({ failedHost, when, endsOn }) => {
      const { lab, service } = failing;
      const [source = ""] = await failing.copiesOf("vm1");
      const [target = "", third = ""] = hosts.filter((host) => host !== source);
      const place = { source, target, third };
      for (const host of [source, target]) await failing.protectedOn(host);
      let cut = new Stopwatch();
      const inject = (): void => {
        // Stops the controller, which could otherwise send further calls before the power is off.
        service.signal("SIGSTOP");
        lab.switchPower(place[failedHost], "cut");
        cut = new Stopwatch();
      };
      const isCopying = when === "during the copy";
      const trap = isCopying ? undefined : await setTrap(lab, target, "resumed", inject);
      const id = await service.request("vm1", target, isCopying ? slowRate : {});
      if (isCopying) await service.reaches(id, "copying").then(inject);
      await trap?.sprung;
      await failing.isOff(place[failedHost]);
      service.signal("SIGCONT");
      await trap?.disarm().catch(() => undefined);
      await failing.answered(vms, cut);
      const { report } = await service.endOf(id);
      cut.say(`the move is ${report?.outcome}, by its report the VM runs on ${report?.runsOn}`);
      await expectEachRunsOnce(failing);
      const [runsOn] = await failing.copiesOf("vm1");
      expect(endsOn.map((part) => place[part])).toContain(runsOn);
      await failing.allReturn();
      await expectEachRunsOnce(failing);
    },
  );
});
