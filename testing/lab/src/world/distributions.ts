/** Starts the services of hosts that imitate RHEL or Ubuntu with Debian's packages (host/distribution.sh). */
import { readFileSync } from "node:fs";
import type { LabContext } from "../context.ts";
import { run } from "../process/run.ts";
import type { HostPlan } from "../topology/lab-plan.ts";
import { inSystem } from "./system.ts";

const SCRIPT = new URL("../../host/distribution.sh", import.meta.url);
const START_TIMEOUT_MS = 400_000;

/** Call this after the host's bridges exist, and before its VMs start. */
export async function ensureDistribution(context: LabContext, { node, system }: HostPlan): Promise<void> {
  if (system?.like === undefined) return;
  const bridges = context.plan.linuxBridges
    .filter((bridge) => bridge.node.name === node.name && bridge.address === undefined && bridge.ports.length === 1)
    .flatMap(({ name, ports }) => [name, ...ports]);
  const script = ["sh", "-c", readFileSync(SCRIPT, "utf8"), "distribution", system.like, ...bridges];
  await run([...inSystem(context, system), ...script], { signal: context.signal, timeoutMs: START_TIMEOUT_MS });
}
