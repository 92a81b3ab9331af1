/**
 * Validates references between the parts of a topology. Uses the names of all parts, including invalid ones, so that
 * one mistake causes one error.
 *
 * A trunk without a VLAN is valid, because labs can demonstrate a forgotten VLAN.
 */
import { addressClaims } from "./address-claims.ts";
import type { Claim } from "./address-claims.ts";
import { checkEvpn } from "./check-evpn.ts";
import { checkLisp } from "./check-lisp.ts";
import { checkLink } from "./check-link.ts";
import { checkLinuxBridges } from "./check-linux-bridges.ts";
import { checkRouting } from "./check-routing.ts";
import { isInSubnet } from "./ipv4.ts";
import type { Problem, Part } from "./problem.ts";
import type { TopologyParts, WrittenNames } from "./parts.ts";
import { DEFAULT_SEGMENT, isInSeveral, isLeafSwitch } from "./schema.ts";
import type { LinkEndSpec } from "./schema.ts";

export function checkReferences(parts: TopologyParts, names: WrittenNames): Problem[] {
  return [
    ...checkUnique(parts),
    ...checkAddresses(parts, names),
    ...checkIpv6(parts),
    ...parts.links.flatMap((link) => checkLink(link, parts, names)),
    ...checkCabling(parts),
    ...checkLoops(parts),
    ...checkLinuxBridges(parts, names),
    ...checkEvpn(parts),
    ...checkLisp(parts),
    ...checkRouting(parts, names),
    ...checkVms(parts, names),
  ];
}

function checkUnique(parts: TopologyParts): Problem[] {
  const devices = [
    ...parts.hosts,
    ...parts.switches,
    ...parts.routers,
    ...(parts.san ? [parts.san] : []),
    ...parts.clients,
  ];
  const nameOf = (part: Part<{ readonly name: string }>): Claim => ({
    path: [...part.path, "name"],
    value: part.value.name,
  });
  const vmClaims = (key: "mac" | "address") =>
    parts.vms.map((vm) => ({ path: [...vm.path, key], value: vm.value[key] }));
  return [
    ...duplicates("name", devices.map(nameOf)),
    ...duplicates("VM name", parts.vms.map(nameOf)),
    ...duplicates("gateway", parts.gateways.map(nameOf)),
    ...duplicates("site", parts.sites),
    ...duplicates("MAC address", vmClaims("mac")),
    ...duplicates(
      "VLAN id",
      [...parts.vlans.values()].map((vlan) => ({ path: [...vlan.path, "id"], value: String(vlan.value.id) })),
    ),
    ...duplicates("address", addressClaims(parts)),
    ...duplicates(
      "port",
      parts.links.flatMap((link) =>
        (["a", "b"] as const).map((side) => {
          const end = link.value[side];
          return { path: [...link.path, side, "port"], value: `${end.device} ${end.port}` };
        }),
      ),
    ),
  ];
}

function duplicates(what: string, claims: readonly Claim[]): Problem[] {
  const used = new Set<string>();
  return claims.flatMap(({ path, value }) => {
    const isFirst = !used.has(value);
    used.add(value);
    return isFirst ? [] : [{ path, message: `the ${what} "${value}" is used twice`, hint: "Choose another one." }];
  });
}

function checkAddresses(parts: TopologyParts, names: WrittenNames): Problem[] {
  return addressClaims(parts).flatMap(({ path, value, segment, segmentPath }) => {
    // The default segment is not written in the document. Another check reports if it is missing.
    if (segmentPath !== undefined && segment !== DEFAULT_SEGMENT && !names.vlans.includes(segment)) {
      const hint = `Choose one of ${names.vlans.join(", ")}.`;
      return [{ path: segmentPath, message: `there is no VLAN "${segment}"`, hint }];
    }
    const subnet = parts.vlans.get(segment)?.value.subnet;
    if (subnet === undefined || isInSubnet(value, subnet)) return [];
    const message = `${value} is not in ${subnet}, the subnet of the VLAN "${segment}"`;
    return [{ path, message, hint: "Choose an address of that subnet." }];
  });
}

/** An IPv6 address ends in the last number of the IPv4 address, which is unique only within 256 addresses. */
function checkIpv6({ vlans, vms }: TopologyParts): Problem[] {
  const without = vms.flatMap(({ path, value: { name, ipv6Only, segment } }) => {
    const vlan = vlans.get(segment);
    if (!ipv6Only || vlan === undefined || vlan.value.subnet6 !== undefined) return [];
    const hint = `Give the VLAN a subnet6, such as "fd00:10:77:10::/64".`;
    return [{ path: [...path, "ipv6Only"], message: `${name} is in "${segment}", which has no IPv6 subnet`, hint }];
  });
  const large = [...vlans.values()].flatMap(({ path, value: { subnet, subnet6 } }) => {
    if (subnet6 === undefined || Number(subnet.split("/")[1]) >= 24) return [];
    const message = `${subnet} is too large to derive unique IPv6 addresses`;
    return [{ path: [...path, "subnet6"], message, hint: "Choose an IPv4 subnet of /24 or smaller." }];
  });
  return [...without, ...large];
}

function checkCabling(parts: TopologyParts): Problem[] {
  const linked = parts.links.flatMap((link) => [link.value.a.device, link.value.b.device]);
  const count = (name: string) => linked.filter((device) => device === name).length;
  const plain = [...(parts.san ? [parts.san] : []), ...parts.clients.filter(({ value }) => !isInSeveral(value))];
  const hint = "Add a link to it.";
  return [
    ...[...parts.hosts, ...parts.switches, ...parts.routers]
      .filter((part) => count(part.value.name) === 0)
      .map((part) => ({ path: part.path, message: `${part.value.name} has no link`, hint })),
    ...plain
      .filter((part) => count(part.value.name) !== 1)
      .map((part) => ({ path: part.path, message: `${part.value.name} must have exactly one link`, hint })),
  ];
}

/**
 * Finds loops per VLAN. The lab's switches run no spanning tree, so a loop would cause a broadcast storm on the user's
 * machine. Routers end a loop. Filters do not, and neither does an MLAG pair, because Open vSwitch forwards frames that
 * a real pair would drop.
 */
function checkLoops(parts: TopologyParts): Problem[] {
  const ends = new Set([...parts.routers, ...parts.clients].map(({ value }) => value.name));
  const leaves = new Map(
    parts.switches.filter(({ value }) => isLeafSwitch(value)).map(({ value }) => [value.name, value]),
  );
  const isEnd = ({ device, access }: LinkEndSpec) =>
    ends.has(device) || leaves.get(device)?.interfaces.some(({ segment }) => segment === access) === true;
  const placeOf = ({ device }: LinkEndSpec, vlan: string) =>
    `${leaves.get(device)?.network === "evpn" ? "leaves" : device} ${vlan}`;
  const groups = new Map<string, string>();
  const groupOf = (place: string): string => {
    const parent = groups.get(place) ?? place;
    return parent === place ? place : groupOf(parent);
  };
  const bridged = parts.links.filter(({ value }) => !isEnd(value.a) && !isEnd(value.b));
  return bridged.flatMap((link) => {
    const { a, b } = link.value;
    const closed = passages(a, b).filter(([from, to]) => {
      const [one, other] = [groupOf(placeOf(a, from)), groupOf(placeOf(b, to))];
      groups.set(one, other);
      return one === other;
    });
    if (closed.length === 0) return [];
    const message = `the link from ${a.device} to ${b.device} closes a loop`;
    return [
      { path: link.path, message, hint: "Remove one link of the loop: the lab's switches run no spanning tree." },
    ];
  });
}

function passages(a: LinkEndSpec, b: LinkEndSpec): readonly (readonly [string, string])[] {
  if (a.access !== undefined && b.access !== undefined) return [[a.access, b.access]];
  const [vlansA, vlansB] = [a, b].map(({ trunk, access }) => trunk ?? (access === undefined ? [] : [access]));
  return (vlansA ?? []).filter((vlan) => vlansB?.includes(vlan) === true).map((vlan) => [vlan, vlan]);
}

function checkVms(parts: TopologyParts, names: WrittenNames): Problem[] {
  const unknownHosts = parts.vms
    .filter((vm) => !names.hosts.includes(vm.value.host))
    .map((vm) => ({
      path: [...vm.path, "host"],
      message: `there is no host "${vm.value.host}"`,
      hint: `Choose one of ${names.hosts.join(", ")}.`,
    }));
  const overfull = parts.hosts.flatMap((host) => {
    const placed = parts.vms.filter((vm) => vm.value.host === host.value.name);
    const neededMiB = placed.reduce((sum, vm) => sum + vm.value.memoryMiB, 0);
    if (neededMiB <= host.value.memoryMiB) return [];
    const message = `the host's VMs need ${neededMiB} MiB, but it has only ${host.value.memoryMiB} MiB`;
    return [{ path: [...host.path, "memoryMiB"], message, hint: "Increase memoryMiB, or move a VM to another host." }];
  });
  const crowded = parts.vms
    .filter((vm) => vm.value.patrol.bufferMiB > vm.value.memoryMiB - 64)
    .map((vm) => ({
      path: [...vm.path, "patrol", "bufferMiB"],
      message: `a buffer of ${vm.value.patrol.bufferMiB} MiB does not fit into ${vm.value.memoryMiB} MiB`,
      hint: "Leave at least 64 MiB for the guest's kernel.",
    }));
  return [...unknownHosts, ...overfull, ...crowded];
}
