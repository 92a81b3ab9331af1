import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { VmObservation } from "@trunkline/model";
import { topTalkers } from "./fabric-load.ts";

const vm = (name: string, txBps: number | null, rxBps: number | null, isLastSeen = false): VmObservation =>
  ({ name, host: hostName("h1"), txBps, rxBps, isLastSeen }) as VmObservation;

it("the list of top talkers contains the VMs with the most traffic, without VMs whose traffic is unknown", () => {
  const vms = [
    vm("quiet", 1, 1),
    vm("reader", 0, 900),
    vm("new", null, null),
    vm("gone", 9e9, 0, true),
    vm("sender", 800, 50),
  ];
  expect(topTalkers({ vms }, "2").map(({ vm: name }) => name)).toEqual(["reader", "sender"]);
  expect(() => topTalkers({ vms }, "many")).toThrow('--top needs a number of VMs, not "many"');
});
