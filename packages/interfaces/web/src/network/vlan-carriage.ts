import { carries, linkId } from "@trunkline/fabric";
import type { Carries, FabricEnd, FabricIndex } from "@trunkline/fabric";

/** "half": one end lacks the segment. "spare": the same, but no host or VM uses the segment. */
export type Carriage = "on" | "off" | "half" | "spare" | "unknown";

export function carriageOf(
  index: FabricIndex,
  segment: string,
  isSpare = !isForHosts(index, segment),
): ReadonlyMap<string, Carriage> {
  return new Map(
    index.fabric.links.map((link) => {
      const carriage = both(at(index, segment, link.a), at(index, segment, link.b));
      return [linkId(link), carriage === "half" && isSpare ? "spare" : carriage];
    }),
  );
}

/** For links that carry the segment on one end only: the port that lacks it, by link. */
export function lackingPorts(index: FabricIndex, segment: string): ReadonlyMap<string, string> {
  return new Map(
    index.fabric.links.flatMap((link): [string, string][] => {
      const [a, b] = [at(index, segment, link.a), at(index, segment, link.b)];
      const lacking = a === "no" && b === "yes" ? link.a : a === "yes" && b === "no" ? link.b : undefined;
      return lacking === undefined ? [] : [[linkId(link), `${lacking.device}/${lacking.port}`]];
    }),
  );
}

/** False for transit VLANs between routers. Hosts and VMs do not need them. */
const isForHosts = (index: FabricIndex, segment: string): boolean =>
  index.endpointsIn(segment).length > 0 || index.fabric.devices.some(({ migration }) => migration?.segment === segment);

function at(index: FabricIndex, segment: string, end: FabricEnd): Carries {
  const vlan = index.vlanOf(segment, end.device);
  const port = index.port(end);
  if (vlan === undefined || index.device(end.device)?.vlans?.includes(vlan) === false) return "no";
  return port === undefined ? "unknown" : carries(port.vlans, vlan);
}

function both(one: Carries, other: Carries): Exclude<Carriage, "spare"> {
  if (one === "unknown" || other === "unknown") return "unknown";
  if (one !== other) return "half";
  return one === "yes" ? "on" : "off";
}
