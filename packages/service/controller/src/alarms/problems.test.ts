/** The list of problems, its events and the messages to a receiver, with the default hold time. */
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { AlarmSender, Clock, World } from "@trunkline/ports";
import type { VirtualClock } from "@trunkline/simulator";
import { never, phasesOf, web1 } from "../failover/failover.fixture.ts";
import type { Played } from "../failover/failover.fixture.ts";
import { replaced } from "../metrics/measured-ports.ts";

const vms = [web1, { ...web1, name: "db" }];
const limits = { intervalMs: 60_000, holdMs: 60_000, hostCpuRatio: 1, hostMemoryRatio: 1, storageRatio: 1 };

async function play(act: (played: Played, sent: readonly string[]) => Promise<void>): Promise<void> {
  const sent: string[] = [];
  const send: AlarmSender["send"] = async ({ raised, ended }) => {
    sent.push(...raised.map(({ id, severity }) => `${severity} ${id}`), ...ended.map(({ id }) => `ended ${id}`));
  };
  const senders = [{ name: "test", wants: "changes", send }] as const;
  await phasesOf(async (played) => await act(played, sent), { vms, alarms: { ...limits, senders } });
}

const titlesOf = async ({ service }: Played): Promise<readonly string[]> =>
  ((await service.problems.list(never)).problems ?? []).map(({ severity, title }) => `${severity}: ${title}`);

async function until({ clock }: Played, isMet: () => boolean): Promise<void> {
  for (let tenths = 0; tenths < 3_000 && !isMet(); tenths += 1) await clock.sleep(100, never);
  expect(isMet()).toBe(true);
}

it("a failover is one alarm that is sent at once, and ends with an offer to return the VMs", async () => {
  await play(async (played, sent) => {
    const { cluster, clock, service } = played;
    expect(await titlesOf(played)).toEqual([]);
    cluster.turnOff("h1");
    await until(played, () => service.failover.status().hosts.some(({ proof }) => proof !== null));
    await clock.sleep(1_000, never);
    expect(sent).toEqual(["critical host-silent:h1"]);
    await clock.sleep(60_000, never);
    expect(await titlesOf(played)).toEqual(["warning: h1 has failed; 2 VMs restarted on other hosts"]);
    const listed = service.failover.withoutOldCopies(service.cluster.snapshot()).vms;
    expect(listed.map(({ name }) => name).toSorted()).toEqual(["db", "web1"]);

    cluster.turnOn("h1");
    await clock.sleep(400_000, never);
    expect(await titlesOf(played)).toEqual(["info: h1 is back, and 2 VMs can return to it"]);
    await service.hosts.returnVms(hostName("h1"), "ann", never);
    await clock.sleep(120_000, never);
    expect([cluster.runningOn("web1"), cluster.runningOn("db"), await titlesOf(played)]).toEqual([["h1"], ["h1"], []]);
    expect(sent).toEqual(["critical host-silent:h1", "ended host-silent:h1"]);
  });
});

it("a hung libvirtd is an event within a second after it is known, and a message only after the hold time", async () => {
  await play(async (played, sent) => {
    const { cluster, clock, service, store } = played;
    const summaries = async () =>
      (await store.events.since(0, 1_000)).flatMap(({ event }) => (event.kind === "problems" ? [event.summary] : []));
    const before = (await summaries()).length;
    await clock.sleep(600_000, never);
    expect(await summaries()).toHaveLength(before);
    cluster.hangDaemon("h1");
    await until(played, () => service.cluster.snapshot().hosts[0]?.reach.kind === "unreachable");
    await clock.sleep(1_000, never);
    expect([(await summaries()).at(-1), sent]).toEqual([expect.stringContaining("1 critical"), []]);
    await clock.sleep(limits.holdMs, never);
    expect(sent).toContain("critical host-silent:h1");
  });
});

it("an ordered evacuation raises no problem at any moment", async () => {
  await play(async (played) => {
    await played.service.hosts.enterMaintenance(hostName("h1"), "ann", {});
    for (let second = 0; second < 90; second += 1) {
      await played.clock.sleep(1_000, never);
      expect(await titlesOf(played)).toEqual([]);
    }
    expect(played.cluster.runningOn("web1")).not.toEqual(["h1"]);
  });
});

it("a controller whose timers are late for most of a minute reports itself, and no host", async () => {
  let lateMs = 0;
  const worldOf = (world: World, clock: VirtualClock): World => {
    const sleep: Clock["sleep"] = async (ms, signal) => await clock.sleep(ms + lateMs, signal);
    return replaced(world, { clock: replaced<Clock>(clock, { sleep }) });
  };
  await phasesOf(
    async (played) => {
      const titlesAfter = async (ms: number): Promise<readonly string[]> => {
        lateMs = ms;
        await played.clock.sleep(130_000, never);
        return await titlesOf(played);
      };
      expect(await titlesAfter(2_000)).toEqual(["warning: the controller is overloaded"]);
      expect(await titlesAfter(200)).toEqual([]);
    },
    { worldOf },
  );
});
