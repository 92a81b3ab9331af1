/** An action follows its dry run, although another host has become better in between. */
import { beforeEach, expect, test } from "vitest";
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { manualBalance } from "./default-settings.ts";
import { Service } from "./index.ts";
import { defaultMoveOptions } from "./moves/planned-verdict.ts";

const never = new AbortController().signal;
const [h1, h2] = [hostName("h1"), hostName("h2")];
/** What the actions of the current test have told the user. */
const reasons: (string | undefined)[] = [];
beforeEach(() => void reasons.splice(0));

const rule = { name: "leave", kind: "off", level: "must", vms: ["app"], hosts: [h1] } as const;

const batch = { moves: [{ vm: "app", after: [] }], onFailure: "stop", options: defaultMoveOptions } as const;
const move = { ...defaultMoveOptions, vm: "app" };

const subjects = {
  batch: {
    preview: async ({ batches }: Service) => await batches.preview(batch, never),
    act: async ({ batches }: Service) => await batches.request(batch, "ann", never),
  },
  migration: {
    preview: async ({ moves }: Service) => await moves.preview(move, never),
    act: async ({ moves }: Service) => reasons.push((await moves.request(move, "ann")).request.choice?.why),
  },
  // The command prints the plan again before it enters maintenance.
  "evacuation by command": {
    preview: async ({ hosts }: Service) => await hosts.previewEvacuation(h1, never),
    act: async ({ hosts }: Service) => {
      const { waves, blocked } = await hosts.previewEvacuation(h1, never, { keepsTargets: true });
      reasons.push(waves[0]?.[0]?.target ?? blocked[0]?.why);
      return await hosts.enterMaintenance(h1, "ann");
    },
  },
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
        if (!(
          error instanceof Error &&
          "code" in error &&
          ["plan.changed", "batch.refused"].includes(String(error.code))
        ))
          throw error;
      });
      await clock.sleep(120_000, never);
    }
    await service.stop(AbortSignal.abort());
  };
  await clock.run(play());
  await store.close();
  return cluster.runningOn("app");
}

test.each(["evacuation", "evacuation by command", "batch", "rule"] as const)(
  "%s: the VM goes to the previewed target, or stays until the next request",
  async (subject) => {
    expect(await hostAfter(subject, true, 4_096)).toEqual(["h2"]);
    expect(await hostAfter(subject, false, 4_096)).toEqual(["h3"]);
    expect(await hostAfter(subject, true, 14_000)).toEqual(["h1"]);
    expect(await hostAfter(subject, true, 14_000, 2)).toEqual(["h3"]);
  },
);

test("the plan that the command prints names the previewed target, or why it is lost", async () => {
  await hostAfter("evacuation by command", true, 4_096);
  await hostAfter("evacuation by command", true, 14_000);
  expect(reasons).toEqual(["h2", expect.stringMatching(/h2 has \d+ MiB left.*h3 was not in the accepted plan/)]);
});

test("a single migration says that its best target is not the previewed one", async () => {
  await hostAfter("migration", true, 4_096);
  await hostAfter("migration", false, 4_096);
  expect(reasons.map((why) => why?.includes("the dry run showed h2"))).toEqual([true, false]);
});
