import type { LabContext } from "../context.ts";
import { run, runUnchecked } from "../process/run.ts";
import type { LinuxBridgePlan } from "../topology/lab-plan.ts";

export async function ensureLinuxBridge({ signal }: LabContext, bridge: LinuxBridgePlan): Promise<void> {
  const { node, name, ports, address } = bridge;
  if (!(await bridgeExists(bridge, signal))) {
    await run(["ip", "-n", node.namespace, "link", "add", name, "type", "bridge"], { signal });
  }
  const lines = [
    ...ports.map((port) => `link set ${port} master ${name}`),
    ...(address === undefined ? [] : [`address replace ${address} dev ${name}`]),
    `link set ${name} up`,
  ];
  await run(["ip", "-n", node.namespace, "-batch", "-"], { input: `${lines.join("\n")}\n`, signal });
}

export async function bridgeExists({ node, name }: LinuxBridgePlan, signal: AbortSignal | undefined): Promise<boolean> {
  return (await runUnchecked(["ip", "-n", node.namespace, "link", "show", "dev", name], { signal })).exitCode === 0;
}
