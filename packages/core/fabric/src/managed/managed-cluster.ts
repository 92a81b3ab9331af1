/**
 * Makes the hosts, cables and VMs of a cluster of Proxmox VE or vSphere part of a fabric. The reading takes precedence
 * over a description of the same hosts and VMs. A NIC whose VLAN is unknown cannot be part of a fabric, so the fabric's
 * findings say nothing about it: `unknownNics` and `managedNicChecks` report it.
 */
import { defined, remembered } from "@trunkline/model";
import type { ManagedHost, ManagedNetwork, ManagedVm, ManagerReading } from "@trunkline/model";
import { indexFabric } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import type { Device, Endpoint, Fabric, Nic, PortHint, Segment } from "../fabric.ts";
import { portHintsOf } from "../imports/port-hints.ts";
import { renamed } from "../imports/sound/renamed.ts";
import { vlanOnSwitches } from "../layer-two/nic-exits.ts";
import { deviceNamed } from "../names.ts";
import type { FabricEnd } from "../ports.ts";
import { withHostCables } from "./host-cables.ts";
import { hostDevice } from "./host-device.ts";
import { doubtAbout, nicKey, vlansOfNic } from "./nic-places.ts";
import type { NicVlans } from "./nic-places.ts";

export interface ManagedFabric {
  readonly fabric: Fabric;
  /** Uplinks whose switch port is unknown. */
  readonly openUplinks: readonly FabricEnd[];
  /** Connected NICs of running VMs whose VLANs are not all known, as `VM/NIC`. */
  readonly unknownNics: readonly { readonly name: string; readonly why: string }[];
}

/** @param hints neighbours of switch ports, in addition to the hints that the ports of `base` have. */
export function withManagedCluster(
  base: Fabric,
  reading: ManagerReading,
  hints: readonly PortHint[] = [],
): ManagedFabric {
  const named = withHostNames(base, reading.hosts);
  const cabled = withHostCables(named, reading.hosts, [...portHintsOf(named), ...hints]);
  const wiring = indexFabric({ ...cabled, endpoints: [], flows: [] });
  const understood = new Map<string, ManagedNetwork>(
    reading.hosts.flatMap(({ network }) =>
      network.networks.flatMap((one) => (one.unknown === undefined ? [[one.name, one] as const] : [])),
    ),
  );
  const hosts = new Map<string, ManagedHost>(reading.hosts.map((host) => [host.name, host]));
  const others = cabled.devices.filter(({ name }) => !hosts.has(name));
  const devices = reading.hosts.map((host) => hostDevice(wiring, reading, host, understood));
  const index = indexFabric({ ...wiring.fabric, devices: [...others, ...devices] });
  const segments = new Segments(index);
  const { endpoints, unknownNics } = endpointsOf(index, reading, named, segments);
  const withMigration = devices.map((device) => withMigrationInterface(index, device, hosts, segments));
  const vms = new Set(endpoints.map(({ name }) => name));
  const clusters = named.clusters
    .filter(({ name }) => name !== reading.cluster)
    .map((cluster) => ({ ...cluster, hosts: cluster.hosts.filter((host) => !hosts.has(host)) }))
    .filter((cluster) => cluster.hosts.length > 0);
  return {
    fabric: {
      ...cabled,
      devices: [...others, ...withMigration],
      segments: segments.all(),
      endpoints: [...named.endpoints.filter(({ name }) => !vms.has(name)), ...endpoints],
      clusters: [...clusters, { name: reading.cluster, hosts: [...hosts.keys()] }],
    },
    openUplinks: devices.flatMap(({ name, ports }) =>
      ports.flatMap((port) => (port.hasUnknownCable && port.knowledge ? [{ device: name, port: port.name }] : [])),
    ),
    unknownNics,
  };
}

/** Gives described hosts the names that their manager uses. A description may name a host without its domain. */
function withHostNames(base: Fabric, hosts: readonly ManagedHost[]): Fabric {
  const taken = new Set(base.devices.map(({ name }) => name));
  const unmatched = hosts.map(({ name }): string => name).filter((name) => !taken.has(name));
  const devices = new Map<string, string>();
  for (const { name, kind } of base.devices) {
    const host =
      kind === "host" && hosts.every((one) => one.name !== name) ? deviceNamed(unmatched, [name]) : undefined;
    if (host === undefined || taken.has(host)) continue;
    taken.add(host);
    devices.set(name, host);
  }
  return devices.size === 0 ? base : renamed(base, { devices });
}

/** Finds the segment of a VLAN at a host, and creates the segments that the fabric lacks. */
class Segments {
  readonly #index: FabricIndex;
  readonly #added = new Map<number, Segment>();

  constructor(index: FabricIndex) {
    this.#index = index;
  }

  of(vlan: number, host: string): string {
    const [known] = this.#index.segmentsOfVlan(vlan, host);
    return (known ?? remembered(this.#added, vlan, () => this.#created(vlan))).name;
  }

  all(): readonly Segment[] {
    return [...this.#index.fabric.segments, ...this.#added.values()];
  }

  /** Creates a segment for a VLAN number. Some sites may use the number for another segment. */
  #created(vlan: number): Segment {
    const { segments, sites } = this.#index.fabric;
    const isUsedAt = (site: string): boolean =>
      segments.some((one) => (one.vlanBySite?.[site] ?? one.vlan) === vlan && (one.sites?.includes(site) ?? true));
    const free = sites.map(({ name }) => name).filter((site) => !isUsedAt(site));
    let name = `vlan-${vlan}`;
    for (let number = 2; this.#index.segment(name) !== undefined; number += 1) name = `vlan-${vlan}-${number}`;
    return { name, vlan, subnets: [], ...(free.length < sites.length && { sites: free }) };
  }
}

function endpointsOf(
  index: FabricIndex,
  reading: ManagerReading,
  described: Fabric,
  segments: Segments,
): Pick<ManagedFabric, "unknownNics"> & { readonly endpoints: readonly Endpoint[] } {
  const hosts = new Map(reading.hosts.map((host) => [host.name, host]));
  const documented = new Map(described.endpoints.map((endpoint) => [endpoint.name, endpoint]));
  const cached = new Map<string, NicVlans>();
  const unknownNics: { name: string; why: string }[] = [];
  const endpointOf = (vm: ManagedVm, host: ManagedHost): Endpoint => {
    if (vm.nicsUnknown !== undefined) unknownNics.push({ name: vm.name, why: vm.nicsUnknown });
    const connected = vm.nics.filter(({ isConnected }) => isConnected);
    const nics = connected.flatMap((nic) => {
      const key = `${host.name}\u0000${nicKey(nic)}`;
      const { vlans, unknown } = remembered(cached, key, () => ({
        unknown: doubtAbout(host, nic),
        ...vlansOfNic(index, reading, host, nic),
      }));
      if (unknown !== undefined) unknownNics.push({ name: `${vm.name}/${nic.name}`, why: unknown });
      return vlans.map(({ place, vlan }): Nic => {
        const segment = segments.of(vlan, host.name);
        const known = documented.get(vm.name)?.nics.find((other) => other.segment === segment);
        const reported = vlans.length === 1 ? nic.addresses : [];
        const addresses = reported.length > 0 ? reported : (known?.addresses ?? []);
        return { ...known, ...place, ...defined({ mac: nic.mac }), segment, addresses };
      });
    });
    return { name: vm.name, kind: "vm", device: host.name, nics, memoryMiB: vm.memoryMiB };
  };
  const endpoints = reading.vms.flatMap((vm) => {
    const host = hosts.get(vm.host);
    // A new VM has no state until its first statistics arrive.
    const mayBeNew = vm.power === "other" && vm.wasRunning !== true;
    if (mayBeNew) unknownNics.push({ name: vm.name, why: "it is unknown whether the VM runs" });
    return host === undefined || vm.power === "shutoff" || mayBeNew ? [] : [endpointOf(vm, host)];
  });
  return { endpoints, unknownNics };
}

function withMigrationInterface(
  index: FabricIndex,
  device: Device,
  hosts: ReadonlyMap<string, ManagedHost>,
  segments: Segments,
): Device {
  const { migration, unknown } = hosts.get(device.name)?.network ?? {};
  if (migration === undefined || unknown !== undefined) return device;
  const { address, network, vlan: tag } = migration;
  const place =
    network === undefined ? undefined : { network, attachment: { bridge: network, ...defined({ vlan: tag }) } };
  const vlan = (place && vlanOnSwitches(index, device.name, place)) ?? tag;
  return vlan === undefined ? device : { ...device, migration: { segment: segments.of(vlan, device.name), address } };
}
