/**
 * Builds a lab or repairs an existing one: keeps running parts and creates missing ones. Independent steps run in
 * parallel. The order is: namespaces, switches, cables, ports, SAN and hypervisors, guests.
 *
 * Invariant: everything that `down` must remove is recorded in the state file before it is created (state-file.ts).
 */
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { CompleteLab, completeNamespace } from "./complete/complete-lab.ts";
import { completeTopologies } from "./complete/machines.ts";
import { ContainerLab } from "./containers/container-lab.ts";
import { containerTopologies } from "./containers/topologies.ts";
import type { LabContext } from "./context.ts";
import { labFabric, writeFabric } from "./fabric.ts";
import { awaitGateways, gatewayNodes, startGateways } from "./gateway/gateways.ts";
import { buildFrames } from "./gateway/glbp-daemon.ts";
import { forwardersNow, pingGateways } from "./gateway/glbp-hosts.ts";
import { awaitSessions, ensureSpeaker, pingMachines } from "./evpn/routing-daemons.ts";
import { buildGuestImage } from "./guest-image/build.ts";
import type { GuestImage } from "./guest-image/build.ts";
import { ensureGuests, placementOf } from "./guest/guests.ts";
import { writeInventory } from "./inventory.ts";
import { LabError } from "./lab-error.ts";
import { ensureLispSpeaker } from "./lisp/daemons.ts";
import { throwIfCancelled, run } from "./process/run.ts";
import { forEachInParallel, awaitAll } from "./process/wait.ts";
import { ensureController } from "./power/controller.ts";
import { checkCompleteRequirements, checkRequirements } from "./requirements.ts";
import { labFolder } from "./state/lab-folder.ts";
import { withLock } from "./state/lock.ts";
import { StateFile } from "./state/state-file.ts";
import { ensureAgents } from "./switch-agent/agents.ts";
import { compileTopology } from "./topology/compile.ts";
import type { HostPlan, LabPlan, CableEnd, CablePlan } from "./topology/lab-plan.ts";
import { findTopology } from "./topology/find.ts";
import { readTopology } from "./topology/read.ts";
import { ensureBroadcasts, watchSenders } from "./world/data-centre.ts";
import { buildReaper, chooseEmulator } from "./world/emulator.ts";
import type { Emulator } from "./world/emulator.ts";
import { ensureFilters } from "./world/filters.ts";
import { setHostRoute } from "./world/host-routes.ts";
import { ensureKeeper, ensureLibvirtd, shareCapabilities, warmCapabilities } from "./world/hypervisor.ts";
import { ensureLatencies } from "./world/latency.ts";
import { ensureCable, shape } from "./world/links.ts";
import { ensureLinuxBridge } from "./world/linux-bridges.ts";
import { ensurePool } from "./world/local-disks.ts";
import { ensurePki } from "./world/pki.ts";
import { buildNamespace, ensureNamespace, namespaceExists } from "./world/namespaces.ts";
import { ensurePorts, ensureSwitch, probeDatapath, vsctl } from "./world/open-vswitch.ts";
import { ensureDefaultRoute, ensureRoutes, makeForwarding } from "./world/routing.ts";
import { ensureDistribution } from "./world/distributions.ts";
import { ensureReleases } from "./world/releases.ts";
import { ensureSan } from "./world/san.ts";
import { ensureSystem, prepareSystems } from "./world/system.ts";
import { buildSystemPrograms, wrapEmulator } from "./world/system-programs.ts";

export type LabUpOptions = {
  readonly name: string;
  readonly topology: string;
  /**
   * Starts SNMP and LLDP agents on the switches, and leaves out of the inventory what they report. Later calls keep
   * this setting.
   */
  readonly hasAgents?: boolean;
  /** Builds only switches, routers, clients and gateways. A later `up` can build the rest. */
  readonly isNetworkOnly?: boolean;
  readonly root?: string | undefined;
  readonly log?: (line: string) => void;
  readonly signal?: AbortSignal;
};

/**
 * If the signal aborts before this function returns, the promise is rejected with "lab.cancelled", even if all steps
 * are done or another step has failed.
 */
export async function labUp(options: LabUpOptions): Promise<void> {
  const folder = labFolder(options.root, options.name);
  const complete = completeTopologies.get(options.topology);
  if (complete !== undefined) {
    await completeUp((context) => new CompleteLab(complete, context), folder, options);
    return;
  }
  const containers = containerTopologies.get(options.topology);
  if (containers !== undefined) {
    await completeUp((context) => new ContainerLab(containers, context), folder, options);
    return;
  }
  const { file, name } = findTopology(options.topology);
  const topologyText = readFileSync(file, "utf8");
  const plan = compileTopology(readTopology(topologyText, name, file), options.name, folder);
  checkRequirements(plan, options.hasAgents ?? false);
  throwIfCancelled(options.signal);
  await withLock(folder, async () => {
    const state = openState(plan, name, topologyText);
    if (options.hasAgents === true) state.update({ hasAgents: true });
    try {
      const context = { plan, state, log: options.log ?? (() => undefined), signal: options.signal };
      await buildNodes(context);
      if (options.isNetworkOnly === true) {
        await buildNetwork(context);
        await awaitGateways(context);
      } else await build(context);
    } catch (error) {
      throwIfCancelled(options.signal);
      throw error;
    }
  });
  throwIfCancelled(options.signal);
}

/**
 * Starts a lab of complete hosts or containers. These topologies have no file, so their name is stored as their text.
 */
async function completeUp(
  labOf: (context: Omit<LabContext, "plan">) => CompleteLab | ContainerLab,
  folder: string,
  options: LabUpOptions,
): Promise<void> {
  const { name, topology, log = () => undefined, signal } = options;
  if (options.hasAgents === true) {
    throw new LabError("lab.topology", `The switch of ${topology} has no SNMP agent`, {
      hint: "Leave out --snmp. Trunkline reads this switch by ssh.",
    });
  }
  checkCompleteRequirements();
  await withLock(folder, async () => {
    const state = openState({ lab: name, folder, nodes: [{ namespace: completeNamespace(name) }] }, topology, topology);
    await labOf({ state, log, signal }).up();
  });
}

function openState(
  plan: Pick<LabPlan, "lab" | "folder"> & { readonly nodes: readonly { readonly namespace: string }[] },
  topology: string,
  topologyText: string,
): StateFile {
  const existing = StateFile.open(plan.folder);
  if (existing !== undefined) {
    if (existing.state.topologyText === topologyText) return existing;
    throw new LabError("lab.topology-changed", `The lab ${plan.lab} was built from another version of a topology`, {
      hint: "Take it down first with `trunkline lab down`, or choose another name for the new lab.",
      details: { built: existing.state.topology, asked: topology },
    });
  }
  const namespaces = plan.nodes.map((node) => node.namespace);
  const taken = namespaces.filter(namespaceExists);
  if (taken.length > 0) {
    throw new LabError(
      "lab.namespace-taken",
      `These network namespaces already exist and do not belong to this lab: ${taken.join(", ")}`,
      {
        hint: "Another TRUNKLINE_LAB_ROOT may contain a lab with this name. Take that lab down, or choose another name.",
        details: { namespaces: taken },
      },
    );
  }
  return StateFile.create(plan.folder, { name: plan.lab, topology, topologyText, namespaces, folders: [plan.folder] });
}

async function buildNodes(context: LabContext): Promise<void> {
  const { plan, signal } = context;
  await forEachInParallel(plan.nodes, async (node) => {
    await ensureNamespace(plan, node.namespace, signal);
    mkdirSync(node.folder, { recursive: true });
  });
  await forEachInParallel(plan.routers, (router) => makeForwarding(context, router));
}

async function build(context: LabContext): Promise<void> {
  const { plan, state, log, signal } = context;
  const guestParts = prepareGuests(context);
  await awaitAll([guestParts, buildHosts(context, guestParts)]);
  const { image, emulator } = await guestParts;
  await forEachInParallel(plan.hosts, (host) => ensureController(context, host));
  await watchSenders(context);
  await ensureGuests(context, emulator, image);
  await ensureBroadcasts(context);
  await awaitGateways(context);
  const placement = await placementOf(plan, signal);
  for (const vm of plan.vms) await setHostRoute(context, vm, siteOf(plan, placement.get(vm.name)));
  await pingMachines(context);
  await pingGateways(context);
  writeInventory(plan, state);
  writeFabric(plan, labFabric(plan, placement, await forwardersNow(context)), state.state.hasAgents ?? false);
  log(`the lab ${plan.lab} is up: ${join(plan.folder, "inventory.yaml")}`);
}

function siteOf(plan: LabPlan, host: string | undefined): string | undefined {
  return plan.hosts.find(({ node }) => node.name === host)?.node.site;
}

type GuestParts = { readonly image: GuestImage; readonly emulator: Emulator };

async function prepareGuests(context: LabContext): Promise<GuestParts> {
  const image = await buildGuestImage(context, buildNamespace(context.plan));
  return { image, emulator: await chooseEmulator(context, image) };
}

async function buildHosts(context: LabContext, guestParts: Promise<GuestParts>): Promise<void> {
  await awaitAll([
    buildNetwork(context),
    startSystems(context),
    buildReaper(context),
    buildSystemPrograms(context),
    ensurePki(context),
  ]);
  await forEachInParallel(context.plan.hosts, (host) => ensureDistribution(context, host));
  await awaitAll([ensureSan(context), startHypervisors(context, guestParts)]);
}

async function buildNetwork(context: LabContext): Promise<void> {
  const { plan, state, signal } = context;
  const [probeNode] = plan.nodes;
  const hasOpenVswitch = plan.bridges.length > 0;
  const datapath =
    state.state.datapath ?? (probeNode && hasOpenVswitch ? await probeDatapath(probeNode, signal) : "netdev");
  state.update({ datapath });
  const kind = hasOpenVswitch ? ` (${datapath === "system" ? "kernel" : "userspace"} datapath)` : "";
  context.log(`creating switches and cables${kind}`);
  await awaitAll([
    forEachInParallel(plan.bridges, (bridge) => ensureSwitch(context, bridge, datapath)),
    forEachInParallel(plan.cables, (cable) => ensureCable(cable, signal)),
  ]);
  await ensureLatencies(context);
  await forEachInParallel(plan.bridges, (bridge) => ensurePorts(context, bridge));
  await forEachInParallel(plan.linuxBridges, (bridge) => ensureLinuxBridge(context, bridge));
  await forEachInParallel(plan.cables, (cable) => ensureCapacity(context, cable));
  // Filters come before gateways, so that no hello passes a filtered link.
  await forEachInParallel(plan.cables, (cable) => ensureFilters(context, cable));
  await forEachInParallel(plan.routers, (router) => ensureRoutes(context, router));
  await forEachInParallel(plan.clients, (client) => ensureDefaultRoute(context, client));
  await buildFrames(context);
  await forEachInParallel(gatewayNodes(plan.gateways), (node) => startGateways(context, node));
  await forEachInParallel(plan.speakers, (speaker) => ensureSpeaker(context, speaker));
  await awaitSessions(context);
  await forEachInParallel(plan.lisp, (speaker) => ensureLispSpeaker(context, speaker));
  if (state.state.hasAgents === true) await ensureAgents(context);
}

async function startSystems(context: LabContext): Promise<void> {
  const { hosts, clients } = context.plan;
  await ensureReleases(context);
  await prepareSystems(context);
  await forEachInParallel(hosts, (host) => ensureKeeper(context, host));
  await forEachInParallel(
    clients.flatMap(({ system }) => system ?? []),
    (system) => ensureSystem(context, system),
  );
}

/** Hosts of the same release share probing results: the first host probes its emulators, the others copy the cache. */
async function startHypervisors(context: LabContext, guestParts: Promise<GuestParts>): Promise<void> {
  const releases = new Map<string | undefined, HostPlan[]>();
  for (const host of context.plan.hosts) {
    const release = host.system?.like ?? host.system?.release;
    releases.set(release, [...(releases.get(release) ?? []), host]);
  }
  await forEachInParallel([...releases.values()], (hosts) => startHostsOfRelease(context, hosts, guestParts));
}

async function startHostsOfRelease(
  context: LabContext,
  [first, ...others]: readonly HostPlan[],
  guestParts: Promise<GuestParts>,
): Promise<void> {
  if (first === undefined) return;
  if (first.system !== undefined) await wrapEmulator(context, first, (await guestParts).emulator);
  await ensureLibvirtd(context, first);
  await ensurePool(context, first);
  const { emulator } = await guestParts;
  await warmCapabilities(context, first, emulator);
  await forEachInParallel(others, async (host) => {
    await wrapEmulator(context, host, emulator);
    shareCapabilities(first, host);
    await ensureLibvirtd(context, host);
    await ensurePool(context, host);
    await warmCapabilities(context, host, emulator);
  });
}

/** Call this after the ports are in their bridges, because a switch clears the queueing discipline of new ports. */
async function ensureCapacity(context: LabContext, cable: CablePlan): Promise<void> {
  if (cable.capacityBps === undefined) return;
  for (const end of [cable.a, cable.b]) {
    await disableSwitchQueueing(context, end);
    await shape(end, cable.capacityBps, context.signal);
  }
}

/**
 * Disables Open vSwitch's queue management for this port with type `linux-noop` (ovs-vswitchd.conf.db(5), table QoS).
 * Otherwise it would remove the limit.
 */
async function disableSwitchQueueing({ plan, signal }: LabContext, { node, device }: CableEnd): Promise<void> {
  const bridge = plan.bridges.find((candidate) => candidate.node === node);
  if (bridge === undefined) return;
  const chosen = await run(vsctl(bridge, ["get", "port", device, "qos"]), { signal });
  if (chosen.trim() !== "[]") return;
  const commands = ["--id=@alone", "create", "qos", "type=linux-noop", "--", "set", "port", device, "qos=@alone"];
  await run(vsctl(bridge, commands), { signal });
}
