/**
 * Counts tunnelled packets that arrive over a link between leaves, without routing protocol traffic. The first call
 * adds the iptables rule that counts them.
 */
import type { LabContext } from "../context.ts";
import { run } from "../process/run.ts";
import type { CableEnd } from "../topology/lab-plan.ts";
import { inNamespace } from "../world/namespaces.ts";
import { VXLAN_PORT } from "./leaf-devices.ts";

export async function readTunnelled({ signal }: LabContext, { node, device }: CableEnd): Promise<number> {
  const filter = async (...words: readonly string[]): Promise<string> =>
    await run(inNamespace(node.namespace, ["iptables", "-w", "-t", "raw", ...words]), { signal });
  const counted = tunnelledIn(await filter("-nvxL", "PREROUTING"), device);
  if (counted !== undefined) return counted;
  await filter("-A", "PREROUTING", "-i", device, "-p", "udp", "--dport", String(VXLAN_PORT));
  return 0;
}

export function tunnelledIn(table: string, device: string): number | undefined {
  const rule = table
    .split("\n")
    .map((line) => line.trim().split(/\s+/))
    .find((words) => words.includes(device) && words.includes(`dpt:${VXLAN_PORT}`));
  return rule === undefined ? undefined : Number(rule[0]);
}
