import { join } from "node:path";
import type { LinuxBridgePlan, SpeakerPlan } from "./lab-plan.ts";
import type { Lookup } from "./lookup.ts";
import type { InterfaceSpec } from "./routing-schema.ts";
import { isLeafSwitch } from "./schema.ts";
import type { LinkEndSpec, Topology } from "./schema.ts";

const VNI_BASE = 10_000;

/** VNI for routing between leaves (RFC 9135, 5: symmetric). */
export const ROUTING_VNI = 20_000;

export const overlayOf = (vlanId: number): NonNullable<LinuxBridgePlan["overlay"]> => ({
  device: `vx${vlanId}`,
  vni: VNI_BASE + vlanId,
});

export const isLeaf = ({ switches }: Topology, device: string): boolean =>
  switches.some((spec) => spec.name === device && isLeafSwitch(spec));

export const isRoutedPort = ({ switches }: Topology, { device, access }: LinkEndSpec): boolean =>
  switches.some(
    (spec) => spec.name === device && isLeafSwitch(spec) && spec.interfaces.some(({ segment }) => segment === access),
  );

export const hasTunnels = ({ switches, routers }: Topology, device: string): boolean =>
  [...switches, ...routers].some(({ name, bgp, lisp }) => name === device && (bgp ?? lisp) !== undefined);

export function compileSpeakers(lookup: Lookup): readonly SpeakerPlan[] {
  const { switches, routers, gateways } = lookup.topology;
  const speakers = [...switches, ...routers].flatMap((spec) =>
    spec.bgp === undefined ? [] : [{ name: spec.name, interfaces: spec.interfaces, bgp: spec.bgp }],
  );
  const isShared = ({ segment }: InterfaceSpec): boolean =>
    speakers.filter(({ interfaces }) => interfaces.some((own) => own.segment === segment)).length > 1;
  return speakers.map(({ name, interfaces, bgp }, index): SpeakerPlan => {
    const node = lookup.node(name);
    const beside = speakers.filter((other) => other.name !== name);
    const served = gateways.filter(({ members }) => members.some(({ device }) => device === name));
    // Do not announce segments that connect BGP speakers with each other.
    const names = [...served, ...interfaces.filter((own) => !isShared(own))].map(({ segment }) => segment);
    const attached = [...new Set(names)].map(lookup.segment);
    return {
      node,
      folder: join(node.folder, "run/frr"),
      as: bgp.as,
      loopback: bgp.loopback,
      routerMac: `02:00:00:65:76:${(index + 1).toString(16).padStart(2, "0")}`,
      neighbours: beside.flatMap((other) =>
        other.interfaces
          .filter(({ segment }) => interfaces.some((own) => own.segment === segment))
          .map(({ address }) => ({ address, as: other.bgp.as })),
      ),
      prefixes: attached.map(({ subnet }) => subnet),
      prefixes6: attached.flatMap(({ subnet6 }) => subnet6 ?? []),
    };
  });
}
