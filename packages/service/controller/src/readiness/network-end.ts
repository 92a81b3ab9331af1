/** Finds where a host sends and receives the test frames of a network. Pure. */
import { bridgeOfNic, networkOfNic, pathMtuOf } from "@trunkline/migration";
import type { NetworkTest, UsedNetwork } from "@trunkline/migration";
import { commandLine, renamedNic } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import type { TestFrame } from "@trunkline/ports";
import { isBond } from "../discovery/link-stack.ts";
import { portSender } from "../facts/network/frame-senders.ts";
import { forwardingUplinks, linkOf, placeOf, portsOf, uplinksFor } from "../facts/network/vlan-proof-place.ts";
import type { UplinkVlan } from "../facts/network/vlan-proof-place.ts";
import type { NetworkingReading } from "../network/host-bridges.ts";

export type TestOutcome = Omit<NetworkTest, "testedAt">;

/** A card and the tags with which the network's frames must arrive there. */
export interface Inlet extends Pick<TestFrame, "device" | "tags"> {
  readonly isStandby: boolean;
}

export interface NetworkEnd {
  readonly host: HostName;
  readonly uplinks: readonly UplinkVlan[];
  readonly frame: TestFrame;
  readonly inlets: readonly Inlet[];
  readonly isTagged: boolean;
  /** The smallest MTU of the bridge and its uplinks. */
  readonly mtu: number | undefined;
}

/** Returns an outcome if the host's own configuration leaves nothing to test. */
export function networkEnd(
  { nic, users, on }: Pick<UsedNetwork, "nic" | "users" | "on">,
  host: HostName,
  reading: NetworkingReading,
): NetworkEnd | TestOutcome {
  const networking = on(host, reading);
  const named = renamedNic(nic, networking.renames);
  const { links, networks, unread } = networking;
  const vm = users.find((user) => user.host !== host)?.vm.name;
  const fix = vm && `a dry run prints the commands: ${commandLine`trunkline migrate ${vm} --to ${host} --dry-run`}`;
  const missing = (message: string): TestOutcome => ({ state: "missing", message, fix });
  if (!links.known) return untested(links.why);
  if (named.network !== undefined && networkOfNic(nic, networking)?.isActive !== true)
    return networks.known ? missing(`${host} has no active libvirt network ${named.network}`) : untested(networks.why);
  const place = placeOf(nic, host, networking);
  if (place === undefined) {
    const bridge = bridgeOfNic(nic, networking);
    if (bridge !== undefined) return missing(`${bridge.name} on ${host} has no uplink`);
    const name = networkOfNic(nic, networking)?.bridge ?? named.bridge ?? nic.device ?? "";
    const why = linkOf(networking, name) === undefined && nic.isOpenVSwitch !== true ? undefined : unread.openvswitch;
    return why === undefined ? missing(`${host} has no ${name}`) : untested(why);
  }
  if (!place.known) return untested(place.why);
  const { name, whyUnread, uplinks: all } = place.value;
  if (whyUnread !== undefined) return untested(whyUnread);
  if (linkOf(networking, name)?.hasServiceTags === true) return untested(`${name} uses service tags`);
  if (forwardingUplinks(place.value).length === 0) return missing(`no uplink of ${name} on ${host} carries it`);
  const uplinks = uplinksFor({ host, nic, networking, place: place.value }, 0);
  const [first] = uplinks;
  if (first === undefined)
    return {
      state: "missing",
      message: `${portsOf(all).join(", ")} on ${host} has no link`,
      fix: "check the cable and the switch port",
    };
  const end = { networking, place: place.value };
  const senders = uplinks.map((uplink) => portSender(end, uplink));
  const { device, mac, tags } = senders.find((sender) => sender.mac.known) ?? portSender(end, first);
  if (!mac.known) return untested(mac.why);
  const bridge = bridgeOfNic(nic, networking);
  return {
    host,
    uplinks,
    mtu: (bridge && pathMtuOf(bridge)) ?? linkOf(networking, name)?.mtu,
    frame: { device, mac: mac.value, tags },
    inlets: uplinks.flatMap((uplink) => inletsOf(uplink, networking)),
    isTagged: uplinks.every((one) => one.outerVlan !== undefined || (one.sends !== 0 && !one.accepts.includes(0))),
  };
}

export const untested = (why: string): TestOutcome => ({ state: "unknown", message: `not tested: ${why}` });

/** Listens below VLAN devices and bonds, so that one capture for each card serves all networks. */
function inletsOf({ port, accepts }: UplinkVlan, networking: NetworkingReading): readonly Inlet[] {
  const link = linkOf(networking, port);
  const lower = link?.vlan === undefined ? undefined : linkOf(networking, link.lower);
  const trunk = lower ?? link;
  const members =
    trunk !== undefined && isBond(trunk) && networking.links.known
      ? networking.links.value.filter(({ master, isUp }) => master === trunk.name && isUp)
      : [];
  const cards = members.length > 0 ? members : [{ name: trunk?.name ?? port, isStandby: false }];
  const outer = lower === undefined ? 0 : (link?.vlan ?? 0);
  return cards.flatMap(({ name, isStandby = false }) =>
    accepts.map((tag) => ({ device: name, tags: [outer, tag].filter((one) => one !== 0), isStandby })),
  );
}
