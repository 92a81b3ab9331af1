import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { LabContext } from "../context.ts";
import type { SpeakerConfiguration } from "../glbp/configuration.ts";
import { FORWARDERS_MAX } from "../glbp/forwarders.ts";
import { BUILD_TIMEOUT_MS } from "../limits.ts";
import { run, runUnchecked } from "../process/run.ts";
import { ensureSpeaker } from "../process/speaker-daemon.ts";
import type { GatewayMemberPlan, LabPlan, NodePlan } from "../topology/lab-plan.ts";
import { inBuildNamespace } from "../world/namespaces.ts";
import { memberOf } from "./member.ts";
import type { GatewayOf } from "./member.ts";

export const GLBP = "glbp";

const framesPath = (plan: LabPlan): string => join(plan.folder, "host/frames");
export const recordFile = (node: NodePlan): string => join(node.folder, "gateway/glbp.record.json");

/** Compiles host/frames.c. Call this once before the devices start their gateways in parallel. */
export async function buildFrames({ plan, signal }: LabContext): Promise<void> {
  const path = framesPath(plan);
  if (existsSync(path) || !plan.gateways.some(({ kind }) => kind === GLBP)) return;
  mkdirSync(join(plan.folder, "host"), { recursive: true });
  const source = fileURLToPath(new URL("../../host/frames.c", import.meta.url));
  await run(inBuildNamespace(plan, ["gcc", "-O2", "-o", `${path}.new`, source]), {
    signal,
    timeoutMs: BUILD_TIMEOUT_MS,
  });
  await run(["mv", `${path}.new`, path], { signal });
}

export async function ensureGlbpSpeaker(
  context: LabContext,
  node: NodePlan,
  gateways: readonly GatewayOf<"glbp">[],
): Promise<void> {
  const files = { recordFile: recordFile(node), framesProgram: framesPath(context.plan) };
  await ensureSpeaker(context, node, {
    protocol: GLBP,
    folder: join(node.folder, "gateway"),
    configuration: (readyFile) => glbpConfiguration(node.name, gateways, { readyFile, ...files }),
  });
}

export function glbpConfiguration(
  device: string,
  gateways: readonly GatewayOf<"glbp">[],
  files: Omit<SpeakerConfiguration, "groups">,
): SpeakerConfiguration {
  return {
    ...files,
    groups: gateways.map((gateway) => {
      const member = memberOf(gateway, device);
      return {
        gateway: gateway.name,
        group: gateway.group,
        priority: member.priority,
        preempts: member.preempts,
        weight: member.weight,
        balancing: gateway.balancing,
        helloTimeMs: gateway.helloMs,
        holdTimeMs: gateway.holdMs,
        forwarderDelayMs: gateway.forwarderDelayMs,
        redirectMs: gateway.redirectMs,
        timeoutMs: gateway.timeoutMs,
        virtualAddress: gateway.address,
        ownAddress: member.address,
        memberAddresses: gateway.members.map(({ address }) => address),
        device: member.device,
        virtualDevice: member.virtualDevice,
      };
    }),
  };
}

export async function removeGlbpTraces(
  { node, virtualDevice }: GatewayMemberPlan,
  address: string,
  signal: AbortSignal | undefined,
): Promise<void> {
  for (let forwarder = 1; forwarder <= FORWARDERS_MAX; forwarder += 1)
    await runUnchecked(["ip", "-n", node.namespace, "link", "delete", "dev", `${virtualDevice}.${forwarder}`], {
      signal,
    });
  await runUnchecked(["ip", "-n", node.namespace, "address", "delete", `${address}/32`, "dev", "lo"], { signal });
}
