/** Decides whether a NIC would work on a host: the host has its port group, and the VLAN reaches its other members. */
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import { networkVlan } from "../fabric.ts";
import type { Nic } from "../fabric.ts";
import { isRoutedAcross } from "../across-sites.ts";
import { areJoined, gapSubject, gapsText, reachBetween } from "../findings/segment-parts.ts";
import { uplinksOfNic } from "../findings/vlan-uplinks.ts";
import { mainDevice } from "../findings/vlan-path.ts";

export interface HostVerdict {
  /** "standby": the NIC works until its host fails over to a standby uplink. */
  readonly state: "ok" | "cut" | "standby" | "unknown";
  readonly why?: string;
  /** First subject of the finding about the cause. */
  readonly subject?: string;
}

const verdicts = memoTable<HostVerdict>("verdicts about NICs on hosts");
const mainDevices = memoTable<string | undefined>("main devices of segments");
const ok: HostVerdict = { state: "ok" };

export function hostVerdict(index: FabricIndex, nic: Pick<Nic, "segment" | "network">, host: string): HostVerdict {
  const key = `${nic.segment}\u0000${nic.network ?? ""}\u0000${host}`;
  return index.remember(verdicts, key, () => portGroupVerdict(index, nic, host) ?? networkVerdict(index, nic, host));
}

function networkVerdict(index: FabricIndex, nic: Pick<Nic, "segment" | "network">, host: string): HostVerdict {
  const { faults = [], unknown = [] } = uplinksOfNic(index, { ...nic, addresses: [] }, host) ?? {};
  const active = faults.find(({ isStandby }) => !isStandby);
  if (active !== undefined) return { state: "cut", why: active.problem, subject: active.subject };
  const path = pathVerdict(index, nic, host);
  const [[standby], [uncertainty]] = [faults, unknown];
  if (path.state !== "ok") return path;
  if (standby !== undefined) return { state: "standby", why: standby.problem, subject: standby.subject };
  return uncertainty === undefined ? ok : { state: "unknown", why: uncertainty.why };
}

function portGroupVerdict(
  index: FabricIndex,
  { segment, network }: Pick<Nic, "segment" | "network">,
  host: string,
): HostVerdict | undefined {
  const networks = index.device(host)?.networks;
  if (network === undefined || networks === undefined) return undefined;
  const own = networks.find(({ name }) => name === network);
  if (own === undefined) return { state: "cut", why: `the host has no port group "${network}"`, subject: network };
  const isTagged = own.vlan !== networkVlan.untagged && own.vlan !== networkVlan.all;
  return isTagged && own.vlan !== index.vlanOf(segment, host)
    ? { state: "cut", why: `port group "${network}" is VLAN ${own.vlan} on the host`, subject: network }
    : undefined;
}

function pathVerdict(index: FabricIndex, { segment }: Pick<Nic, "segment" | "network">, host: string): HostVerdict {
  if (index.vlanOf(segment, host) === undefined)
    return { state: "cut", why: `${segment} does not exist in ${index.siteOf(host) ?? "the site"}` };
  if (index.linksOf(host).length === 0) return { state: "unknown", why: "the cables of the host are unknown" };
  const main = index.remember(mainDevices, segment, () => mainDevice(index, segment));
  if (main === undefined) return { state: "unknown", why: "the VLAN has no known member" };
  if (areJoined(index, segment, host, main) || isRoutedAcross(index, segment, host, main)) return ok;
  const reach = reachBetween(index, segment, host, main);
  if (reach.kind === "reached") return ok;
  if (reach.kind !== "missing") return { state: "unknown", why: reach.why };
  const why = gapsText(index, reach.gaps);
  return { state: "cut", why, subject: reach.gaps.map(gapSubject)[0] };
}
