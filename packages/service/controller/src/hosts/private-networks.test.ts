import { known } from "@trunkline/migration";
import { hostName, vmId } from "@trunkline/model";
import type { Snapshot } from "@trunkline/model";
import type { HostLink, World } from "@trunkline/ports";
import { VirtualClock } from "@trunkline/simulator";
import { expect, test } from "vitest";
import { withKnowledge } from "../knowledge/knowledge.ts";
import { PrivateNetworks } from "./private-networks.ts";

const host = hostName("h1");
const macOf = (vm: number): string => `:54:00:00:00:0${vm}`;
const link = (name: string, more: Partial<HostLink>): HostLink => ({
  name,
  mtu: 1_500,
  isUp: true,
  isVlanAware: false,
  ...more,
});

/** Each step names the VMs that still run on the host. All are connected to br0. */
function groupsAfter(hasUplink: boolean, maintenance: string, ...steps: readonly (readonly number[])[]): unknown {
  const world = withKnowledge({ clock: new VirtualClock() } as unknown as World);
  const networks = new PrivateNetworks(world, () => []);
  for (const step of steps) {
    const taps = step.map((vm) => link(`vnet${vm}`, { kind: "tun", master: "br0", mac: `fe${macOf(vm)}` }));
    const uplinks = hasUplink ? [link("eth0", { master: "br0" })] : [];
    world.knowledge.recordLinks(host, known([link("br0", { kind: "bridge" }), ...uplinks, ...taps]));
    const vms = step.map((vm) => {
      const id = vmId(`00000000-0000-4000-8000-00000000000${vm}`);
      return { id, name: `vm${vm}`, host, power: "running", macs: [`52${macOf(vm)}`] };
    });
    networks.update({ hosts: [{ name: host, maintenance }], vms } as unknown as Snapshot);
  }
  return networks.rules.map(({ vms }) => vms.map(({ name }) => name).join());
}

test("only the VMs of a bridge without an uplink stay together", () => {
  expect([groupsAfter(false, "no", [1, 2]), groupsAfter(true, "no", [1, 2])]).toEqual([["vm1,vm2"], []]);
});

test("a VM that an evacuation has migrated stays in its group, but not one that a person has taken away", () => {
  expect(groupsAfter(false, "entering", [1, 2, 3], [3])).toEqual(["vm1,vm2,vm3"]);
  expect(groupsAfter(false, "no", [1, 2, 3], [2, 3])).toEqual(["vm2,vm3"]);
  expect(groupsAfter(false, "entering", [1, 2], [])).toEqual([]);
});

test("a controller that starts during an evacuation finds the members that have left", () => {
  const world = withKnowledge({ clock: new VirtualClock() } as unknown as World);
  const vms = [1, 2].map((vm) => {
    const on = hostName(`h${vm}`);
    const tap = link("vnet0", { kind: "tun", master: "br0", mac: `fe${macOf(vm)}` });
    world.knowledge.recordLinks(on, known([link("br0", { kind: "bridge" }), tap]));
    const id = vmId(`00000000-0000-4000-8000-00000000000${vm}`);
    return { id, name: `vm${vm}`, host: on, power: "running", macs: [`52${macOf(vm)}`] };
  });
  const hosts = vms.map(({ host: name }) => ({ name, maintenance: name === host ? "entering" : "no" }));
  const groupsWith = (away: typeof vms): unknown => {
    const networks = new PrivateNetworks(world, () => away.map(({ id }) => id));
    networks.update({ hosts, vms } as unknown as Snapshot);
    return networks.rules.map((rule) => rule.vms.map(({ name }) => name).join());
  };
  expect([groupsWith(vms.slice(1)), groupsWith([])]).toEqual([["vm1,vm2"], []]);
});

test("the VMs with isolated ports stay together, without the other VMs of their bridge", () => {
  const world = withKnowledge({ clock: new VirtualClock() } as unknown as World);
  const taps = [1, 2, 3].map((vm) =>
    link(`vnet${vm}`, { kind: "tun", master: "br0", mac: `fe${macOf(vm)}`, ...(vm < 3 && { isIsolated: true }) }),
  );
  world.knowledge.recordLinks(host, known([link("br0", { kind: "bridge" }), link("eth0", { master: "br0" }), ...taps]));
  const vms = [1, 2, 3].map((vm) => ({
    id: `${vm}`,
    name: `vm${vm}`,
    host,
    power: "running",
    macs: [`52${macOf(vm)}`],
  }));
  const networks = new PrivateNetworks(world, () => []);
  networks.update({ hosts: [{ name: host, maintenance: "no" }], vms } as unknown as Snapshot);
  expect(networks.rules.map((rule) => rule.vms.map(({ name }) => name).join())).toEqual(["vm1,vm2"]);
});
