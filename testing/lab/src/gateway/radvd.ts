/**
 * Sends router advertisements (RFC 4861, 4.2) for IPv6 VRRP gateways with radvd. The source is the virtual router's
 * link-local address, so hosts keep their default route after a failover. radvd runs on every member and is silent on
 * members without that address.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LabContext } from "../context.ts";
import { ensureDaemon } from "../process/daemon.ts";
import type { NodePlan } from "../topology/lab-plan.ts";
import { inNamespace } from "../world/namespaces.ts";
import { linkLocalOf } from "./keepalived.ts";
import { memberOf } from "./member.ts";
import type { GatewayOf } from "./member.ts";

export const RADVD = "radvd";

export async function ensureRadvd(
  context: LabContext,
  node: NodePlan,
  gateways: readonly GatewayOf<"vrrp">[],
): Promise<void> {
  const folder = join(node.folder, "gateway");
  mkdirSync(folder, { recursive: true });
  const configuration = join(folder, "radvd.conf");
  writeFileSync(configuration, radvdConfiguration(node.name, gateways), { mode: 0o600 });
  const files = ["-C", configuration, "-p", join(folder, "radvd.pid")];
  await ensureDaemon(context, {
    node: node.name,
    role: RADVD,
    command: inNamespace(node.namespace, [RADVD, "--nodaemon", "--logmethod", "stderr", ...files]),
    logFile: join(folder, "radvd.log"),
    isReady: async () => true,
  });
}

export function radvdConfiguration(device: string, gateways: readonly GatewayOf<"vrrp">[]): string {
  return gateways
    .map((gateway) =>
      [
        `interface ${memberOf(gateway, device).virtualDevice} {`,
        "  AdvSendAdvert on;",
        "  IgnoreIfMissing on;",
        "  MinRtrAdvInterval 3;",
        "  MaxRtrAdvInterval 10;",
        `  prefix ${gateway.segment.subnet6 ?? ""} { AdvOnLink on; AdvAutonomous off; };`,
        `  AdvRASrcAddress { ${linkLocalOf(gateway)}; };`,
        "};",
        "",
      ].join("\n"),
    )
    .join("");
}
