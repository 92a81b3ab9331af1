/**
 * The simulated layer-2 network: devices with bridges and ports, links, and MAC tables that learn from frames. The
 * virtual switch of a host is a device with the host's name.
 */
import { carries, pvidOf, tagSent } from "@trunkline/fabric";
import type { FabricPort } from "@trunkline/fabric";
import { assert } from "@trunkline/model";
import type { MacEntry, TestFrame } from "@trunkline/ports";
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

/** A frame at a device of a host. */
export interface SeenFrame extends TestFrame {
  readonly direction: "in" | "out";
}

interface End {
  readonly device: string;
  readonly port: string;
  /** Index in `Wire` of the direction that starts at this end. */
  readonly wire: number;
}

export interface Backup extends Disposable {
  /** The counter of the uplink, divided by the kind of traffic. */
  sentBytes(): Readonly<Record<"backup" | "vms" | "migrations", number>>;
}

const endlessBytes = 2 ** 46;

export class LayerTwo {
  readonly devices = new Map<string, Device>();
  readonly links: Link[] = [];
  /** Device of the VMs' clients; undefined: VM traffic uses no links. */
  clientsAt: string | undefined;
  readonly flows: VmFlows;
  /** The running captures of each host. */
  readonly listeners = new Map<string, Set<(frame: SeenFrame) => void>>();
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

  /** Starts a backup over the first uplink of a host. It competes with migrations as one more TCP connection. */
  startBackup(host: string, rateBps: number): Backup {
    const [wire, uplink] = [this.#wire, this.#paths.get(host)?.[0]];
    assert(uplink !== undefined, `${host} has an uplink`);
    const stream = wire.send([uplink.from.wire], rateBps, endlessBytes, () => undefined);
    return {
      sentBytes: () => {
        const [backup, vms] = [stream.bytes - wire.leftOf(stream), wire.steadyBytes(uplink.from.wire)];
        return { backup, vms, migrations: wire.carriedBytes(uplink.from.wire) - backup - vms };
      },
      [Symbol.dispose]: () => wire.stop(stream),
    };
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

  /** Floods a broadcast of a VM. Every device that receives it learns the port towards the VM. */
  announce(host: string, port: string, mac: string, vlan: number): void {
    this.devices.get(host)?.macs.set(`${mac} ${vlan}`, { mac, vlan, port });
    this.#show(host, { device: port, direction: "in", mac, tags: [] });
    for (const { from, link } of this.#paths.get(host) ?? [])
      if (link.isUp && this.#carries(from, vlan))
        this.#show(host, { device: from.port, direction: "out", mac, tags: this.#tagsAt(from, vlan) });
    this.#flood(host, vlan, ({ to }) => this.#arrive(to, vlan, { mac, tags: [] }));
  }

  /** Floods a frame that leaves a host through this port. No bridge forwards a frame that exceeds its MTU. */
  broadcast(host: string, frame: TestFrame): void {
    const first = this.#paths.get(host)?.find(({ from }) => from.port === frame.device);
    if (first?.link.isUp !== true) return;
    const [tag, ...inner] = frame.tags;
    const own = this.#portAt(first.from)?.port;
    const vlan = tag ?? (own && pvidOf(own.vlans)) ?? 0;
    const fits = (end: End): boolean => (this.#portAt(end)?.mtu ?? 0) >= (frame.bytes ?? 0);
    this.#show(host, { ...frame, direction: "out" });
    if (!this.#carries(first.to, vlan) || !fits(first.to)) return;
    const arrive = ({ to }: { readonly to: End }): void => this.#arrive(to, vlan, { ...frame, tags: inner });
    arrive(first);
    this.#flood(first.to.device, vlan, arrive, false, (to) => to.device !== host && fits(to));
  }

  /** True if the host's VLAN has a VM or a client behind another device. Such a network is never silent. */
  hasMembers(host: string, vlan: number): boolean {
    let isFound = false;
    this.#flood(host, vlan, ({ to }) => {
      const ports = (this.devices.get(to.device)?.bridges ?? []).flatMap((bridge) => bridge.ports);
      isFound ||= ports.some(({ name, vlans }) => name !== to.port && vlans.kind === "access" && vlans.tag === vlan);
    });
    return isFound;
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
    admits: (end: End) => boolean = () => true,
  ): void {
    const visited = new Set([from]);
    const open = [from];
    for (let at = open.shift(); at !== undefined; at = open.shift()) {
      assert(visited.size <= limits.devicesVisited, "a flood visits a bounded number of devices");
      for (const hop of this.#paths.get(at) ?? []) {
        if (visited.has(hop.to.device) || !(hop.link.isUp || includesDown) || !admits(hop.to)) continue;
        if (vlan !== undefined && !(this.#carries(hop.from, vlan) && this.#carries(hop.to, vlan))) continue;
        visited.add(hop.to.device);
        visit(hop);
        open.push(hop.to.device);
      }
    }
  }

  #arrive(end: End, vlan: number, frame: Omit<TestFrame, "device">): void {
    const { device, port } = end;
    this.devices.get(device)?.macs.set(`${frame.mac} ${vlan}`, { mac: frame.mac, vlan, port });
    if ((this.listeners.get(device)?.size ?? 0) === 0) return;
    this.#show(device, { ...frame, device: port, direction: "in", tags: [...this.#tagsAt(end, vlan), ...frame.tags] });
  }

  #show(host: string, frame: SeenFrame): void {
    for (const listener of this.listeners.get(host) ?? []) listener(frame);
  }

  /** Both ends of a simulated link agree on the tags. */
  #tagsAt(end: End, vlan: number): readonly number[] {
    const port = this.#portAt(end)?.port;
    const tag = (port && tagSent(port.vlans, vlan)) ?? 0;
    return tag === 0 ? [] : [tag];
  }

  #carries(end: End, vlan: number): boolean {
    const port = this.#portAt(end)?.port;
    return port !== undefined && carries(port.vlans, vlan) === "yes";
  }

  #portAt(end: End): { readonly port: FabricPort; readonly mtu: number } | undefined {
    for (const { ports, mtu } of this.devices.get(end.device)?.bridges ?? []) {
      const port = ports.find(({ name }) => name === end.port);
      if (port !== undefined) return { port, mtu: port.mtu ?? mtu };
    }
    return undefined;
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
