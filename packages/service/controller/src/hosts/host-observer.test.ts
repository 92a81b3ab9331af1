import { hostName } from "@trunkline/model";
import type { HostReach } from "@trunkline/model";
import { Deadlines, Slots } from "@trunkline/ports";
import type { HostSurvey, Hypervisor } from "@trunkline/ports";
import { VirtualClock } from "@trunkline/simulator";
import { expect, it } from "vitest";
import { scriptedWorld } from "../moves/scripted-world.fixture.ts";
import { HostObserver } from "./host-observer.ts";

const survey: HostSurvey = {
  hostname: "h1",
  hostUuid: "11111111-2222-4333-8444-555555555555",
  arch: "x86_64",
  libvirtVersion: { major: 12, minor: 8, patch: 0 },
  hypervisorVersion: { major: 11, minor: 1, patch: 2 },
  cpuThreads: 2,
  cpuBusyNs: undefined,
  memoryMiB: 1_024,
  memoryFreeMiB: 512,
  vms: [],
};
const timeoutMs = 40;

/** The first survey of the host takes several times as long as its timeout. */
async function reachOf(isBusy: boolean, lostRatio = 0): Promise<HostReach["kind"]> {
  const { world } = scriptedWorld();
  const clock = new VirtualClock();
  const slow = async (_known: unknown, signal: AbortSignal): Promise<HostSurvey> => {
    await clock.sleep(6 * timeoutMs, signal);
    return survey;
  };
  const hypervisor = (): Hypervisor => ({
    ...world.hypervisor(hostName("h1")),
    survey: slow,
    isBusy: () => isBusy,
  });
  const observer = new HostObserver(
    { name: hostName("h1"), uri: "qemu:///system" },
    {
      world: { ...world, clock, hypervisor },
      intervalMs: 1_000_000,
      deadlines: new Deadlines(clock, { afterMs: timeoutMs, momentMs: 1 }),
      slots: new Slots(1),
      ownDelay: {
        get lostMs() {
          return clock.nowMs() * lostRatio;
        },
      },
      onReading: () => undefined,
    },
  );
  await clock.run(observer.ask());
  const { kind } = observer.reading.observation.reach;
  await clock.run(observer.stop());
  return kind;
}

it("a host may exceed the timeout only while its libvirt starts and probes its emulators", async () => {
  expect([await reachOf(true), await reachOf(false)]).toEqual(["up", "unreachable"]);
});

it("a controller that could not work does not blame the host, unless it had enough time in all", async () => {
  expect([await reachOf(false, 0.95), await reachOf(false, 0.5)]).toEqual(["up", "unreachable"]);
});
