/** Starts the lab's LISP map-server and tunnel routers (lisp/main.ts), and creates their tunnel devices. */
import { randomBytes } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LabContext } from "../context.ts";
import { hasDevice } from "../gateway/virtual-device.ts";
import { run } from "../process/run.ts";
import { ensureSpeaker } from "../process/speaker-daemon.ts";
import type { LabPlan, LispPlan } from "../topology/lab-plan.ts";
import { inNamespace } from "../world/namespaces.ts";
import type { LispConfiguration } from "./configuration.ts";
import { TUNNEL_DEVICE, UNKNOWN_DEVICE } from "./kernel.ts";

/** IANA port of VXLAN-GPE, which can carry IP packets without an Ethernet header. */
const TUNNEL_PORT = 4790;

export async function ensureLispSpeaker(context: LabContext, speaker: LispPlan): Promise<void> {
  const { node } = speaker;
  if (speaker.role === "tunnel-router") await ensureTunnelDevices(context, speaker);
  await ensureSpeaker(context, node, {
    protocol: "lisp",
    folder: join(node.folder, "lisp"),
    configuration: (readyFile) => lispConfiguration(speaker, keyOf(context.plan), readyFile),
  });
}

function lispConfiguration(speaker: LispPlan, key: string, readyFile: string): LispConfiguration {
  const common = { locator: speaker.locator, key, algorithm: 2, readyFile } as const;
  if (speaker.role === "map-server") return { role: "map-server", ...common };
  const subnets = speaker.segments.flatMap(({ segment: { subnet }, gateway }) =>
    gateway === undefined ? [] : [{ subnet, device: gateway.device, gateway: gateway.address }],
  );
  return { role: "tunnel-router", ...common, mapServer: speaker.mapServer, subnets };
}

function keyOf(plan: LabPlan): string {
  const file = join(plan.folder, "lisp-key");
  try {
    writeFileSync(file, `${randomBytes(16).toString("hex")}\n`, { mode: 0o600, flag: "wx" });
  } catch (error) {
    if (!existsSync(file)) throw error;
  }
  return readFileSync(file, "utf8").trim();
}

async function ensureTunnelDevices(
  { signal }: LabContext,
  speaker: Extract<LispPlan, { readonly role: "tunnel-router" }>,
): Promise<void> {
  const { namespace } = speaker.node;
  const batch = async (lines: readonly string[]): Promise<void> => {
    await run(["ip", "-n", namespace, "-batch", "-"], { input: `${lines.join("\n")}\n`, signal });
  };
  const set = async (settings: readonly string[]): Promise<void> => {
    await run(inNamespace(namespace, ["sysctl", "-qw", ...settings]), { signal });
  };
  if (!(await hasDevice(namespace, TUNNEL_DEVICE, signal)))
    await batch([`link add ${TUNNEL_DEVICE} type vxlan dstport ${TUNNEL_PORT} external gpe`]);
  await batch([`link set ${TUNNEL_DEVICE} up`]);
  const gateways = speaker.segments.flatMap(({ gateway }) => gateway ?? []);
  for (const { device } of gateways)
    await set([
      // Learn machines from gratuitous ARP.
      `net.ipv4.conf.${device}.arp_accept=1`,
      // Answer ARP requests for machines in other sites without delay.
      `net.ipv4.conf.${device}.proxy_arp=1`,
      `net.ipv4.neigh.${device}.proxy_delay=0`,
      // Allow ARP announcements for machines that have moved away.
      "net.ipv4.ip_nonlocal_bind=1",
    ]);
  const outside = speaker.segments.filter(({ gateway }) => gateway === undefined);
  if (outside.length === 0) return;
  if (!(await hasDevice(namespace, UNKNOWN_DEVICE, signal)))
    await batch([`link add ${UNKNOWN_DEVICE} type veth peer name ${UNKNOWN_DEVICE}0`]);
  // With app_solicit, the kernel reports missing neighbours to user space (ip-sysctl.rst).
  await set([`net.ipv4.neigh.${UNKNOWN_DEVICE}.app_solicit=1`]);
  await batch([
    `link set ${UNKNOWN_DEVICE}0 up`,
    `link set ${UNKNOWN_DEVICE} up`,
    ...outside.map(({ segment }) => `route replace ${segment.subnet} dev ${UNKNOWN_DEVICE}`),
  ]);
}
