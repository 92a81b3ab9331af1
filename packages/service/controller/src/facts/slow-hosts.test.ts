/** Hosts that answer one after the other, as if the controller or its network were overloaded. */
import { hostName } from "@trunkline/model";
import { openHost } from "@trunkline/scheduler";
import type { HostName, InventoryHost } from "@trunkline/model";
import type { HostSurvey, Hypervisor } from "@trunkline/ports";
import { expect, it } from "vitest";
import { scriptedWorld } from "../moves/scripted-world.fixture.ts";
import { VirtualClock } from "@trunkline/simulator";
import { Collector } from "../hosts/collector.ts";

const answerMs = 60;

it("the collector does not query more hosts at once because all are slow, so that each answers before its timeout", async () => {
  const hosts = Array.from({ length: 300 }, (_, index): InventoryHost => ({
    name: hostName(`h${index}`),
    uri: `qemu+tcp://h${index}/system`,
  }));
  const { world } = scriptedWorld();
  const clock = new VirtualClock();
  let busyUntilMs = 0;
  const survey = async (_known: unknown, signal: AbortSignal): Promise<HostSurvey> => {
    busyUntilMs = Math.max(busyUntilMs, clock.nowMs()) + answerMs;
    await clock.sleep(busyUntilMs - clock.nowMs(), signal);
    return { ...figures, vms: [] };
  };
  const hypervisor = (host: HostName): Hypervisor => ({ ...world.hypervisor(hostName("h1")), host, survey });
  const none: readonly [] = [];
  const automation = { paused: false } as const;
  const collector = new Collector({
    world: { ...world, clock, hypervisor, inventory: { ...world.inventory, hosts } },
    intervalMs: 1_000_000,
    onEvents: () => undefined,
    intents: {
      stateOf: () => openHost,
      automation: () => automation,
      rules: { all: () => none },
      pools: { all: () => none },
    },
  });
  await clock.run(collector.refresh(new AbortController().signal));
  const { questions, failures } = collector.stats();
  await clock.run(collector.stop());
  expect({ questions, failures }).toEqual({ questions: hosts.length, failures: 0 });
});

const version = { major: 9, minor: 0, patch: 0 };
const figures = {
  hostname: "h",
  hostUuid: "11111111-2222-4333-8444-555555555555",
  arch: "x86_64",
  libvirtVersion: version,
  hypervisorVersion: version,
  cpuThreads: 2,
  cpuBusyNs: undefined,
  memoryMiB: 1_024,
  memoryFreeMiB: 512,
};
