/**
 * Two Linux hosts and a switch that forward frames by the rules of IEEE 802.1Q. The source
 * h1 carries the VLAN with its tag. The shells answer like tcpdump, bridge and the sender of test frames.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { known } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { HostName, SwitchStatus, VmNic } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import { parseLinks, parsePortVlans, withPortVlans } from "../../../../adapters/src/host/network/links.ts";
import { shellPorts } from "../../../../adapters/src/host/shell-ports.ts";
import type { HostShell, ShellResult } from "../../../../adapters/src/shell/host-shell.ts";
import { bridgesOf } from "../../network/host-bridges.ts";
import type { NetworkingReading } from "../../network/host-bridges.ts";
import type { ProofWorld } from "./vlan-proof-capture.ts";

const vlan = 110;
export const [source, target] = [hostName("h1"), hostName("h2")];
const vmMac = "52:54:00:00:00:01";

/** The flags of the VLAN in `bridge vlan show`. Undefined: the port lacks the VLAN. */
export const portFlags = {
  tagged: [],
  untagged: ["Egress Untagged"],
  native: ["PVID", "Egress Untagged"],
  "tagged with PVID": ["PVID"],
  missing: undefined,
} as const satisfies Readonly<Record<string, readonly string[] | undefined>>;
export type PortMode = keyof typeof portFlags;

export interface Wiring {
  /** The target's port of a VLAN-aware bridge, or the uplink of a bridge for this VLAN alone. */
  readonly host: PortMode | "sub-interface" | "card";
  /** One switch port for each card of the target. The switch sends the VM's broadcasts through the first. */
  readonly ports: readonly PortMode[];
  readonly hasStandby?: boolean;
  /** The member whose address the bond has taken. Default: the first. */
  readonly lendingMember?: number;
  /** The switch adds a tag with VLAN 0 to untagged frames. */
  readonly hasPriorityTags?: boolean;
  readonly hasTcpdump: boolean;
  readonly isSwitchRead?: boolean;
  readonly login: "root" | "sudo" | "user";
  /** Time that each command needs to start. */
  readonly delayMs?: number;
  /** QEMU confirms announcements, but sends none. */
  readonly isVmSilent?: boolean;
  readonly vmAddresses?: readonly string[];
}

const has = (mode: PortMode, flag: string): boolean => portFlags[mode]?.some((one) => one === flag) === true;
const tagFrom = (mode: PortMode): number | undefined =>
  mode === "missing" ? undefined : has(mode, "Egress Untagged") ? 0 : vlan;
const isAdmitted = (mode: PortMode, tag: number | undefined): boolean =>
  tag === 0 ? has(mode, "PVID") : tag === vlan && mode !== "missing";

/** Whether frames pass a cable in both directions. */
export function cableWorks(host: Wiring["host"], port: PortMode): boolean {
  if (host === "sub-interface") return tagFrom(port) === vlan;
  if (host === "card") return port === "native";
  return isAdmitted(host, tagFrom(port)) && isAdmitted(port, tagFrom(host));
}

/** A clock that jumps to the next timer. Networks that share it run at the same time. */
export class JumpingClock implements Clock {
  #nowMs = 0;
  readonly #timers = new Map<number, (() => void)[]>();

  nowMs(): number {
    return this.#nowMs;
  }

  timestamp(): string {
    return new Date(this.#nowMs).toISOString();
  }

  deadline(): AbortSignal {
    return new AbortController().signal;
  }

  async sleep(ms: number, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    await new Promise<void>((resolve) => {
      AbortSignal.any([signal]).addEventListener("abort", () => resolve());
      const timers = this.#timers.get(this.#nowMs + ms) ?? [];
      timers.push(resolve);
      this.#timers.set(this.#nowMs + ms, timers);
    });
    signal.throwIfAborted();
  }

  /** Advances until no timer is left. */
  async finish<T>(work: Promise<T>): Promise<T> {
    work.catch(() => undefined);
    for (await nextTurn(); this.#timers.size > 0; await nextTurn()) {
      this.#nowMs = Math.min(...this.#timers.keys());
      for (const wake of this.#timers.get(this.#nowMs) ?? []) wake();
      this.#timers.delete(this.#nowMs);
    }
    return await work;
  }
}

interface Passage {
  readonly host: HostName;
  readonly direction: string;
  readonly mac: string;
  readonly label?: string | undefined;
  readonly tag: number;
  readonly atMs: number;
}

export const cardAddress = (host: HostName, card: number): string => `0c:00:00:00:0${host.slice(1)}:0${card}`;

const printed = (stdout: string, stderr = "", status = 0): ShellResult => ({ status, stdout, stderr });

export class VlanNetwork {
  wiring: Wiring;
  announcements = 0;
  /** Number of captures for the VM's frames on the target. */
  captures = 0;
  /** The card and source address of each frame that the target has sent. */
  readonly senders = new Set<string>();
  readonly #passages: Passage[] = [];
  readonly #tables = new Map<HostName, Map<string, { readonly ifname: string; readonly atMs: number }>>([
    [source, new Map()],
    [target, new Map()],
  ]);

  readonly #clock: Clock;

  constructor(wiring: Wiring, clock: Clock) {
    this.#clock = clock;
    this.wiring = wiring;
  }

  get #isVlanAware(): boolean {
    return this.wiring.host in portFlags;
  }

  get nic(): VmNic {
    const vlans = this.#isVlanAware ? [vlan] : [];
    return { mac: vmMac, kind: "bridge", bridge: "br0", port: "vnet0", vlans, isTrunk: false };
  }

  get world(): ProofWorld {
    return {
      inventory: {
        hosts: [source, target].map((name) => ({ name, uri: "" })),
        switches: [],
        links: [],
        probes: [],
        services: [],
      },
      clock: this.#clock,
      ...shellPorts((host): HostShell => ({
        run: async (command, { signal }) => await this.#run(host, command, signal),
      })),
      neighbours: async (host, cards) =>
        cards.map((port) => ({
          kind: "neighbor",
          protocol: "lldp",
          atMs: 0,
          where: { device: host, port },
          names: ["sw"],
          ports: [port.replace("eth", "swp")],
          addresses: [],
          roles: [],
          vlanNames: [],
        })),
      hypervisor: () => ({
        announce: async (_vm, signal) => {
          await this.#clock.sleep(this.wiring.delayMs ?? 1, signal);
          this.announcements += 1;
          if (this.wiring.isVmSilent !== true) this.#broadcast();
        },
        guestAddresses: async (_vm, signal) => {
          await this.#clock.sleep(50, signal);
          return this.wiring.vmAddresses ?? [];
        },
      }),
    };
  }

  networking(host: HostName): NetworkingReading {
    const { mode, cards, lower, uplink } = this.#side(host);
    const device = (ifname: string, master?: string, linkinfo: object = {}, link?: string): object => ({
      ifname,
      mtu: 1500,
      address: cardAddress(host, this.wiring.lendingMember ?? 0),
      flags: ["UP"],
      master,
      link,
      linkinfo,
    });
    const master = uplink === lower ? "br0" : undefined;
    const stateOf = (at: number): string => (at > 0 && this.wiring.hasStandby === true ? "BACKUP" : "ACTIVE");
    const devices = [
      device("br0", undefined, { info_kind: "bridge", info_data: { vlan_filtering: Number(this.#isVlanAware) } }),
      device(lower, master, cards.length > 1 ? { info_kind: "bond" } : {}),
      ...(cards.length > 1 ? cards : []).map((card, at) =>
        device(card, lower, { info_slave_data: { state: stateOf(at), perm_hwaddr: cardAddress(host, at) } }),
      ),
      ...(uplink === lower ? [] : [device(uplink, "br0", { info_kind: "vlan", info_data: { id: vlan } }, lower)]),
    ];
    const flags = mode === "sub-interface" || mode === "card" ? undefined : portFlags[mode];
    const vlans = [{ ifname: uplink, vlans: [{ vlan: 10 }, ...(flags === undefined ? [] : [{ vlan, flags }])] }];
    const links = known(
      withPortVlans(parseLinks(JSON.stringify(devices)) ?? [], parsePortVlans(JSON.stringify(vlans))),
    );
    const networks = known([{ name: "default", isActive: true, forward: "nat" as const, bridge: "virbr0" }]);
    return { ...bridgesOf(host, known([]), links, []), links, networks, devices: known([]) };
  }

  /** The switch as Trunkline reads it. Equal ports of a bond that uses all members form a LAG. */
  get switchStatus(): SwitchStatus {
    const { ports, hasStandby = false } = this.wiring;
    const isLag = ports.length > 1 && !hasStandby && ports[0] === ports[1];
    const cables = ports.map((mode, at) => ({ name: `swp${at}`, mode, host: target, card: `eth${at}` }));
    const toSource = { name: "swp9", mode: "tagged", host: source, card: "eth0" } as const;
    const bridged = [toSource, ...(isLag ? [{ name: "lag1", mode: ports[0] ?? "missing" }] : cables)];
    const sending = (tag: number) => bridged.filter(({ mode }) => tagFrom(mode) === tag).map(({ name }) => name);
    const all = [toSource, ...cables];
    const reading = {
      device: { sysObjectId: "", vendorGuess: "Linux" },
      sources: { vlans: "bridge vlan", macs: "bridge fdb" },
      ports: [
        ...bridged.map(({ name, mode }) => ({ name, stp: "forwarding", pvid: has(mode, "PVID") ? vlan : undefined })),
        ...(isLag ? cables.map(({ name }) => ({ name, lag: "lag1" })) : []),
      ],
      vlans: [
        { id: 10, name: "", tagged: bridged.map(({ name }) => name), untagged: [] },
        { id: vlan, name: "", tagged: sending(vlan), untagged: sending(0) },
      ],
      macs: [],
      neighbours: all.map(({ name, host }) => ({ localPort: name, chassis: "", system: host, port: "" })),
    };
    const heard = all.map(({ card }) => ({ ports: [card] }));
    return { name: "sw", state: "answers", answer: { chassis: [], reading, heard } } as unknown as SwitchStatus;
  }

  #side(host: HostName) {
    const ofSource = this.#isVlanAware ? "tagged" : "sub-interface";
    const mode: Wiring["host"] = host === source ? ofSource : this.wiring.host;
    const cards = (host === source ? ["tagged"] : this.wiring.ports).map((_, at) => `eth${at}`);
    const lower = cards.length > 1 ? "bond0" : "eth0";
    return { mode, cards, lower, uplink: mode === "sub-interface" ? `${lower}.${vlan}` : lower };
  }

  #broadcast(): void {
    this.#tables.get(source)?.set(vmMac, { ifname: "vnet0", atMs: this.#clock.nowMs() });
    this.#passages.push({
      host: source,
      direction: "out",
      mac: vmMac,
      tag: this.#isVlanAware ? vlan : 0,
      atMs: this.#clock.nowMs(),
    });
    this.#receive(target, vmMac, tagFrom(this.wiring.ports[0] ?? "missing"));
  }

  /** A capture sees a frame before the bridge filters it. */
  #receive(host: HostName, mac: string, wireTag: number | undefined, label?: string): void {
    const { mode, uplink } = this.#side(host);
    if (wireTag === undefined || (mode === "sub-interface" && wireTag !== vlan)) return;
    const tag = mode === "sub-interface" ? 0 : wireTag;
    this.#passages.push({ host, direction: "in", mac, label, tag, atMs: this.#clock.nowMs() });
    if (mode === "sub-interface" || mode === "card" || isAdmitted(mode, tag))
      this.#tables.get(host)?.set(mac, { ifname: uplink, atMs: this.#clock.nowMs() });
  }

  async #run(host: HostName, command: readonly string[], signal: AbortSignal): Promise<ShellResult> {
    const { login, hasTcpdump, delayMs = 1 } = this.wiring;
    await this.#clock.sleep(delayMs, signal);
    if (command[0] === "sudo" && login === "user") return printed("", "sudo: a password is required", 1);
    const isRoot = login === "root" || command[0] === "sudo";
    if (command.includes("fdb")) return printed(this.#table(host));
    if (command.includes("trunkline-send"))
      return isRoot ? this.#send(command) : printed("", "socket: Operation not permitted", 1);
    if (!command.some((word) => word.includes("tcpdump")) || !hasTcpdump)
      return printed("", "No such file or directory", 127);
    if (!isRoot) return printed("", "tcpdump: eth0: You don't have permission");
    return command.includes("trunkline-test-frames")
      ? await this.#captureLabels(host, command, signal)
      : await this.#capture(host, command, signal);
  }

  #table(host: HostName): string {
    const entries = [...(this.#tables.get(host) ?? [])].map(([mac, { ifname, atMs }]) => {
      return {
        mac,
        ifname,
        vlan: this.#isVlanAware ? vlan : undefined,
        updated: Math.floor((this.#clock.nowMs() - atMs) / 1000),
      };
    });
    return JSON.stringify(entries);
  }

  #send(command: readonly string[]): ShellResult {
    const { cards, lower, uplink } = this.#side(target);
    for (const [at, frame] of command.entries()) {
      const [, sender, tag, label] = /^f{12}(\w{12})(?:8100(\w{4}))?8035\w{40}(\w{8})/.exec(frame) ?? [];
      if (sender === undefined) continue;
      const device = command[at - 1] ?? "";
      const wireTag = device === uplink && uplink !== lower ? vlan : Number.parseInt(tag ?? "0", 16);
      const port = this.wiring.ports[Math.max(0, cards.indexOf(device))] ?? "missing";
      const mac = sender.replaceAll(/..(?!$)/g, "$&:");
      this.senders.add(`${device} ${mac}`);
      if (isAdmitted(port, wireTag)) this.#receive(source, mac, vlan, label);
    }
    return printed("");
  }

  async #captureLabels(host: HostName, command: readonly string[], signal: AbortSignal): Promise<ShellResult> {
    const [, seconds, , , , maxFrames, filter = ""] = command.slice(command.indexOf("trunkline-test-frames") + 1);
    const startMs = this.#clock.nowMs();
    const seen = (): readonly Passage[] =>
      this.#passages
        .filter((one) => one.host === host && one.atMs >= startMs && filter.includes(`0x${one.label}`))
        .slice(0, Number(maxFrames));
    while (this.#clock.nowMs() - startMs < Number(seconds) * 1000 && seen().length < Number(maxFrames))
      await this.#clock.sleep(1_000, signal);
    const lines = seen().map(({ label = "", tag }) => `0 1 46 ${label.replaceAll(/..(?!$)/g, "$&:")} ${tag}\n`);
    return printed(`${lines.join("")}end\n`, "listening on eth0");
  }

  async #capture(host: HostName, command: readonly string[], signal: AbortSignal): Promise<ShellResult> {
    const after = (word: string): string => command[command.indexOf(word) + 1] ?? "";
    const filter = command.slice(command.indexOf("-i") + 2).join(" ");
    const isPriority = this.wiring.hasPriorityTags === true && host === target && this.wiring.host !== "sub-interface";
    const matches = ({ mac, tag }: Passage): boolean => {
      if (!filter.includes(`ether src ${mac}`) || filter.includes("not ether src")) return false;
      if (filter.includes("not vlan")) return tag === 0 && !isPriority;
      return !filter.includes("vlan") || after("vlan") === String(tag);
    };
    if (host === target && filter.includes(vmMac)) this.captures += 1;
    const startMs = this.#clock.nowMs();
    while (this.#clock.nowMs() - startMs < Number(after("trunkline-listen")) * 1000) {
      await this.#clock.sleep(1_000, signal);
      const frame = this.#passages.find(
        (one) => one.host === host && one.direction === after("-Q") && one.atMs >= startMs && matches(one),
      );
      if (frame === undefined) continue;
      const tag =
        frame.tag === 0 && !isPriority ? "" : `802.1Q (0x8100), length 64: vlan ${frame.tag}, p 5, ethertype `;
      return printed(`12:00:00.0 ${frame.mac} > ff:ff:ff:ff:ff:ff, ethertype ${tag}Reverse ARP\n`);
    }
    return printed("\n", "listening on eth0");
  }
}
