/**
 * Creates the kernel devices of an EVPN leaf: a VXLAN device per bridge, and one for routing between leaves and border
 * routers. FRR fills their forwarding tables.
 */
import type { LabContext } from "../context.ts";
import { run } from "../process/run.ts";
import { ROUTING_VNI } from "../topology/compile-evpn.ts";
import type { LinuxBridgePlan, SpeakerPlan } from "../topology/lab-plan.ts";
import { hasDevice } from "../gateway/virtual-device.ts";
import { bridgeExists } from "../world/linux-bridges.ts";
import { inNamespace } from "../world/namespaces.ts";

/** RFC 7348, 8. */
export const VXLAN_PORT = 4789;
const NEIGHBOUR_LIFETIME_S = 86_400;
const ROUTING = { bridge: "routing", device: "vxrouting", vni: ROUTING_VNI };

export async function ensureSpeakerDevices(context: LabContext, speaker: SpeakerPlan): Promise<void> {
  const { node, loopback, routerMac } = speaker;
  await batch(context, speaker, [`address replace ${loopback}/32 dev lo`]);
  for (const bridge of context.plan.linuxBridges.filter((candidate) => candidate.node === node)) {
    if (bridge.overlay !== undefined) await ensureOverlay(context, speaker, bridge, bridge.overlay);
  }
  if (!(await hasDevice(node.namespace, ROUTING.bridge, context.signal)))
    await batch(context, speaker, [`link add ${ROUTING.bridge} address ${routerMac} type bridge`]);
  await ensureTunnel(context, speaker, ROUTING.bridge, ROUTING);
  await batch(context, speaker, [`link set ${ROUTING.bridge} up`]);
}

async function ensureOverlay(
  context: LabContext,
  speaker: SpeakerPlan,
  bridge: LinuxBridgePlan,
  overlay: NonNullable<LinuxBridgePlan["overlay"]>,
): Promise<void> {
  if (!(await bridgeExists(bridge, context.signal)))
    throw new Error(`${bridge.node.name} has no bridge ${bridge.name}`);
  // All leaves share the gateway address, so an ARP reply may arrive at another leaf. That leaf must learn the VM from
  // it.
  const settings = [
    `net.ipv4.conf.${bridge.name}.arp_accept=1`,
    // Since Linux 5.19.
    `net.ipv6.conf.${bridge.name}.accept_untracked_na=1`,
    // Keep the routes of silent VMs, as hardware switches do. By default the kernel removes old neighbours after a
    // minute.
    ...["ipv4", "ipv6"].map((version) => `net.${version}.neigh.${bridge.name}.gc_stale_time=${NEIGHBOUR_LIFETIME_S}`),
  ];
  await run(inNamespace(speaker.node.namespace, ["sysctl", "-eqw", ...settings]), { signal: context.signal });
  await ensureTunnel(context, speaker, bridge.name, overlay);
  const suppress = ["link", "set", "dev", overlay.device, "neigh_suppress", "on"];
  await run(["bridge", "-n", speaker.node.namespace, ...suppress], { signal: context.signal });
}

async function ensureTunnel(
  context: LabContext,
  speaker: SpeakerPlan,
  bridge: string,
  { device, vni }: { readonly device: string; readonly vni: number },
): Promise<void> {
  const { namespace } = speaker.node;
  if (!(await hasDevice(namespace, device, context.signal))) {
    const tunnel = `id ${vni} local ${speaker.loopback} dstport ${VXLAN_PORT} nolearning`;
    await batch(context, speaker, [`link add ${device} mtu 1500 type vxlan ${tunnel}`]);
  }
  await batch(context, speaker, [`link set ${device} master ${bridge}`, `link set ${device} up`]);
  await run(["bridge", "-n", namespace, "link", "set", "dev", device, "learning", "off"], { signal: context.signal });
}

async function batch({ signal }: LabContext, { node }: SpeakerPlan, lines: readonly string[]): Promise<void> {
  await run(["ip", "-n", node.namespace, "-batch", "-"], { input: `${lines.join("\n")}\n`, signal });
}
