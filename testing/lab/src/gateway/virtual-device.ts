/**
 * Manages the macvlan interface with a gateway's address and virtual MAC. The device with this interface answers ARP
 * requests for the gateway and forwards packets.
 *
 * Checksum offload can stay enabled: the interface below has none, so the kernel fills in checksums.
 */
import { z } from "zod";
import { LabError } from "../lab-error.ts";
import { run, runUnchecked } from "../process/run.ts";
import type { GatewayMemberPlan } from "../topology/lab-plan.ts";
import { addressLine6 } from "../world/links.ts";
import { inNamespace } from "../world/namespaces.ts";

const addressesSchema = z.array(
  z.object({ addr_info: z.array(z.object({ local: z.string().optional() })).default([]) }).loose(),
);

export async function hasDevice(namespace: string, device: string, signal: AbortSignal | undefined): Promise<boolean> {
  return (await runUnchecked(["ip", "-n", namespace, "link", "show", "dev", device], { signal })).exitCode === 0;
}

export async function bearsAddress(
  { node, virtualDevice }: GatewayMemberPlan,
  address: string,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const command = ["ip", "-n", node.namespace, "-json", "address", "show", "dev", virtualDevice, "up"];
  const { exitCode, stdout } = await runUnchecked(command, { signal });
  if (exitCode !== 0) return false;
  // iproute2 prints interfaces that are down as empty objects.
  const addresses = addressesSchema.safeParse(JSON.parse(stdout === "" ? "[]" : stdout));
  if (addresses.success)
    return addresses.data.some(({ addr_info }) => addr_info.some(({ local }) => local === address));
  throw new LabError("lab.command", `\`${command.join(" ")}\` did not print addresses in the expected format`, {
    hint: "Run the command yourself. The lab needs iproute2 with JSON output.",
    details: { stdout },
  });
}

export async function ensureVirtualDevice(
  { node, device, virtualDevice }: GatewayMemberPlan,
  gateway: { readonly address: string; readonly address6?: string; readonly mac: string },
  signal: AbortSignal | undefined,
): Promise<void> {
  const { namespace } = node;
  if (!(await hasDevice(namespace, virtualDevice, signal))) {
    const macvlan = ["address", gateway.mac, "type", "macvlan", "mode", "private"];
    await run(["ip", "-n", namespace, "link", "add", virtualDevice, "link", device, ...macvlan], { signal });
  }
  // With arp_notify, the kernel sends a gratuitous ARP when the interface comes up.
  await run(inNamespace(namespace, ["sysctl", "-qw", `net.ipv4.conf.${virtualDevice}.arp_notify=1`]), { signal });
  const lines = [
    `address replace ${gateway.address}/32 dev ${virtualDevice}`,
    ...(gateway.address6 === undefined ? [] : [addressLine6(`${gateway.address6}/128`, virtualDevice)]),
    `link set ${virtualDevice} up`,
  ];
  await run(["ip", "-n", namespace, "-batch", "-"], { input: `${lines.join("\n")}\n`, signal });
}

export async function removeVirtualDevice(
  { node, virtualDevice }: GatewayMemberPlan,
  signal: AbortSignal | undefined,
): Promise<void> {
  if (!(await hasDevice(node.namespace, virtualDevice, signal))) return;
  await run(["ip", "-n", node.namespace, "link", "delete", "dev", virtualDevice], { signal });
}
