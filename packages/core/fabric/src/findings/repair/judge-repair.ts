/**
 * Decides whether a repair may be printed as commands.
 *
 * A repair is printed only if it is based on known settings, removes no VLAN that may be needed, and keeps all working
 * paths. Unknown does not count as no: if safety cannot be proven, the result names the place to check.
 */
import { indexFabric, memoTable } from "../../fabric-index.ts";
import type { FabricIndex } from "../../fabric-index.ts";
import { networkVlan, platformOf } from "../../fabric.ts";
import type { DeviceKind, GatewayKind, Platform } from "../../fabric.ts";
import { applyChanges } from "../../fix/apply.ts";
import type { ConfigChange } from "../../config-change.ts";
import { isVlanChange, listed, rangeText, vlanMax, vlanMin, vlansAfter } from "../../fix/vlan-sets.ts";
import type { VlanChange } from "../../fix/vlan-sets.ts";
import { segmentMembers, vlansWithoutSegment } from "../../layer-two/members.ts";
import { carries, endName, isSamePortVlans, untaggedVlan } from "../../ports.ts";
import type { FabricEnd, PortVlans } from "../../ports.ts";
import { lostPaths } from "./kept-paths.ts";
import type { Objection } from "./objection.ts";
import { isPeerLinkEnd } from "./peer-links.ts";

/**
 * Whether it is proven that a VLAN is not needed on a port. A VLAN without known members proves this only if the
 * devices are described as complete. Otherwise an undescribed server, VM or subinterface may need the VLAN.
 *
 * A link divides the network into two sides. The VLAN is not needed if one side is complete and has no member of the
 * VLAN. If both sides are complete, the checks of the fabric model decide.
 */
function areProvenUnneeded(index: FabricIndex, port: FabricEnd, vlans: readonly number[]): boolean {
  const link = index.linksOf(port.device).find(({ near }) => near.port === port.port);
  if (link === undefined) return false;
  const sides = [link.far.device, link.near.device].map((device) => sideOf(index, device, link.id));
  if (sides.every((side) => side !== undefined)) return true;
  return sides.some(
    (side) => side !== undefined && vlans.every((vlan) => !side.some((name) => isMember(index, name, vlan))),
  );
}

function sideOf(index: FabricIndex, from: string, without: string): readonly string[] | undefined {
  const visited = new Set([from]);
  for (const name of visited) {
    if (!isComplete(index, name)) return undefined;
    for (const { id, far } of index.linksOf(name)) if (id !== without) visited.add(far.device);
  }
  return [...visited];
}

function isComplete(index: FabricIndex, name: string): boolean {
  const device = index.device(name);
  return (
    device?.isComplete === true &&
    device.ports.every(({ vlans, knowledge }) => vlans.kind !== "unknown" && knowledge !== "assumed")
  );
}

const memberTables = memoTable<ReadonlySet<number>>("VLANs with members at a device");

function isMember(index: FabricIndex, name: string, vlan: number): boolean {
  return index
    .remember(memberTables, name, () => {
      const device = index.device(name);
      const meant = index.fabric.segments.flatMap((segment) => {
        const { endpoints, infrastructure, byPolicy } = segmentMembers(index, segment.name);
        const isThere = endpoints.has(name) || infrastructure.has(name) || byPolicy.has(name);
        return isThere ? (index.vlanOf(segment.name, name) ?? []) : [];
      });
      const plugged = (device?.ports ?? []).flatMap(({ vlans }) => (vlans.kind === "access" ? [vlans.tag] : []));
      const networks = (device?.networks ?? []).flatMap(({ vlan: own }) =>
        own === networkVlan.all ? listed("all") : own,
      );
      return new Set([...meant, ...plugged, ...networks]);
    })
    .has(vlan);
}

/**
 * Platforms on which a port has one access list per direction. A new list replaces it, and on IOS and EOS it filters
 * all VLANs.
 */
const oneFilterAPort: ReadonlySet<Platform> = new Set(["ios", "nx-os", "eos", "junos"]);

/** `ip address` without `secondary` replaces the address of the VLAN interface. */
function replacesAddress(platform: Platform | undefined, kind: GatewayKind | undefined, address: string): boolean {
  if (kind === "hsrp" || kind === "vrrp" || kind === "glbp") return false;
  // EOS and AOS-CX have separate commands for anycast addresses, and `ipv6 address` adds an address.
  if (platform === "eos" || platform === "aos-cx") return kind !== "anycast" && !address.includes(":");
  return platform === "ios" || platform === "nx-os";
}

/**
 * Finds existing settings that a change would overwrite. On some platforms a setting exists only once, and its current
 * value was not read.
 */
function overwrittenBy(index: FabricIndex, change: ConfigChange): readonly Objection[] {
  const device = "port" in change ? change.port.device : change.device;
  const platform = platformOf(index.device(device));
  switch (change.kind) {
    case "filter-gateway":
      return platform !== undefined && oneFilterAPort.has(platform)
        ? [
            {
              at: endName(change.port),
              why: `a port has only one access list, and its current one could not be read; the new list must also ${change.isAdded ? "drop" : "let through"} ${change.what.join(", ")} of gateway ${change.gateway}`,
            },
          ]
        : [];
    case "add-gateway-address":
      return replacesAddress(platform, index.gateway(change.gateway)?.kind, change.address)
        ? [{ at: device, why: `${change.address} would replace the current address of the interface` }]
        : [];
    case "undefine-vlan":
      return [{ at: device, why: `VLAN ${change.vlan} may still be needed there` }];
    case "remove-gateway-address":
      return [{ at: device, why: `address ${change.address} may still be in use there` }];
    default:
      return [];
  }
}

const verdicts = memoTable<readonly Objection[]>("objections to repairs");

export function objectionsTo(index: FabricIndex, changes: readonly ConfigChange[]): readonly Objection[] {
  return index.remember(verdicts, JSON.stringify(changes), () => {
    const own = changes.flatMap((change) => [...groundOf(index, change), ...overwrittenBy(index, change)]);
    if (own.length > 0) return own;
    const lost = changes.filter(isVlanChange).flatMap((change) => unprovenLoss(index, change));
    if (lost.length > 0) return lost;
    const touched = touchedBy(index, changes);
    // Without affected segments no path can change, for example if only an MTU is raised.
    if (touched.length === 0) return [];
    return lostPaths(index, indexFabric(applyChanges(index.fabric, changes)), touched);
  });
}

function groundOf(index: FabricIndex, change: ConfigChange): readonly Objection[] {
  if (!("port" in change)) return index.device(change.device) === undefined ? [undescribed(change.device)] : [];
  const port = index.port(change.port);
  const at = endName(change.port);
  if (port === undefined) return [undescribed(at)];
  if (change.kind === "set-mtu")
    return change.mtu === undefined || change.mtu < (port.mtu ?? change.mtu)
      ? [{ at, why: "the port may receive packets that are larger than the new MTU" }]
      : [];
  if (!isVlanChange(change)) return [];
  // A host does not forward between uplinks, so a further VLAN on its bridge is harmless whatever the switch does.
  const isAtHost = change.kind === "allow-vlan" && index.device(change.port.device)?.bridges !== undefined;
  const opposite = index.linksOf(change.port.device).find(({ near }) => !isAtHost && near.port === change.port.port);
  return [
    ...routedGround(index, change.port),
    ...uncertaintiesAbout(at, port),
    ...(opposite === undefined ? [] : uncertaintiesAbout(endName(opposite.far), opposite.farPort)),
    ...(isSamePortVlans(port.vlans, change.before) ? [] : [{ at, why: "its VLANs have changed since they were read" }]),
  ];
}

/**
 * A routed port has no switch VLANs, and converting it would remove its addresses. Older documents do not mark routed
 * ports. A port may be routed if it is the only port of a segment in which the device has an address.
 */
function routedGround(index: FabricIndex, end: FabricEnd): readonly Objection[] {
  const [device, port] = [index.device(end.device), index.port(end)];
  if (device === undefined || port === undefined || port.isRouted === false) return [];
  const at = endName(end);
  if (port.isRouted === true || routingKinds.has(device.kind))
    return [
      {
        at,
        why: "this is a routed port and cannot carry VLANs of a switch; connect the segment over another link or an overlay",
      },
    ];
  const { vlans } = port;
  if (vlans.kind !== "access") return [];
  const isAlone = device.ports.every((other) => other === port || carries(other.vlans, vlans.tag) === "no");
  const isRouting = index
    .segmentsOfVlan(vlans.tag, device.name)
    .some(({ name }) => device.interfaces?.some(({ segment }) => segment === name) === true);
  return isAlone && isRouting
    ? [
        {
          at,
          why: "this may be a routed port, which cannot carry VLANs; add routed: yes or routed: no to the fabric document",
        },
      ]
    : [];
}

const routingKinds: ReadonlySet<DeviceKind> = new Set(["router", "firewall", "load-balancer", "external"]);

const undescribed = (at: string): Objection => ({ at, why: "it is not in the fabric document" });

function uncertaintiesAbout(at: string, port: ReturnType<FabricIndex["port"]>): readonly Objection[] {
  if (port === undefined) return [undescribed(at)];
  if (port.vlans.kind === "unknown") return [{ at, why: `its VLANs are unknown (${port.vlans.why})` }];
  return port.knowledge === "assumed" ? [{ at, why: "its VLANs are assumed, not read" }] : [];
}

/** VLANs may be removed only where they are proven to be unneeded, and never from the peer link of an MLAG pair. */
function unprovenLoss(index: FabricIndex, change: VlanChange): readonly Objection[] {
  const lost = lostVlans(change);
  if (lost.length === 0) return [];
  const { vlans: reserved = [], doubt } = index.fabric.reserved ?? {};
  const needed = lost.filter((vlan) => reserved.includes(vlan));
  const ofVms = needed.length > 0 ? `a VM needs VLAN ${rangeText(needed)} at its next start` : doubt;
  const unnamed = change.before.kind === "trunk" ? lost.filter((vlan) => vlansWithoutSegment(index).has(vlan)) : [];
  if (unnamed.length > 0)
    return [
      { at: endName(change.port), why: `VLAN ${rangeText(unnamed)} is in use, and no segment describes its paths` },
    ];
  if (ofVms !== undefined) return [{ at: endName(change.port), why: ofVms }];
  const at = endName(change.port);
  if (isPeerLinkEnd(index, change.port))
    return [{ at, why: "this is the peer link of an MLAG pair, which must carry all VLANs of the pair" }];
  if (areProvenUnneeded(index, change.port, lost)) return [];
  const what = lost.length === vlanMax - vlanMin + 1 ? "its VLANs" : `VLAN ${rangeText(lost)}`;
  return [{ at, why: `an undescribed device behind it may need ${what}` }];
}

function touchedBy(index: FabricIndex, changes: readonly ConfigChange[]): readonly string[] {
  const names = changes.flatMap((change): readonly string[] => {
    const at = (vlan: number, device: string): readonly string[] =>
      index.segmentsOfVlan(vlan, device).map(({ name }) => name);
    if ("gateway" in change) return [index.gateway(change.gateway)?.segment ?? []].flat();
    if (!("port" in change)) return at(change.vlan, change.device);
    if (!isVlanChange(change)) return [];
    const after = vlansAfter(change);
    return index.fabric.segments.flatMap(({ name }) => {
      const vlan = index.vlanOf(name, change.port.device);
      return vlan !== undefined && vlanForm(change.before, vlan) !== vlanForm(after, vlan) ? [name] : [];
    });
  });
  return [...new Set(names)].toSorted();
}

/** Returns the VLANs that a port loses. A VLAN that changes from untagged to tagged counts as lost. */
function lostVlans(change: VlanChange): readonly number[] {
  const after = vlansAfter(change);
  // This change only adds VLANs. The VLAN of an access port stays untagged.
  if (change.kind === "allow-vlan") return [];
  const lost: number[] = [];
  for (let vlan = vlanMin; vlan <= vlanMax; vlan += 1) {
    const form = vlanForm(change.before, vlan);
    if (form !== "none" && form !== vlanForm(after, vlan)) lost.push(vlan);
  }
  return lost;
}

function vlanForm(vlans: PortVlans, vlan: number): "none" | "tagged" | "untagged" {
  if (carries(vlans, vlan) === "no") return "none";
  return untaggedVlan(vlans) === vlan ? "untagged" : "tagged";
}
