/**
 * Announces the MAC addresses that a guest uses besides that of its NIC, and all addresses in the VLANs that it tags
 * itself. QEMU announces only the NIC's own address, without a tag.
 *
 * INVARIANTS
 * - Nothing is announced before the guest runs on the target.
 * - No announcement reaches the guest, whose own bridge would learn a wrong port from it.
 */
import { bridgeOfNic, known, unknown } from "@trunkline/migration";
import type { Known, MoveFacts } from "@trunkline/migration";
import type { CheckResult, MoveRequest, VmNic } from "@trunkline/model";
import { noShell, sharedLimits } from "@trunkline/ports";
import type { GuestAddress, LearnedAddress, World } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";
import { atTap, countAt, forwardsTag, mayTag } from "../../facts/network/guest-traffic.ts";
import { endOf, isConnected, uplinksFor } from "../../facts/network/vlan-proof-place.ts";
import type { NicEnd } from "../../facts/network/vlan-proof-place.ts";

const limits = {
  /** Pause between two readings of the source during the copy. */
  readPauseMs: 5_000,
  /** Announcements are repeated, because a single frame may be lost. */
  rounds: 2,
  /** Addresses in one command, whose length is limited. */
  addressesAtOnce: 500,
  namedAddresses: 4,
} as const;

/** Starts to follow the addresses of each NIC on the source, until `resumed` aborts. */
export function followAddresses(
  world: World,
  request: MoveRequest,
  facts: MoveFacts,
  resumed: AbortSignal,
): readonly NicAddresses[] {
  return facts.vm.nics.filter(isConnected).flatMap((nic) => {
    const source = endOf(nic, request.source, facts.sourceNetworking);
    const target = endOf(nic, request.target, facts.targetNetworking);
    if (source === undefined || target === undefined) return [];
    const vlans = facts.guestTraffic?.find(({ mac }) => mac === nic.mac)?.vlans;
    const tagged = (vlans?.known === true ? vlans.value : []).flatMap(({ vlan, senders }) =>
      senders.map((mac) => ({ mac, tag: vlan })),
    );
    return [new NicAddresses(world, [source, target], tagged, resumed)];
  });
}

export class NicAddresses {
  readonly ends: readonly [source: NicEnd, target: NicEnd];
  readonly #world: World;
  readonly #firstTable: Promise<unknown>;
  #captured: readonly GuestAddress[];
  #learned: readonly Omit<LearnedAddress, "ageS">[] = [];

  constructor(world: World, ends: NicAddresses["ends"], captured: readonly GuestAddress[], resumed: AbortSignal) {
    this.#world = world;
    this.ends = ends;
    this.#captured = captured;
    this.#firstTable = tryRead(this.#readTable(world.clock.deadline(sharedLimits.shellMs)));
    void tryRead(this.#follow(resumed));
  }

  /** The VLANs that the guest has tagged so far, and that the source forwarded. */
  get tags(): readonly number[] {
    const [source] = this.ends;
    return [...new Set(this.#captured.map(({ tag }) => tag))].filter((tag) => tag !== 0 && forwardsTag(source, tag));
  }

  /** Never rejects. */
  async announce({ vmName }: MoveRequest, signal: AbortSignal): Promise<readonly CheckResult[]> {
    await this.#firstTable;
    const [, { host, nic }] = this.ends;
    const addresses = this.#addresses();
    if (addresses.length === 0) return [];
    // libvirt does not describe a VM while it arrives. It gives the tap device the NIC's address, except for the first byte.
    const links = await this.#world
      .network(host)
      ?.links(signal)
      .catch(() => undefined);
    const port = links?.find(({ kind, mac }) => kind === "tun" && mac?.slice(2) === nic.mac.slice(2))?.name;
    const results: Known<true>[] = [];
    for (let round = 0; round < limits.rounds; round += 1)
      for (let at = 0; at < addresses.length; at += limits.addressesAtOnce)
        results.push(...(await this.#send(port, addresses.slice(at, at + limits.addressesAtOnce), signal)));
    const names = addresses.map(({ mac, tag }) => (tag === 0 ? mac : `${mac} in VLAN ${tag}`));
    const more = names.length - limits.namedAddresses;
    const what = `further addresses of ${vmName} (${names.slice(0, limits.namedAddresses).join(", ")}${more > 0 ? ` and ${more} more` : ""})`;
    const about = { rule: "guest-addresses", subject: `${vmName}/${nic.mac}` } as const;
    const failure = results.find((result) => !result.known);
    if (failure === undefined) return [{ ...about, severity: "pass", message: `${host} announced ${what}` }];
    const message = `${host} could not announce ${what}, so they may be unreachable until they send: ${failure.why}`;
    return [
      { ...about, severity: "warn", message, fix: "in the guest, send a broadcast from each of these addresses" },
    ];
  }

  /** The target's bridge may have learned the addresses at its uplink, and does not see the frames sent there. */
  async #send(
    port: VmNic["port"],
    addresses: readonly GuestAddress[],
    signal: AbortSignal,
  ): Promise<readonly Known<true>[]> {
    const [, target] = this.ends;
    const packets = this.#world.packets(target.host);
    if (packets === undefined) return [unknown(noShell)];
    const bridge = bridgeOfNic(target.nic, target.networking);
    const frames = addresses.flatMap(({ mac, tag }) =>
      uplinksFor(target, tag).map(({ port: device, sends = 0 }) => ({ device, mac, tags: sends === 0 ? [] : [sends] })),
    );
    const teach = async (): Promise<Known<true>> => {
      if (bridge === undefined) return known(true);
      return port === undefined
        ? unknown("the VM's tap device was not found")
        : await packets.teachBridge(bridge, port, addresses, signal);
    };
    return await Promise.all([packets.sendReverseArp(frames, signal), teach()]);
  }

  /** A bridge's table decides which addresses are still behind the NIC, because one may have moved to another VM. */
  #addresses(): readonly GuestAddress[] {
    const [source] = this.ends;
    const { mac: own } = source.nic;
    const tags = [0, ...this.tags];
    const captured = this.#captured.filter(({ tag }) => tags.includes(tag));
    const learned = this.#learned.flatMap(({ mac, vlan }) => {
      if (vlan !== undefined) return [{ mac, tag: mayTag(source) ? vlan : 0 }];
      // A bridge without VLAN filtering does not know in which VLAN a quiet address is.
      const seen = captured.filter((one) => one.mac === mac);
      return seen.length > 0 ? seen : tags.map((tag) => ({ mac, tag }));
    });
    const all = [...learned, ...captured.filter(({ mac }) => mac === own || this.#learned.length === 0)];
    return distinct(all).filter(({ mac, tag }) => mac !== own || tag !== 0);
  }

  async #follow(resumed: AbortSignal): Promise<void> {
    const [source] = this.ends;
    await this.#firstTable;
    while (!resumed.aborted) {
      const sent = mayTag(source) ? await countAt(this.#world, source, atTap(source.nic, "sent"), resumed) : undefined;
      if (sent?.known === true) this.#captured = distinct([...this.#captured, ...sent.value]);
      await this.#world.clock.sleep(limits.readPauseMs, resumed);
      await this.#readTable(resumed);
    }
  }

  async #readTable(signal: AbortSignal): Promise<void> {
    const [source] = this.ends;
    const table = await macTableOf(this.#world, source, signal);
    const learned = table.filter(({ port }) => port === source.nic.port);
    // The port has no entries after libvirt has removed it.
    if (learned.length === 0) return;
    // Switches may keep an address for longer than the bridge, which forgets it in seconds after a spanning tree change.
    const listed = new Set(table.map(({ mac, vlan }) => `${mac} ${vlan}`));
    this.#learned = [...learned, ...this.#learned.filter(({ mac, vlan }) => !listed.has(`${mac} ${vlan}`))];
  }
}

async function macTableOf(
  world: World,
  { host, nic, networking }: NicEnd,
  signal: AbortSignal,
): Promise<readonly Omit<LearnedAddress, "ageS">[]> {
  const bridge = bridgeOfNic(nic, networking);
  const reader = world.network(host);
  if (bridge === undefined || reader === undefined) return [];
  const device = world.virtualSwitches().find(({ name, canReadMacTable }) => name === host && canReadMacTable);
  const table = await (bridge.make === "linux"
    ? reader.macTable(bridge.name, signal)
    : device === undefined
      ? reader.openVSwitchMacTable(bridge.name, signal)
      : tryRead(device.macTable(signal)));
  return table.known ? table.value : [];
}

const distinct = (addresses: readonly GuestAddress[]): readonly GuestAddress[] => [
  ...new Map(addresses.map(({ mac, tag }) => [`${mac} ${tag}`, { mac, tag }])).values(),
];
