import type { Fabric } from "@trunkline/fabric";
import type { LabContext } from "./context.ts";
import { labFabric } from "./fabric.ts";
import { activeMembers, gatewayNodes, startGateways, stopGateways } from "./gateway/gateways.ts";
import type { GatewayEnd } from "./gateway/gateways.ts";
import { forwardersNow } from "./gateway/glbp-hosts.ts";
import { hostOf, placementOf } from "./guest/guests.ts";
import { sendFromClient, sendFromVm } from "./guest/traffic.ts";
import type { Traffic, TrafficCount } from "./guest/traffic.ts";
import { LabError } from "./lab-error.ts";
import type { CablePlan, FilterPlan, GatewayPlan, LabPlan, NodePlan, VmPlan, PortPlan } from "./topology/lab-plan.ts";
import { readLinkCounters, readMacTable, idOf } from "./world/counters.ts";
import type { LinkCounters, MacEntry } from "./world/counters.ts";
import { setFilters } from "./world/filters.ts";
import { setHostRoute } from "./world/host-routes.ts";
import { shape, unshape } from "./world/links.ts";
import { readVlanCounters } from "./world/vlan-counters.ts";
import type { VlanCounter } from "./world/vlan-counters.ts";
import { readTunnelled } from "./evpn/tunnel-counters.ts";
import { run } from "./process/run.ts";
import { vsctl } from "./world/open-vswitch.ts";

/** An empty list means "all VLANs" in Open vSwitch, so use a reserved VLAN instead (IEEE 802.1Q, 9.6). */
const NO_VLAN = 4095;

/**
 * Sets the port's VLANs by segment name. Undefined restores those of the topology. Segments that the topology does not
 * assign to this port are ignored.
 */
async function setPortVlans(
  { plan, signal }: LabContext,
  device: string,
  port: string,
  segments: readonly string[] | undefined,
): Promise<void> {
  const linux = plan.linuxBridges.find(({ node, ports }) => node.name === device && ports.includes(port));
  if (linux !== undefined) {
    const isCarried = segments?.includes(linux.segment.name) ?? true;
    const place = isCarried ? ["master", linux.name] : ["nomaster"];
    await run(["ip", "-n", linux.node.namespace, "link", "set", "dev", port, ...place], { signal });
    return;
  }
  const bridge = plan.bridges.find(({ node }) => node.name === device);
  const planned = bridge?.ports.find(({ name }) => name === port);
  if (bridge === undefined || planned === undefined) {
    throw new LabError("lab.not-found", `The lab ${plan.lab} has no switch port "${port}" on "${device}"`, {
      hint: "The section `links` of the topology contains all ports.",
    });
  }
  const wanted = plan.segments.filter(({ name }) => segments?.includes(name) ?? true).map(({ vlanId }) => vlanId);
  await run(vsctl(bridge, ["set", "port", port, settingOf(planned, wanted)]), { signal });
}

function settingOf(port: PortPlan, wanted: readonly number[]): string {
  if (port.kind === "access" || port.kind === "internal") {
    return `tag=${wanted.includes(port.vlanId) ? port.vlanId : NO_VLAN}`;
  }
  const carried = port.vlanIds.filter((vlanId) => wanted.includes(vlanId));
  return `trunks=${(carried.length === 0 ? [NO_VLAN] : carried).join(",")}`;
}

export type LabNetwork = {
  readonly fabric: () => Promise<Fabric>;
  /** Members with the gateway's address. Several if they cannot hear each other. */
  readonly activeGateways: (gateway: string) => Promise<readonly string[]>;
  /** Stops the gateway service of a device and removes its virtual MACs. The device still routes. */
  readonly stopGateways: (device: string, how?: GatewayEnd) => Promise<void>;
  readonly startGateways: (device: string) => Promise<void>;
  /** Sets the filters of the link at this port, in both directions. Undefined removes them. */
  readonly setFilters: (device: string, port: string, filters: FilterPlan | undefined) => Promise<void>;
  /** Sets the VLANs of a port by segment name. Undefined restores those of the topology. */
  readonly setPortVlans: (device: string, port: string, segments: readonly string[] | undefined) => Promise<void>;
  /** Limits both ends of the link at this port of a Linux host. Undefined removes the limit. */
  readonly limitLink: (device: string, port: string, bps: number | undefined) => Promise<void>;
  /** Directs host routes for the VM to the host's site. Undefined removes them. */
  readonly setHostRoute: (vm: string, host: string | undefined) => Promise<void>;
  readonly linkCounters: () => Promise<readonly LinkCounters[]>;
  /** Frames by VLAN since the first call, without frames dropped by filters. */
  readonly vlanCounters: () => Promise<readonly VlanCounter[]>;
  readonly framesBetweenSites: () => Promise<number>;
  readonly macTable: (device: string) => Promise<readonly MacEntry[]>;
  readonly sendFromVm: (
    vm: string,
    traffic: Traffic,
    options?: { readonly from?: string },
  ) => Promise<TrafficCount | undefined>;
  readonly sendFromClient: (traffic: Traffic, client?: string) => Promise<TrafficCount>;
};

export function labNetwork(context: LabContext, vmOf: (name: string) => VmPlan): LabNetwork {
  const { plan, signal } = context;
  return {
    fabric: async () => fabricNow(context),
    activeGateways: async (gateway) => activeMembers(context, gatewayOf(plan, gateway)),
    stopGateways: async (device, how = "resign") => stopGateways(context, gatewayNode(plan, device), how),
    startGateways: async (device) => startGateways(context, gatewayNode(plan, device)),
    setFilters: async (device, port, filters) => setFilters(context, cableOf(plan, device, port), filters),
    setPortVlans: async (device, port, segments) => setPortVlans(context, device, port, segments),
    limitLink: async (device, port, bps) => {
      const { a, b } = cableOf(plan, device, port);
      for (const end of [a, b]) await (bps === undefined ? unshape(end, signal) : shape(end, bps, signal));
    },
    setHostRoute: async (vm, host) =>
      setHostRoute(context, vmOf(vm), host === undefined ? undefined : hostOf(plan, host).node.site),
    linkCounters: async () => readLinkCounters(context),
    vlanCounters: async () => readVlanCounters(context),
    framesBetweenSites: async () => framesBetweenSites(context),
    macTable: async (device) => readMacTable(context, device),
    sendFromVm: async (vm, traffic, query = {}) => sendFromVm(plan, vmOf(vm), traffic, { ...query, signal }),
    sendFromClient: async (traffic, client) => sendFromClient(plan, client, traffic, signal),
  };
}

async function fabricNow(context: LabContext): Promise<Fabric> {
  return labFabric(context.plan, await placementOf(context.plan, context.signal), await forwardersNow(context));
}

export function cableOf(plan: LabPlan, device: string, port: string): CablePlan {
  const isEnd = ({ a, b }: CablePlan) => [a, b].some((end) => end.node.name === device && end.port === port);
  const cable = plan.cables.find(isEnd);
  if (cable !== undefined) return cable;
  const ends = plan.cables.flatMap(({ a, b }) => [a, b]).map((end) => `${end.node.name} ${end.port}`);
  throw new LabError("lab.not-found", `No link of the lab ${plan.lab} ends at port "${port}" of "${device}"`, {
    hint: `Links end at ${ends.join(", ")}.`,
  });
}

function gatewayOf(plan: LabPlan, name: string): GatewayPlan {
  const gateway = plan.gateways.find((candidate) => candidate.name === name);
  if (gateway !== undefined) return gateway;
  throw new LabError("lab.not-found", `The lab ${plan.lab} has no gateway "${name}"`, {
    hint: `Its gateways are ${plan.gateways.map((candidate) => candidate.name).join(", ")}.`,
  });
}

function gatewayNode(plan: LabPlan, device: string): NodePlan {
  const nodes = gatewayNodes(plan.gateways);
  const node = nodes.find((candidate) => candidate.name === device);
  if (node !== undefined) return node;
  throw new LabError("lab.not-found", `"${device}" is not a member of a gateway of the lab ${plan.lab}`, {
    hint: `Members are ${nodes.map((candidate) => candidate.name).join(", ")}.`,
  });
}

/** Counts unicast frames in both directions, without gateway hellos and routing protocols. */
async function framesBetweenSites(context: LabContext): Promise<number> {
  const { cables, vms } = context.plan;
  const between = cables.filter(({ a, b }) => {
    const sites = [a, b].map(({ node }) => node.site);
    return !sites.includes(undefined) && sites[0] !== sites[1];
  });
  const vlans = new Set(vms.map(({ segment }) => segment.vlanId));
  const trunks = new Set(between.filter(hasTrunk).map(idOf));
  const byVlan = trunks.size === 0 ? [] : await readVlanCounters(context);
  const ends = between.filter((cable) => !hasTrunk(cable)).flatMap(({ a, b }) => [a, b]);
  const tunnelled = await Promise.all(ends.map(async (end) => await readTunnelled(context, end)));
  return [
    ...byVlan
      .filter(({ link, vlanId }) => trunks.has(link) && vlans.has(vlanId))
      .map(({ received, unicast }) => (unicast ?? received).packets),
    ...tunnelled,
  ].reduce((sum, packets) => sum + packets, 0);
}

const hasTrunk = ({ a, b }: CablePlan): boolean => [a, b].some(({ vlans }) => vlans?.kind === "trunk");
