/** Adds to the fabric what a running controller has measured, and what operators have set. Pure. */
import { uplinkOf, withSettings } from "@trunkline/fabric";
import type { Fabric, FabricSettings, HostCard, MeasuredVm } from "@trunkline/fabric";
import type { HostNetwork, InventoryHost } from "@trunkline/model";
import { cardsBelow, cardsOf } from "../discovery/cards.ts";
import { sharedNetworks } from "../discovery/shared-networks.ts";
import type { Learned } from "../knowledge/knowledge.ts";
import type { LoadOfLink } from "./port-loads.ts";

export interface NetworkSettings extends FabricSettings {
  readonly measureTraffic: boolean;
  readonly sampleIntervalMs: number;
  /** Absent or 0: the networks of the hosts are tested only after changes and on request. */
  readonly testIntervalMs?: number;
}

export interface Counters {
  readonly loadOf?: LoadOfLink | undefined;
  readonly vms?: readonly MeasuredVm[];
}

/** With more sampled VMs, a fabric for some VMs has only their flows. Routing 100,000 flows takes seconds. */
const wholeFabricVms = 1_000;

/** @param subjects the VMs that the fabric is built for. Empty: all. */
export function withLearned(
  fabric: Fabric,
  { settings, cards = [], traffic }: Learned,
  { vms = [], loadOf }: Counters,
  subjects: readonly { readonly name: string }[],
): Fabric {
  const isWhole = subjects.length === 0 || (traffic?.vms.size ?? 0) <= wholeFabricVms;
  const near = new Set(
    isWhole ? [] : subjects.flatMap((vm) => [vm, ...(traffic?.vms.get(vm.name)?.peers ?? [])].map(({ name }) => name)),
  );
  const devices = new Set(cards.length === 0 ? [] : fabric.devices.map(({ name }) => name));
  const measured = {
    vms:
      traffic === undefined
        ? vms
        : vms.map((vm) => (isWhole || near.has(vm.name) ? { ...vm, ...traffic.vms.get(vm.name) } : vm)),
    gateways: traffic?.gateways ?? [],
    cards: cards
      .filter(({ device }) => devices.has(device))
      .map((card) => ({ ...card, load: loadOf?.(uplinkOf(card)) })),
  };
  const whole = vms.length === 0 && cards.length === 0 ? fabric : { ...fabric, measured };
  return settings === undefined ? whole : withSettings(whole, settings);
}

/** Returns the connected cards. A host's migration cards are those for migrations to the next host in the list. */
export function hostCards(
  hosts: readonly { readonly host: InventoryHost; readonly network: HostNetwork }[],
): readonly HostCard[] {
  // A host without VMs will use the bridges that VMs use elsewhere.
  const vmBridges = new Set(
    hosts.flatMap(({ network }) =>
      network.devices.flatMap(({ kind, master }) => (kind === "tun" ? (master ?? []) : [])),
    ),
  );
  return hosts.flatMap(({ host, network }, at) => {
    const { devices } = network;
    const partner = hosts[(at + 1) % hosts.length]?.network ?? network;
    const address = host.migration?.address ?? sharedNetworks(network, partner)[0]?.sourceAddress;
    const below = (names: readonly string[]): readonly string[] => names.flatMap((name) => cardsBelow(network, name));
    const ofMigrations = below(
      devices.flatMap(({ name, addresses }) => (addresses.some((one) => one.address === address) ? [name] : [])),
    );
    const ofVms = below([...vmBridges]);
    return cardsOf(network).map((port) => ({
      device: host.name,
      port,
      capacityBps: devices.find(({ name }) => name === port)?.speedBps,
      carriesVms: ofVms.length === 0 || ofVms.includes(port),
      carriesMigrations: ofMigrations.length === 0 || ofMigrations.includes(port),
    }));
  });
}
