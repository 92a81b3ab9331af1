/** Starts and stops the gateway services of a device, and finds the active members. Static gateways need no service. */
import type { LabContext } from "../context.ts";
import { LabError } from "../lab-error.ts";
import { GATEWAY_START_TIMEOUT_MS, KILL_TIMEOUT_MS } from "../limits.ts";
import { commandLine, identify, isAlive, signalProcess } from "../process/identity.ts";
import type { ProcessIdentity } from "../process/identity.ts";
import { waitFor } from "../process/wait.ts";
import type { GatewayPlan, NodePlan, BridgePlan } from "../topology/lab-plan.ts";
import { namespacePids } from "../world/namespaces.ts";
import { ensureGlbpSpeaker, GLBP, removeGlbpTraces } from "./glbp-daemon.ts";
import { ensureHsrpSpeaker, HSRP } from "./hsrp-daemon.ts";
import { KEEPALIVED, ensureKeepalived, removePidFiles } from "./keepalived.ts";
import { gatewaysAt, memberOf } from "./member.ts";
import type { GatewayOf } from "./member.ts";
import { ensureRadvd, RADVD } from "./radvd.ts";
import { bearsAddress, removeVirtualDevice, ensureVirtualDevice } from "./virtual-device.ts";
import { run, runUnchecked } from "../process/run.ts";
import { withPrefixLength } from "../topology/ipv4.ts";
import { addressLine6 } from "../world/links.ts";
import { BRIDGE } from "../world/open-vswitch.ts";

/** "resign" notifies the other members. "crash" kills the service like a power failure. */
export type GatewayEnd = "resign" | "crash";

export function gatewayNodes(gateways: readonly GatewayPlan[]): readonly NodePlan[] {
  const members = gateways.filter(({ kind }) => kind !== "static").flatMap(({ members }) => members);
  return members.map(({ node }) => node).filter((node, index, all) => all.indexOf(node) === index);
}

export async function startGateways(context: LabContext, node: NodePlan): Promise<void> {
  const { gateways } = context.plan;
  const at = <Kind extends GatewayPlan["kind"]>(kind: Kind) => gatewaysAt(gateways, node.name, kind);
  for (const gateway of [...at("mlag"), ...at("anycast")]) await ensureSharedGateway(context, node, gateway);
  if (at("vrrp").length > 0) await ensureKeepalived(context, node, at("vrrp"));
  const withIpv6 = at("vrrp").filter(({ address }) => address.includes(":"));
  if (withIpv6.length > 0) await ensureRadvd(context, node, withIpv6);
  if (at("hsrp").length > 0) await ensureHsrpSpeaker(context, node, at("hsrp"));
  if (at("glbp").length > 0) await ensureGlbpSpeaker(context, node, at("glbp"));
}

/** Returns after all processes and virtual interfaces are gone. */
export async function stopGateways(context: LabContext, node: NodePlan, how: GatewayEnd): Promise<void> {
  const { gateways } = context.plan;
  for (const role of [RADVD, KEEPALIVED, HSRP, GLBP]) await endDaemon(context, node, role, how);
  removePidFiles(node);
  for (const kind of ["mlag", "anycast"] as const) {
    for (const gateway of gatewaysAt(gateways, node.name, kind)) await removeSharedGateway(context, node, gateway);
  }
  // A killed daemon leaves its interfaces, with which the kernel would still answer ARP and forward packets.
  for (const kind of ["vrrp", "hsrp"] as const) {
    for (const gateway of gatewaysAt(gateways, node.name, kind)) {
      await removeVirtualDevice(memberOf(gateway, node.name), context.signal);
    }
  }
  for (const gateway of gatewaysAt(gateways, node.name, "glbp"))
    await removeGlbpTraces(memberOf(gateway, node.name), gateway.address, context.signal);
}

async function endDaemon(context: LabContext, node: NodePlan, role: string, how: GatewayEnd): Promise<void> {
  const known = context.state.process(node.name, role);
  if (known === undefined) return;
  const [program] = commandLine(known.pid);
  // keepalived works in a child process with the same command line.
  const family = [known, ...(await childrenOf(node, known, program))];
  if (how === "resign") {
    signalProcess(known, "SIGTERM");
  } else {
    // SIGSTOP first: otherwise a child could resign, or the parent could restart it.
    for (const signal of ["SIGSTOP", "SIGKILL"] as const)
      for (const identity of family) signalProcess(identity, signal);
  }
  const gone = await waitFor(() => (family.some(isAlive) ? undefined : true), {
    timeoutMs: KILL_TIMEOUT_MS,
    signal: context.signal,
  });
  if (gone !== true) {
    throw new LabError("lab.left-over", `${role} of ${node.name} (process ${known.pid}) does not end`, {
      hint: `\`cat /proc/${known.pid}/stack\` shows what it is waiting for.`,
    });
  }
  context.state.forgetProcess(node.name, role);
}

async function childrenOf(
  node: NodePlan,
  parent: ProcessIdentity,
  program: string | undefined,
): Promise<readonly ProcessIdentity[]> {
  if (program === undefined) return [];
  const own = commandLine(parent.pid).join("\0");
  const pids = await namespacePids(node.namespace);
  return pids
    .filter((pid) => pid !== parent.pid && commandLine(pid).join("\0") === own)
    .map(identify)
    .filter((identity) => identity !== undefined);
}

/**
 * Returns the members whose kernels have the gateway's address. With GLBP, these members answer ARP, but others forward
 * packets too.
 */
export async function activeMembers(context: LabContext, gateway: GatewayPlan): Promise<readonly string[]> {
  if (gateway.kind === "static") return gateway.members.map(({ node }) => node.name);
  const memberStates = await Promise.all(
    gateway.members.map(async (member) => ({
      name: member.node.name,
      isActive: await bearsAddress(
        gateway.kind === "glbp" ? { ...member, virtualDevice: "lo" } : member,
        gateway.address,
        context.signal,
      ),
    })),
  );
  return memberStates.filter(({ isActive }) => isActive).map(({ name }) => name);
}

export async function awaitGateways(context: LabContext): Promise<void> {
  for (const gateway of context.plan.gateways) {
    const active = await waitFor(
      async () => {
        const members = await activeMembers(context, gateway);
        return members.length > 0 ? members : undefined;
      },
      { timeoutMs: GATEWAY_START_TIMEOUT_MS, signal: context.signal },
    );
    if (active === undefined) {
      throw new LabError("lab.daemon", `No member of the gateway ${gateway.name} became active`, {
        hint: `Read the logs in the folders gateway/ of ${gateway.members.map(({ node }) => node.folder).join(", ")}.`,
        details: { gateway: gateway.name },
      });
    }
    context.log(`${gateway.name}: ${gateway.address} is active on ${active.join(" and ")}`);
  }
}

/**
 * MLAG and anycast gateways. All members have the gateway's address and MAC, and all forward packets.
 *
 * On Open vSwitch each member has a static MAC table entry that points the shared MAC to its own interface. Without
 * this entry, a packet from another member would move the MAC to a different port. Restarting the bridge daemon deletes
 * the entry, and `up` restores it.
 *
 * On a leaf the bridge interface itself has the address and the MAC.
 */
type SharedGateway = GatewayOf<"mlag"> | GatewayOf<"anycast">;

async function ensureSharedGateway(context: LabContext, node: NodePlan, gateway: SharedGateway): Promise<void> {
  const member = memberOf(gateway, node.name);
  if (isLeaf(context, node)) {
    const { device, prefixedAddress } = member;
    const { address6, segment } = gateway;
    const lines = [
      `link set ${device} address ${gateway.mac}`,
      `address replace ${prefixedAddress} dev ${device}`,
      ...(address6 === undefined ? [] : [addressLine6(withPrefixLength(address6, segment.subnet6 ?? ""), device)]),
    ];
    await run(["ip", "-n", node.namespace, "-batch", "-"], { input: `${lines.join("\n")}\n`, signal: context.signal });
    return;
  }
  await ensureVirtualDevice(member, gateway, context.signal);
  const bridge = bridgeOf(context, node);
  if (bridge === undefined) return;
  const entry = ["fdb/add", BRIDGE, member.device, String(gateway.segment.vlanId), gateway.mac];
  await run(["ovs-appctl", "-t", bridge.controlSocket, ...entry], { signal: context.signal });
}

async function removeSharedGateway(context: LabContext, node: NodePlan, gateway: SharedGateway): Promise<void> {
  if (isLeaf(context, node)) {
    const { device } = memberOf(gateway, node.name);
    await run(["ip", "-n", node.namespace, "address", "flush", "dev", device], { signal: context.signal });
    return;
  }
  const bridge = bridgeOf(context, node);
  if (bridge !== undefined) {
    const entry = ["fdb/del", BRIDGE, String(gateway.segment.vlanId), gateway.mac];
    await runUnchecked(["ovs-appctl", "-t", bridge.controlSocket, ...entry], { signal: context.signal });
  }
  await removeVirtualDevice(memberOf(gateway, node.name), context.signal);
}

const isLeaf = ({ plan }: LabContext, node: NodePlan): boolean =>
  plan.linuxBridges.some((bridge) => bridge.node.name === node.name);

function bridgeOf(context: LabContext, node: NodePlan): BridgePlan | undefined {
  return context.plan.bridges.find((candidate) => candidate.node.name === node.name);
}
