/** The results of packet tests in the checks of a Proxmox guest. No switch is known. */
import { emptyFabric, withManagedCluster } from "@trunkline/fabric";
import { checkManagedNetwork, nodeNetworks } from "@trunkline/migration";
import type { NodeTests } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { ManagedNic, ManagedVm, ManagerReading } from "@trunkline/model";
import { expect, test } from "vitest";

const node = (name: string, trunks: readonly number[]) => ({
  name,
  network: {
    uplinks: [{ name: "eno1", switch: "vmbr0", trunks, basis: "kernel" }],
    networks: [
      {
        name: "vmbr0",
        kind: "linux-bridge",
        switch: "vmbr0",
        vlan: 4095,
        defaultVlan: 1,
        active: ["eno1"],
        standby: [],
      },
    ],
  },
});

function worst(nic: Partial<ManagedNic>, states: Readonly<Record<string, "ok" | "missing">> | undefined): string {
  const nics = [{ name: "net0", network: "vmbr0", isConnected: true, addresses: [], ...nic }];
  const vm = { id: "1", name: "db", host: "pve1", power: "running", memoryMiB: 512, nics } as unknown as ManagedVm;
  const hosts = [node("pve1", [10, 20, 30]), node("pve2", [10, 20])];
  const reading = { product: "proxmox", cluster: "lab", hosts, vms: [vm] } as unknown as ManagerReading;
  const labels = new Map(nodeNetworks(reading).map(({ id, tag }) => [id, String(tag)]));
  const tests: NodeTests | undefined =
    states && ((id) => ({ state: states[labels.get(id) ?? ""] ?? "unknown", message: "" }));
  const { fabric } = withManagedCluster(emptyFabric, reading);
  const { checks } = checkManagedNetwork({ reading, vm, target: hostName("pve2"), fabric, tests }, 0);
  const ofVlans = checks.filter(({ rule }) => rule.startsWith("vlan-"));
  return ["block", "unknown"].find((one) => ofVlans.some(({ severity }) => severity === one)) ?? "pass";
}

const many = Array.from({ length: 100 }, (_, at) => 100 + at);

test.each([
  ["without a login", { tag: 10 }, undefined, "unknown"],
  ["frames arrive", { tag: 10 }, { 10: "ok" }, "pass"],
  ["frames are lost", { tag: 10 }, { 10: "missing" }, "block"],
  ["nothing was tested", { tag: 10 }, {}, "unknown"],
  ["the settings lack the VLAN, whatever arrives", { tag: 30 }, { 30: "ok" }, "block"],
  ["one VLAN of a trunk is lost", { tag: 10, trunks: [20] }, { 10: "ok", 20: "missing" }, "block"],
  ["one VLAN of a trunk was not tested", { tag: 10, trunks: [20] }, { 10: "ok" }, "unknown"],
  ["a trunk has too many VLANs for a test", { tag: 10, trunks: many }, { 10: "ok" }, "unknown"],
  ["the NIC is not understood", { tag: 10, unknown: "passed through" }, { 10: "ok" }, "unknown"],
] as const)("%s", (_, nic, states, expected) => {
  expect(worst(nic, states)).toBe(expected);
});
