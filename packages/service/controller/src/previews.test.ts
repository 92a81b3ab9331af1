/** An action follows its dry run, although another host has become better in between. */
import { expect, test } from "vitest";
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { manualBalance } from "./default-settings.ts";
import { Service } from "./index.ts";

const never = new AbortController().signal;
const [h1, h2] = [hostName("h1"), hostName("h2")];
const rule = { name: "leave", kind: "off", level: "must", vms: ["app"], hosts: [h1] } as const;

const subjects = {
  evacuation: {
    preview: async ({ hosts }: Service) => await hosts.previewEvacuation(h1, never),
    act: async ({ hosts }: Service) => await hosts.enterMaintenance(h1, "ann"),
  },
  rule: {
    preview: async ({ rules }: Service) => await rules.preview(rule, never),
    act: async ({ rules }: Service) => await rules.add(rule, "ann"),
  },
};

async function hostAfter(
  subject: keyof typeof subjects,
  hasPreview: boolean,
  newcomerMiB: number,
  requests = 1,
): Promise<readonly string[]> {
  const clock = new VirtualClock();
  const names = ["h1", "h2", "h3"];
  const cluster = new SimulatedCluster({
    hosts: names.map((name, at) => ({
      name,
      memoryMiB: 16_384,
      cpuThreads: 8,
      migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
    })),
    ...oneSwitch(names, 10e9),
    vms: [
      { name: "app", host: h1, memoryMiB: 4_096 },
      { name: "newcomer", host: h2, memoryMiB: newcomerMiB, isStopped: true },
    ],
    seed: 1,
    clock,
  });
  const store = await openStore({ path: ":memory:", clock });
  const { world } = cluster.connect("controller");
  const balance = { ...manualBalance, automation: "full" } as const;
  const service = new Service({
    world,
    store,
    balance,
    as: "service",
    observeIntervalMs: 5_000,
    maxMoves: 2,
    log: silentLog,
  });
  const play = async (): Promise<void> => {
    await service.start();
    if (hasPreview) await subjects[subject].preview(service);
    await service.vms.power(cluster.vm("newcomer").id, { action: "start", host: h2 }, "ann", never);
    for (let request = 0; request < requests; request += 1) {
      await subjects[subject].act(service).catch((error: unknown) => {
        if (!(error instanceof Error && "code" in error && error.code === "plan.changed")) throw error;
      });
      await clock.sleep(120_000, never);
    }
    await service.stop(AbortSignal.abort());
  };
  await clock.run(play());
  await store.close();
  return cluster.runningOn("app");
}

test.each(["evacuation", "rule"] as const)(
  "%s: the VM goes to the previewed target, or stays until the next request",
  async (subject) => {
    expect(await hostAfter(subject, true, 4_096)).toEqual(["h2"]);
    expect(await hostAfter(subject, false, 4_096)).toEqual(["h3"]);
    expect(await hostAfter(subject, true, 14_000)).toEqual(["h1"]);
    expect(await hostAfter(subject, true, 14_000, 2)).toEqual(["h3"]);
  },
);
