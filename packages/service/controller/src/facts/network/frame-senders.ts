/**
 * Chooses the devices and source addresses of all test frames. Pure.
 *
 * INVARIANTS
 * - A test frame has an address of the device that sends it, because port security closes a port at an unknown address.
 * - No frame makes a switch learn an address of the host at a port through which the host does not receive.
 */
import { createHash } from "node:crypto";
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { HostLink, TestFrame } from "@trunkline/ports";
import { isBond } from "../../discovery/link-stack.ts";
import { linkOf } from "./vlan-proof-place.ts";
import type { NicEnd, UplinkVlan } from "./vlan-proof-place.ts";

export interface Sender extends Pick<TestFrame, "device" | "tags"> {
  readonly isStandby: boolean;
  /** Unknown if the device has no address from which it may send. */
  readonly mac: Known<string>;
}

export type SendingEnd = Pick<NicEnd, "networking" | "place">;

/** Returns the uplink itself as a sender. A bond then chooses the member. */
export function portSender(end: SendingEnd, uplink: UplinkVlan): Sender {
  const { port: device, sends = 0 } = uplink;
  const mac = addressOf(device, [linkOf(end.networking, device)?.mac], [divertedBridge(end, uplink)]);
  return { device, isStandby: false, tags: sends === 0 ? [] : [sends], mac };
}

/** A bond chooses one member for each frame, so its members send directly, with the tag that a VLAN device would add. */
export function cableSenders(end: SendingEnd, uplink: UplinkVlan): readonly Sender[] {
  const { networking } = end;
  const ofPort = portSender(end, uplink);
  const link = linkOf(networking, uplink.port);
  const bond = link?.kind === "vlan" && link.hasServiceTags !== true ? linkOf(networking, link.lower) : link;
  const members = uplink.cables.filter(({ isUp }) => isUp);
  if (bond === undefined || !isBond(bond) || members.length < 2) return [ofPort];
  const tags = [...(uplink.outerVlan === undefined ? [] : [uplink.outerVlan]), ...ofPort.tags];
  return members.map(({ name, isStandby }) => {
    const card = linkOf(networking, name);
    // Members usually take the bond's address, which the switch must not learn at a standby member.
    const owners = isStandby ? [bond, linkOf(networking, end.place.name)] : [divertedBridge(end, uplink)];
    return { device: name, isStandby, tags, mac: addressOf(name, [card?.mac, card?.permanentMac], owners) };
  });
}

/** Returns the label by which the receivers recognize the frames of one test. */
export const labelOf = (test: string): string => createHash("sha256").update(test).digest("hex").slice(0, 8);

/**
 * Returns the bridge's own device if its traffic may use another uplink: spanning tree blocks this one, or Open vSwitch
 * chooses among several. A bridge usually has the address of one of its cards.
 */
function divertedBridge({ networking, place }: SendingEnd, { port, vlan }: UplinkVlan): HostLink | undefined {
  const bridge = linkOf(networking, place.name);
  const hasOther = place.uplinks.some(
    (other) =>
      other.port !== port &&
      other.vlan === vlan &&
      other.sends !== undefined &&
      linkOf(networking, other.port)?.isUp !== false,
  );
  const isDiverted = bridge?.kind === "bridge" ? linkOf(networking, port)?.isBlocked === true : hasOther;
  return isDiverted && bridge?.isUp === true ? bridge : undefined;
}

/** @param owners devices that receive through other ports. */
function addressOf(
  device: string,
  addresses: readonly (string | undefined)[],
  owners: readonly (HostLink | undefined)[],
): Known<string> {
  const own = addresses.filter((mac) => mac !== undefined);
  const ownerOf = (mac: string | undefined): HostLink | undefined => owners.find((owner) => owner?.mac === mac);
  const free = own.find((mac) => ownerOf(mac) === undefined);
  if (free !== undefined) return known(free);
  return unknown(
    own.length === 0
      ? `the MAC address of ${device} is unknown`
      : `${device} sends no test frames, because ${ownerOf(own[0])?.name} may use its MAC address on another cable`,
  );
}
