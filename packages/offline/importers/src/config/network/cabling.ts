/**
 * Collects the cables between switches. Stronger evidence is added first, and a port keeps its first cable: a CSV,
 * neighbour tables, descriptions with a port, point-to-point addresses, peer links, descriptions without a port.
 */
import { networkOf } from "@trunkline/fabric";
import type { LinkSource, NoteList, PortHint } from "@trunkline/fabric";
import { append } from "@trunkline/model";
import { describedIn } from "./descriptions.ts";
import { isShutDown } from "./switches.ts";
import type { Switch, SwitchNames, SwitchPort } from "./switches.ts";

export interface Cable {
  readonly a: SwitchPort;
  readonly b: SwitchPort;
  readonly source: LinkSource;
  readonly isAssumed: boolean;
}

/** A neighbour of a port, as a table or a CSV states it. */
export interface StatedNeighbour {
  readonly port: SwitchPort;
  readonly device: string;
  readonly ports: readonly string[];
  readonly source: "cdp" | "lldp" | "csv";
  readonly place: string;
}

export class Cabling {
  readonly cables: Cable[] = [];
  /** Neighbours without a link: devices without a configuration, and switches whose port is unknown. */
  readonly neighbours = new Map<SwitchPort, NonNullable<PortHint["neighbour"]>>();
  readonly #far = new Map<SwitchPort, SwitchPort>();
  readonly #switches: readonly Switch[];
  readonly #names: SwitchNames;
  readonly #notes: NoteList;

  constructor(switches: readonly Switch[], names: SwitchNames, notes: NoteList) {
    this.#switches = switches;
    this.#names = names;
    this.#notes = notes;
  }

  farEnd(port: SwitchPort): SwitchPort | undefined {
    return this.#far.get(port);
  }

  addStated(stated: readonly StatedNeighbour[]): void {
    const byPort = Map.groupBy(stated, ({ port }) => port);
    for (const { port, device, ports, source, place } of stated) {
      const named = this.#names.named(device);
      if (named === port.owner) continue;
      const others = new Set(
        byPort.get(port)?.flatMap((other) => (other.source === source ? (this.#names.named(other.device) ?? []) : [])),
      );
      if (others.size > 1) {
        this.#notes.add(
          place,
          `${textOf(port)} has ${others.size} switches as neighbours, so another device may be in between; no link was added`,
        );
        continue;
      }
      const far = ports.map((name) => named?.portsNamed(name) ?? []).find(({ length }) => length === 1)?.[0];
      if (far !== undefined) {
        const rival = [port, far].find((end) => ![undefined, port, far].includes(this.farEnd(end)));
        if (rival === undefined) this.#connect(port, far, source, false);
        else
          this.#notes.add(
            place,
            `connects ${textOf(port)} to ${textOf(far)}, but ${textOf(rival)} already has another cable; left out`,
          );
        continue;
      }
      // ESXi sends the MAC address as the port ID, and the name of the uplink in the description.
      const name = ports.map((text) => /\bvmnic\d+/.exec(text)?.[0]).find((text) => text !== undefined) ?? ports[0];
      if (!this.neighbours.has(port)) this.neighbours.set(port, { device, port: name, source });
      if (named !== undefined && source === "csv" && name !== undefined)
        this.#notes.add(place, `names a port that ${named.name} does not have`);
    }
  }

  addDescribedPorts(): void {
    const claims = new Map<SwitchPort, SwitchPort>();
    for (const port of this.#ports()) {
      const [first, ...others] = describedIn(port.own.description, port.owner, this.#names).filter(
        ({ ports }) => ports.length > 0,
      );
      const [far, ...members] = first?.ports ?? [];
      if (far !== undefined && others.length + members.length === 0) claims.set(port, far);
    }
    for (const [port, far] of claims)
      if (claims.get(far) === port && this.#mayJoin(port, far)) this.#connect(port, far, "description", false);
    const claimants = Map.groupBy(claims, ([, far]) => far);
    for (const [port, far] of claims) {
      if (this.farEnd(port) === far || isShutDown(port)) continue;
      const named = describedIn(far.own.description, far.owner, this.#names).map((one) => one.named);
      const isDisputed =
        (claimants.get(far)?.length ?? 0) > 1 || claims.has(far) || (named.length > 0 && !named.includes(port.owner));
      if (!isDisputed && this.#mayJoin(port, far)) this.#connect(port, far, "description", named.length === 0);
      else
        this.#notes.add(
          `${port.owner.config.file}:${port.own.line}`,
          `the description of ${textOf(port)} names ${textOf(far)}, but other evidence contradicts it; ignored`,
        );
    }
  }

  /** Adds links between interfaces in the same /30 or /31, because such a subnet has room for only two addresses. */
  addPointToPoint(): void {
    const ends = new Map<
      string | undefined,
      { readonly address: string; readonly ports: readonly SwitchPort[]; readonly isTagged: boolean }[]
    >();
    for (const { config, portsNamed } of this.#switches)
      for (const { name, role, parent, addresses } of config.interfaces.values())
        for (const address of addresses) {
          const isTagged = role === "subinterface";
          const ports = role !== "svi" && /\/3[01]$/.test(address) ? portsNamed(isTagged ? (parent ?? "") : name) : [];
          if (ports.length > 0) append(ends, networkOf(address), { address, ports, isTagged });
        }
    for (const [near, far, ...others] of ends.values())
      if (near !== undefined && far !== undefined && others.length === 0 && near.address !== far.address)
        this.connectInOrder(near.ports, far.ports, "address", near.isTagged || near.ports.length > 1);
  }

  /** Joins the ports of two switches that name each other equally often. Which port leads to which is assumed. */
  addNamedSwitches(): void {
    const requests = new Map<string, SwitchPort[]>();
    const keyOf = (from: Switch, to: Switch, port: SwitchPort): string =>
      [from.name, to.name, port.own.parent === undefined, facesRouter(port)].join("\n");
    const wanted = this.#ports().flatMap((port) => {
      const named = this.farEnd(port) === undefined && !isShutDown(port) ? this.#namedBy(port) : undefined;
      return named === undefined ? [] : [{ port, named }];
    });
    for (const { port, named } of wanted) append(requests, keyOf(port.owner, named, port), port);
    for (const { port, named } of wanted) {
      const [near = [], far = []] = [
        requests.get(keyOf(port.owner, named, port)),
        requests.get(keyOf(named, port.owner, port)),
      ];
      // Ports with different settings are not interchangeable.
      const isOneGroup = (ports: readonly SwitchPort[]): boolean =>
        new Set(ports.map(({ logical }) => logical)).size === 1;
      if (near[0] === port && isOneGroup(near) && isOneGroup(far))
        this.connectInOrder(near, far, this.neighbours.get(port)?.source ?? "description", true);
    }
  }

  /** Joins the free ports of two link groups, if both have the same number of them. */
  connectInOrder(
    near: readonly SwitchPort[],
    far: readonly SwitchPort[],
    source: LinkSource,
    isAssumed: boolean,
  ): void {
    const [left = [], right = []] = [near, far].map((ports) => ports.filter((port) => this.farEnd(port) === undefined));
    if (left.length !== right.length) return;
    for (const [at, port] of left.entries()) {
      const other = right[at];
      if (other !== undefined && this.#mayJoin(port, other)) this.#connect(port, other, source, isAssumed);
    }
  }

  #namedBy(port: SwitchPort): Switch | undefined {
    const neighbour = this.neighbours.get(port);
    if (neighbour !== undefined) return this.#names.named(neighbour.device);
    const [own = [], ofGroup = []] = [port.own, port.logical].map(({ description }) => [
      ...new Set(describedIn(description, port.owner, this.#names).map(({ named }) => named)),
    ]);
    if (own.length === 1) return own[0];
    // A link group to both switches of a pair has half of its ports at each.
    const named = own.length > 0 ? own : ofGroup;
    const members = port.owner.members.get(port.own.parent) ?? [port];
    return members.length % named.length === 0
      ? named[Math.floor((members.indexOf(port) * named.length) / members.length)]
      : undefined;
  }

  #ports(): readonly SwitchPort[] {
    return this.#switches.flatMap(({ ports }) => ports);
  }

  #mayJoin(a: SwitchPort, b: SwitchPort): boolean {
    const isFree = (near: SwitchPort, far: SwitchPort): boolean => {
      const neighbour = this.neighbours.get(near);
      return (
        this.farEnd(near) === undefined &&
        (neighbour === undefined || this.#names.named(neighbour.device) === far.owner)
      );
    };
    return a.owner !== b.owner && isFree(a, b) && isFree(b, a);
  }

  #connect(near: SwitchPort, far: SwitchPort, source: LinkSource, isAssumed: boolean): void {
    if (this.#far.has(near)) return;
    const [a, b] = near.owner.name < far.owner.name ? [near, far] : [far, near];
    this.cables.push({ a, b, source, isAssumed });
    this.#far.set(a, b).set(b, a);
  }
}

/** A routed port whose addresses are all on subinterfaces usually faces a trunk. */
const facesRouter = ({ owner, logical }: SwitchPort): boolean =>
  logical.vlans.kind === "routed" &&
  (logical.addresses.length > 0 ||
    ![...owner.config.interfaces.values()].some(
      ({ role, parent }) => role === "subinterface" && parent === logical.name,
    ));

const textOf = ({ owner, name }: SwitchPort): string => `${owner.name}/${name}`;
