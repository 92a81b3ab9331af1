import { join } from "node:path";
import type { NodePlan, SegmentPlan } from "./lab-plan.ts";
import type { Topology } from "./schema.ts";

export type Lookup = {
  readonly topology: Topology;
  readonly lab: string;
  readonly nodes: readonly NodePlan[];
  readonly node: (name: string) => NodePlan;
  readonly segment: (name: string) => SegmentPlan;
};

export function lookupOf(topology: Topology, lab: string, folder: string): Lookup {
  const nodeOf =
    (kind: NodePlan["kind"]) =>
    (spec: { readonly name: string; readonly site?: string | undefined }): NodePlan => ({
      name: spec.name,
      kind,
      site: spec.site,
      namespace: `tl-${lab}-${spec.name}`,
      folder: join(folder, spec.name),
    });
  const nodes = [
    ...topology.hosts.map(nodeOf("host")),
    ...topology.switches.map(nodeOf("switch")),
    ...topology.routers.map(nodeOf("router")),
    ...(topology.san === undefined ? [] : [nodeOf("san")(topology.san)]),
    ...topology.clients.map(nodeOf("client")),
    ...topology.hosts.filter(({ bmc }) => bmc).map(({ name }) => nodeOf("bmc")({ name: controllerName(name) })),
  ];
  return {
    topology,
    lab,
    nodes,
    node: (name) =>
      known(
        nodes.find((candidate) => candidate.name === name),
        name,
      ),
    segment: (name) => {
      const { id, subnet, subnet6 } = known(topology.vlans[name], name);
      return { name, vlanId: id, subnet, subnet6 };
    },
  };
}

export function internalPortName(vlanId: number): string {
  return `v${vlanId}`;
}

/** Node names contain no hyphen, so this name is unique. */
export const controllerName = (host: string): string => `${host}-bmc`;

/** Asserts that a reference exists. `readTopology` has already validated references. */
export function known<T>(value: T | undefined, name: string): T {
  if (value === undefined) throw new Error(`the topology was accepted although it lacks "${name}"`);
  return value;
}
