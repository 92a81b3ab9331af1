/**
 * Delays frames on cables with host/delay.c. A delayed cable consists of two veth pairs with the program between them,
 * in the namespace of the cable's first end.
 */
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { LabContext } from "../context.ts";
import { ensureDaemon } from "../process/daemon.ts";
import { run } from "../process/run.ts";
import type { CablePlan } from "../topology/lab-plan.ts";
import { ensureProgram } from "./c-program.ts";
import { turnOffloadOff } from "./links.ts";
import { inNamespace } from "./namespaces.ts";

type DelayedCable = CablePlan & Required<Pick<CablePlan, "latency">>;
const isDelayed = (cable: CablePlan): cable is DelayedCable => cable.latency !== undefined;

export async function ensureLatencies(context: LabContext): Promise<void> {
  const far = context.plan.cables.filter(isDelayed);
  if (far.length === 0) return;
  const program = await ensureProgram(context, "delay");
  for (const cable of far) await ensureLatency(context, program, cable);
}

async function ensureLatency(context: LabContext, program: string, cable: DelayedCable): Promise<void> {
  const {
    a: { node },
    mtu,
    latency,
  } = cable;
  const { ms, devices } = latency;
  const { signal } = context;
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
    command: inNamespace(node.namespace, [program, String(Math.round(ms * 1000)), ...devices]),
    logFile,
    isReady: async () => existsSync(logFile) && readFileSync(logFile, "utf8").includes("ready"),
  });
}
