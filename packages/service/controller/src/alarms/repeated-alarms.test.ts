import { expect, it } from "vitest";
import { TrunklineError } from "@trunkline/model";
import type { AlarmSender } from "@trunkline/ports";
import { never, phasesOf } from "../failover/failover.fixture.ts";
import type { Played } from "../failover/failover.fixture.ts";

/** @param play gets a function that waits, and returns the messages since its last call. */
async function withReceiver(
  automation: "manual" | "automatic",
  play: (played: Played, sentAfter: (ms: number) => Promise<readonly string[]>) => Promise<void>,
): Promise<void> {
  const sent: string[] = [];
  const sender: AlarmSender = {
    name: "webhook",
    wants: "changes",
    send: async ({ raised, ended }) =>
      void sent.push(...raised.map((one) => `${one.severity} ${one.kind}`), ...ended.map((one) => `end ${one.kind}`)),
  };
  const thresholds = { hostCpuRatio: 1, hostMemoryRatio: 1, storageRatio: 1 };
  const alarms = { senders: [sender], intervalMs: 30_000, holdMs: 60_000, ...thresholds };
  await phasesOf(
    async (played) => await play(played, async (ms) => (await played.clock.sleep(ms, never), sent.splice(0))),
    { automation, alarms },
  );
}

it.each(["manual", "automatic"] as const)(
  "with %s failover, each crash is sent once, and ends the acknowledgement",
  async (automation) => {
    await withReceiver(automation, async ({ cluster, service }, sentAfter) => {
      const { id } = cluster.vm("web1");
      const crashAlarm = async () => (await service.alarms.list(never)).find(({ kind }) => kind === "vm-crashed");
      for (const _ of [1, 2]) {
        cluster.outsider.killQemu("web1", "h1");
        expect(await sentAfter(90_000)).toEqual(["critical vm-crashed"]);
        expect(await crashAlarm()).not.toHaveProperty("acknowledged");
        await service.alarms.acknowledge(`vm-crashed:${id}`, "ann", "", never);
        if (automation === "manual") await service.vms.power(id, { action: "start" }, "ann", never);
        expect(await sentAfter(120_000)).toEqual([]);
        expect(await crashAlarm()).toMatchObject({ severity: "warning", acknowledged: { by: "ann" } });
      }
    });
  },
);

const failing = (fault: Error) => async (): Promise<never> => {
  throw fault;
};

it("an error of the store in real work is sent, and the alarm ends after the last error", async () => {
  await withReceiver("automatic", async ({ service, store }, sentAfter) => {
    expect(await sentAfter(120_000)).toEqual([]);
    const alarms = store.intents.alarms.bind(store.intents);
    Object.assign(store.intents, { alarms: failing(new TrunklineError("store.failed", "disk I/O error")) });
    expect(await sentAfter(120_000)).toContain("critical store-failed");
    expect(service.failover.status().verdict?.state).toBe("bad");
    Object.assign(store.intents, { alarms });
    expect(await sentAfter(240_000)).toContain("end store-failed");
    expect(service.failover.status().verdict?.state).toBe("good");
  });
});

it("damaged history is sent with the command that restores the store, and hides no other alarm", async () => {
  await withReceiver("automatic", async ({ cluster, service, store }, sentAfter) => {
    const damage = new TrunklineError("store.failed", "malformed", { details: { isDamaged: true } });
    Object.assign(store.disks, { summaries: failing(damage) });
    expect(await sentAfter(120_000)).toContain("critical store-failed");
    cluster.outsider.killQemu("web1", "h1");
    expect(await sentAfter(60_000)).toContain("critical vm-crashed");
    const alarm = (await service.alarms.list(never)).find(({ kind }) => kind === "store-failed");
    expect(alarm?.why).toContain("trunkline store restore FILE");
  });
});
