import { join } from "node:path";
import type { LabContext } from "../context.ts";
import type { SpeakerConfiguration } from "../hsrp/configuration.ts";
import { ensureSpeaker } from "../process/speaker-daemon.ts";
import type { NodePlan } from "../topology/lab-plan.ts";
import { memberOf } from "./member.ts";
import type { GatewayOf } from "./member.ts";

export const HSRP = "hsrp";

export async function ensureHsrpSpeaker(
  context: LabContext,
  node: NodePlan,
  gateways: readonly GatewayOf<"hsrp">[],
): Promise<void> {
  await ensureSpeaker(context, node, {
    protocol: HSRP,
    folder: join(node.folder, "gateway"),
    configuration: (readyFile) => speakerConfiguration(node.name, gateways, readyFile),
  });
}

export function speakerConfiguration(
  device: string,
  gateways: readonly GatewayOf<"hsrp">[],
  readyFile: string,
): SpeakerConfiguration {
  return {
    readyFile,
    groups: gateways.map((gateway) => {
      const member = memberOf(gateway, device);
      return {
        version: gateway.version,
        group: gateway.group,
        priority: member.priority,
        preempts: member.preempts,
        helloTimeMs: gateway.helloMs,
        holdTimeMs: gateway.holdMs,
        authentication: gateway.authentication,
        password: gateway.password,
        virtualAddress: gateway.address,
        virtualMac: gateway.mac,
        ownAddress: member.address,
        subnet: gateway.segment.subnet,
        device: member.device,
        virtualDevice: member.virtualDevice,
      };
    }),
  };
}
