/**
 * The simulated layer-2 network: devices with bridges and ports, links, and MAC tables that learn from frames. The
 * virtual switch of a host is a device with the host's name.
 */
import { carries } from "@trunkline/fabric";
import type { FabricPort } from "@trunkline/fabric";
import { assert } from "@trunkline/model";
import type { FrameExchange, LabelledFrame, MacEntry } from "@trunkline/ports";
import { limits } from "../limits.ts";
import type { Wire } from "./wire.ts";
import { VmFlows } from "./vm-flows.ts";

export interface Device {
  readonly name: string;
  readonly bridges: { readonly name: string; readonly mtu: number; ports: FabricPort[] }[];
  readonly macs: Map<string, MacEntry>;
  /** A silent switch answers no queries, but still forwards frames. */
  isSilent: boolean;
}

export interface Link {
  readonly a: End;
  readonly b: End;
  readonly rateBps: number;
  isUp: boolean;
}

interface End {
  readonly device: string;
  readonly port: string;
  /** Index in `Wire` of the direction that starts at this end. */
  readonly wire: number;
}

export class LayerTwo {
  readonly devices = new Map<string, Device>();
  readonly links: Link[] = [];
  /** Device of the VMs' clients; undefined: VM traffic uses no links. */
  clientsAt: string | undefined;
  readonly flows: VmFlows;
  /** The frames that each running capture of a host has received. */
  readonly listeners = new Map<string, Set<LabelledFrame[]>>();
  readonly #wire: Wire;
  readonly #traffic = new Map<string, { readonly wires: readonly number[]; readonly bps: number }>();
  readonly #paths = new Map<string, { readonly from: End; readonly to: End; readonly link: Link }[]>();

  constructor(wire: Wire) {
    this.#wire = wire;
    this.flows = new VmFlows(this, wire);
  }

  addDevice(name: string, bridges: readonly { name: string; mtu?: number; ports: readonly FabricPort[] }[]): void {
    this.devices.set(name, {
      name,
      bridges: bridges.map(({ name: bridge, mtu = 1500, ports }) => ({ name: bridge, mtu, ports: [...ports] })),
      macs: new Map(),
      isSilent: false,
    });
  }

  addLink(a: { device: string; port: string }, b: { device: string; port: string }, rateBps: number): void {
    const [near, far] = [
      { ...a, wire: this.#wire.addLink(rateBps) },
      { ...b, wire: this.#wire.addLink(rateBps) },
    ];
    const link: Link = { a: near, b: far, rateBps, isUp: true };
    this.links.push(link);
    this.#pathsFrom(a.device).push({ from: near, to: far, link });
    this.#pathsFrom(b.device).push({ from: far, to: near, link });
  }

  setLink(link: Link, isUp: boolean): void {
    if (link.isUp === isUp) return;
    link.isUp = isUp;
    for (const end of [link.a, link.b]) this.#wire.setCapacity(end.wire, isUp ? link.rateBps : 0);
  }

  plug(device: string, bridge: string, port: FabricPort): void {
    this.#bridge(device, bridge)?.ports.push(port);
  }

  unplug(device: string, name: string): void {
    const found = this.devices.get(device);
    for (const bridge of found?.bridges ?? []) bridge.ports = bridge.ports.filter((port) => port.name !== name);
    for (const [key, entry] of found?.macs ?? []) if (entry.port === name) found?.macs.delete(key);
  }

  setTraffic(host: string, bps: number): void {
    const { clientsAt } = this;
    if (clientsAt === undefined) return;
    const known = this.#traffic.get(host);
    const ends = [host, clientsAt] as const;
    const wires =
      known?.wires ??
      [ends, ends.toReversed()].flatMap(([from = "", to = ""]) => this.path(from, to, undefined)?.wires ?? []);
    for (const wire of wires) this.#wire.addSteady(wire, bps - (known?.bps ?? 0));
    this.#traffic.set(host, { wires, bps });
  }

  carriedBytes(device: string): readonly { readonly port: string; readonly received: number; readonly sent: number }[] {
    return (this.#paths.get(device) ?? []).map(({ from, to }) => ({
      port: from.port,
      received: this.#wire.carriedBytes(to.wire),
      sent: this.#wire.carriedBytes(from.wire),
    }));
  }

  hasBridge(device: string, bridge: string): boolean {
    return this.#bridge(device, bridge) !== undefined;
  }

  /** Floods a frame from `mac`, so that every device that receives the frame learns the port towards this address. */
  learn(device: string, port: string, mac: string, vlan: number): void {
    const learnAt = (at: string, by: string): void => {
      this.devices.get(at)?.macs.set(`${mac} ${vlan}`, { mac, vlan, port: by });
    };
    learnAt(device, port);
    this.#flood(device, vlan, (hop) => {
      learnAt(hop.to.device, hop.to.port);
    });
  }

  /** Floods a frame that leaves a host through this port. Hosts that listen receive it. */
  broadcast(host: string, { device: port, tags, label, mac }: FrameExchange["frames"][number]): void {
    const first = this.#paths.get(host)?.find(({ from }) => from.port === port);
    const [vlan = 0] = tags;
    if (first === undefined || !first.link.isUp || !this.#carries(first.to, vlan)) return;
    const arrive = ({ to }: { readonly to: End }): void => {
      if (to.device === host) return;
      this.devices.get(to.device)?.macs.set(`${mac} ${vlan}`, { mac, vlan, port: to.port });
      for (const frames of this.listeners.get(to.device) ?? []) frames.push({ device: to.port, tags, label });
    };
    arrive(first);
    this.#flood(first.to.device, vlan, arrive);
  }

  /** True if the host has links, and none of them carries the VLAN. */
  cutsOff(host: string, vlan: number): boolean {
    return (
      this.#paths.get(host)?.every(({ from, to }) => !this.#carries(from, vlan) || !this.#carries(to, vlan)) === true
    );
  }

  reaches(from: string, to: string, vlan: number): boolean {
    if (from === to) return true;
    let isReached = false;
    this.#flood(from, vlan, (hop) => {
      isReached ||= hop.to.device === to;
    });
    return isReached;
  }

  /** @returns the shortest path, which may include links that are down; undefined: there is none. */
  path(
    from: string,
    to: string,
    vlan: number | undefined,
  ): { wires: readonly number[]; links: readonly Link[] } | undefined {
    if (from === to) return { wires: [], links: [] };
    const previousHops = new Map<string, { readonly from: End; readonly to: End; readonly link: Link }>();
    this.#flood(
      from,
      vlan,
      (hop) => {
        previousHops.set(hop.to.device, hop);
      },
      true,
    );
    const wires: number[] = [];
    const links: Link[] = [];
    for (let at = to; at !== from;) {
      const hop = previousHops.get(at);
      if (hop === undefined) return undefined;
      wires.unshift(hop.from.wire);
      links.unshift(hop.link);
      at = hop.from.device;
    }
    return { wires, links };
  }

  #flood(
    from: string,
    vlan: number | undefined,
    visit: (hop: { readonly from: End; readonly to: End; readonly link: Link }) => void,
    includesDown = false,
  ): void {
    const visited = new Set([from]);
    const open = [from];
    for (let at = open.shift(); at !== undefined; at = open.shift()) {
      assert(visited.size <= limits.devicesVisited, "a flood visits a bounded number of devices");
      for (const hop of this.#paths.get(at) ?? []) {
        if (visited.has(hop.to.device) || !(hop.link.isUp || includesDown)) continue;
        if (vlan !== undefined && !(this.#carries(hop.from, vlan) && this.#carries(hop.to, vlan))) continue;
        visited.add(hop.to.device);
        visit(hop);
        open.push(hop.to.device);
      }
    }
  }

  #carries(end: End, vlan: number): boolean {
    for (const { ports } of this.devices.get(end.device)?.bridges ?? []) {
      const port = ports.find(({ name }) => name === end.port);
      if (port !== undefined) return carries(port.vlans, vlan) === "yes";
    }
    return false;
  }

  #bridge(device: string, bridge: string): Device["bridges"][number] | undefined {
    return this.devices.get(device)?.bridges.find((candidate) => candidate.name === bridge);
  }

  #pathsFrom(device: string): { readonly from: End; readonly to: End; readonly link: Link }[] {
    const paths = this.#paths.get(device) ?? [];
    this.#paths.set(device, paths);
    return paths;
  }
}
