/**
 * Runs VRRP version 3 with keepalived, one process per device.
 *
 * Each group has a macvlan interface with the virtual MAC (`use_vmac`). Advertisements must have the virtual MAC as
 * source (RFC 9568, 7.2) to refresh the MAC tables of the switches. With `vmac_xmit_base` they would have the device's
 * own MAC, and switches would flood traffic to the gateway after five minutes.
 */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LabContext } from "../context.ts";
import { ensureDaemon } from "../process/daemon.ts";
import type { GatewayPlan, NodePlan } from "../topology/lab-plan.ts";
import { inNamespace } from "../world/namespaces.ts";
import { memberOf } from "./member.ts";
import type { GatewayOf } from "./member.ts";
import { hasDevice } from "./virtual-device.ts";

export const KEEPALIVED = "keepalived";

export async function ensureKeepalived(
  context: LabContext,
  node: NodePlan,
  gateways: readonly GatewayOf<"vrrp">[],
): Promise<void> {
  const folder = join(node.folder, "gateway");
  mkdirSync(folder, { recursive: true });
  const configuration = join(folder, "keepalived.conf");
  writeFileSync(configuration, keepalivedConfiguration(node.name, gateways));
  const [pidFile = "", childPidFile = ""] = pidFiles(node);
  const files = ["-f", configuration, "-p", pidFile, "-r", childPidFile];
  await ensureDaemon(context, {
    node: node.name,
    role: KEEPALIVED,
    command: inNamespace(node.namespace, [KEEPALIVED, "--dont-fork", "--log-console", "--vrrp", ...files]),
    logFile: join(folder, "keepalived.log"),
    isReady: async () => {
      const devices = gateways.map((gateway) => memberOf(gateway, node.name).virtualDevice);
      const present = await Promise.all(devices.map((device) => hasDevice(node.namespace, device, context.signal)));
      return present.every(Boolean);
    },
  });
}

/**
 * Removes the PID files of a killed keepalived. It does not start while a process with the recorded PID exists,
 * including a zombie.
 */
export function removePidFiles(node: NodePlan): void {
  for (const file of pidFiles(node)) rmSync(file, { force: true });
}

const pidFiles = (node: NodePlan): readonly string[] =>
  ["keepalived.pid", "vrrp.pid"].map((file) => join(node.folder, "gateway", file));

/** Writes one statement per line: keepalived does not accept opening and closing braces on the same line. */
export function keepalivedConfiguration(device: string, gateways: readonly GatewayOf<"vrrp">[]): string {
  return [
    "global_defs {",
    `  router_id ${device}`,
    "  vrrp_version 3",
    "}",
    ...gateways.flatMap((gateway) => instance(gateway, device)),
    "",
  ].join("\n");
}

function instance(gateway: GatewayPlan & GatewayOf<"vrrp">, device: string): readonly string[] {
  const member = memberOf(gateway, device);
  return [
    `vrrp_instance ${gateway.name} {`,
    "  state BACKUP",
    `  interface ${member.device}`,
    `  virtual_router_id ${gateway.group}`,
    `  priority ${member.priority}`,
    `  advert_int ${gateway.helloMs / 1000}`,
    ...(member.preempts ? [] : ["  nopreempt"]),
    `  use_vmac ${member.virtualDevice}`,
    ...(gateway.address.includes(":") ? ["  native_ipv6"] : []),
    "  virtual_ipaddress {",
    // A /32 address avoids a second route to the subnet through the virtual interface.
    ...(gateway.address.includes(":")
      ? [`    ${linkLocalOf(gateway)}/64`, `    ${gateway.address}/128`]
      : [`    ${gateway.address}/32`]),
    "  }",
    "}",
  ];
}

/** The first address of an IPv6 virtual router is link-local (RFC 9568, 5.2.9). It is the hosts' default gateway. */
export const linkLocalOf = ({ group }: GatewayOf<"vrrp">): string => `fe80::${group.toString(16)}`;
