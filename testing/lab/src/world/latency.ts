/**
 * Delays frames on cables with host/delay.c. A delayed cable consists of two veth pairs with the program between them,
 * in the namespace of the cable's first end.
 */
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { LabContext } from "../context.ts";
import { BUILD_TIMEOUT_MS } from "../limits.ts";
import { ensureDaemon } from "../process/daemon.ts";
import { run } from "../process/run.ts";
import type { CablePlan, LabPlan } from "../topology/lab-plan.ts";
import { turnOffloadOff } from "./links.ts";
import { inNamespace, inBuildNamespace } from "./namespaces.ts";

const programPath = (plan: LabPlan): string => join(plan.folder, "host/delay");

type DelayedCable = CablePlan & Required<Pick<CablePlan, "latency">>;
const isDelayed = (cable: CablePlan): cable is DelayedCable => cable.latency !== undefined;

export async function ensureLatencies(context: LabContext): Promise<void> {
  const far = context.plan.cables.filter(isDelayed);
  if (far.length === 0) return;
  await buildProgram(context);
  for (const cable of far) await ensureLatency(context, cable);
}

async function buildProgram({ plan, signal }: LabContext): Promise<void> {
  const path = programPath(plan);
  if (existsSync(path)) return;
  mkdirSync(join(plan.folder, "host"), { recursive: true });
  const source = fileURLToPath(new URL("../../host/delay.c", import.meta.url));
  await run(inBuildNamespace(plan, ["gcc", "-O2", "-o", `${path}.new`, source]), {
    signal,
    timeoutMs: BUILD_TIMEOUT_MS,
  });
  await run(["mv", `${path}.new`, path], { signal });
}

async function ensureLatency(context: LabContext, { a: { node }, mtu, latency }: DelayedCable): Promise<void> {
  const { ms, devices } = latency;
  const { plan, signal } = context;
  for (const device of devices) {
    const size = mtu === undefined ? [] : ["mtu", String(mtu)];
    await run(["ip", "-n", node.namespace, "link", "set", "dev", device, ...size, "up"], { signal });
    await turnOffloadOff(node.namespace, device, signal);
  }
  mkdirSync(node.folder, { recursive: true });
  const [role] = devices;
  const logFile = join(node.folder, `${role}.log`);
  await ensureDaemon(context, {
    node: node.name,
    role,
    command: inNamespace(node.namespace, [programPath(plan), String(Math.round(ms * 1000)), ...devices]),
    logFile,
    isReady: async () => existsSync(logFile) && readFileSync(logFile, "utf8").includes("ready"),
  });
}
