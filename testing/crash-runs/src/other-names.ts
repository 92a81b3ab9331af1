/** Gives a simulated host another name for its bridge, and finds definitions with names of another host. */
import { SeededRandom } from "@trunkline/simulator";
import type { ClusterSpec, SimulatedCluster } from "@trunkline/simulator";

const [common, own] = ["br0", "br-lan"];
/** The draw has its own random sequence, so that the rest of a run stays the same. */
const apart = 7_000_003;

export function withOtherBridge(seed: number, spec: ClusterSpec): ClusterSpec {
  const random = new SeededRandom(seed + apart);
  const host = random.next() < 0.3 ? spec.hosts[random.below(spec.hosts.length)] : undefined;
  return host === undefined ? spec : withRenamedBridge(spec, host.name);
}

export const withRenamedBridge = (spec: ClusterSpec, name: string): ClusterSpec => ({
  ...spec,
  hosts: spec.hosts.map((host) => {
    if (host.name !== name) return host;
    const uplinks = host.bridges?.[0]?.uplinks ?? [{ name: "up0", vlans: { kind: "trunk", trunks: "all" } }];
    return { ...host, bridges: [{ name: own, uplinks }], names: { networks: { [common]: own } } };
  }),
  vms: spec.vms.map((vm) =>
    vm.host === name ? { ...vm, nics: (vm.nics ?? [{ vlans: [10] }]).map((nic) => ({ ...nic, bridge: own })) } : vm,
  ),
});

export function* danglingNames({ hosts }: SimulatedCluster): Generator<string> {
  for (const { name, spec, shared, definitions } of hosts)
    for (const { vm, disks } of definitions.values()) {
      for (const { bridge } of vm.nics)
        if (!shared.network.hasBridge(name, bridge)) yield `${name} lacks the bridge ${bridge} of ${vm.name}`;
      for (const { path } of disks.values())
        if (shared.storage.find(spec, path) === undefined) yield `${name} lacks the file ${path} of ${vm.name}`;
    }
}
