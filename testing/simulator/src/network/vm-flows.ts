/** Steady traffic between running VMs. Between VLANs, it passes the device of the clients, which is the router. */
import { remembered } from "@trunkline/model";
import type { SampledFlow } from "@trunkline/ports";
import type { Vm } from "../host/vm.ts";
import type { Wire } from "./wire.ts";

const routerMac = "02:00:00:00:ff:01";
/** From the range for documentation (RFC 5737). */
const clientAddress = "198.51.100.7";

interface Switches {
  readonly clientsAt: string | undefined;
  path(from: string, to: string, vlan: undefined): { readonly wires: readonly number[] } | undefined;
  announce(device: string, port: string, mac: string, vlan: number): void;
}

interface Talk {
  readonly peer: Vm;
  readonly bps: number;
}

const vlanOf = ({ nics }: Vm): number | undefined => nics[0]?.vlans[0];

const addressOf = ({ address, nics }: Vm): string =>
  address ?? [10, ...(nics[0]?.mac.split(":").slice(-3) ?? []).map((byte) => Number.parseInt(byte, 16))].join(".");

export class VmFlows {
  readonly #network: Switches;
  readonly #wire: Wire;
  readonly #running = new Map<string, readonly Vm[]>();
  readonly #talks = new Map<Vm, Talk[]>();
  readonly #loads: (readonly [wire: number, bps: number])[] = [];
  #hasPeers = false;

  constructor(network: Switches, wire: Wire) {
    this.#network = network;
    this.#wire = wire;
  }

  setRunning(host: string, vms: readonly Vm[]): void {
    this.#running.set(host, vms);
    this.#hasPeers ||= vms.some(({ peersBps }) => Object.keys(peersBps).length > 0);
    if (this.#hasPeers) this.#route();
  }

  /** The VM's traffic with other VMs, in each direction. */
  bpsOf(vm: Vm): number {
    return this.#talks.get(vm)?.reduce((sum, { bps }) => sum + bps, 0) ?? 0;
  }

  /** Returns the exact traffic of the VM's first NIC. The switches learn the router from its answers. */
  sample(vm: Vm): readonly SampledFlow[] {
    const { clientsAt } = this.#network;
    if (clientsAt !== undefined) this.#network.announce(clientsAt, "router", routerMac, vlanOf(vm) ?? 0);
    const peers = (this.#talks.get(vm) ?? []).map(({ peer, bps }) => ({
      peerMac: vlanOf(peer) === vlanOf(vm) ? (peer.nics[0]?.mac ?? "") : routerMac,
      peerAddress: addressOf(peer),
      bps,
    }));
    return [...peers, { peerMac: routerMac, peerAddress: clientAddress, bps: vm.trafficBps }]
      .filter(({ bps }) => bps > 0)
      .flatMap((peer) =>
        [true, false].map((isSent) => ({
          ...peer,
          isSent,
          ownAddress: addressOf(vm),
          wasRouted: !isSent && peer.peerMac === routerMac,
        })),
      );
  }

  #route(): void {
    for (const [wire, bps] of this.#loads.splice(0)) this.#wire.addSteady(wire, -bps);
    this.#talks.clear();
    const places = new Map([...this.#running].flatMap(([host, vms]) => vms.map((vm) => [vm.name, { vm, host }])));
    for (const own of places.values())
      for (const [name, bps] of Object.entries(own.vm.peersBps)) {
        const other = places.get(name);
        if (other === undefined) continue;
        for (const [from, to] of [
          [own, other],
          [other, own],
        ] as const) {
          remembered(this.#talks, from.vm, () => []).push({ peer: to.vm, bps });
          const via = vlanOf(from.vm) === vlanOf(to.vm) ? to.host : (this.#network.clientsAt ?? to.host);
          const legs = [this.#network.path(from.host, via, undefined), this.#network.path(via, to.host, undefined)];
          this.#loads.push(...legs.flatMap((leg) => leg?.wires ?? []).map((wire) => [wire, bps] as const));
        }
      }
    for (const [wire, bps] of this.#loads) this.#wire.addSteady(wire, bps);
  }
}
