import { existsSync, readFileSync } from "node:fs";
import type { LabContext } from "../context.ts";
import { recordSchema } from "../glbp/configuration.ts";
import { FORWARDERS_MAX } from "../glbp/forwarders.ts";
import { sendFromVm } from "../guest/traffic.ts";
import { runUnchecked } from "../process/run.ts";
import { inNamespace } from "../world/namespaces.ts";
import { recordFile } from "./glbp-daemon.ts";
import { gatewaysOf } from "./member.ts";
import type { GatewayOf } from "./member.ts";
import { hasDevice } from "./virtual-device.ts";

/**
 * Pings the GLBP gateways from all clients and VMs. A GLBP gateway assigns a forwarder to a host when the host sends an
 * ARP request, but the lab's guests and clients send nothing on their own.
 */
export async function pingGateways({ plan, signal }: LabContext): Promise<void> {
  const addresses = gatewaysOf(plan.gateways, "glbp").map(({ address }) => address);
  for (const { node, gateway } of plan.clients)
    if (gateway !== undefined && addresses.includes(gateway.address))
      await runUnchecked(inNamespace(node.namespace, ["ping", "-c1", "-W1", gateway.address]), { signal });
  for (const vm of plan.vms)
    if (vm.gateway !== undefined && addresses.includes(vm.gateway.address))
      await sendFromVm(plan, vm, { kind: "ping", to: vm.gateway.address, count: 1 }, { signal });
}

export async function forwardersNow({ plan, signal }: LabContext): Promise<ReadonlyMap<string, string>> {
  const found = await Promise.all(
    gatewaysOf(plan.gateways, "glbp").map(async (gateway) => {
      const members = await membersByForwarder(gateway, signal);
      return clientsOf(gateway).flatMap(({ address, forwarder }) => {
        const device = members.get(forwarder);
        return device === undefined ? [] : [[address, device] as const];
      });
    }),
  );
  return new Map(found.flat());
}

async function membersByForwarder(
  gateway: GatewayOf<"glbp">,
  signal: AbortSignal | undefined,
): Promise<ReadonlyMap<number, string>> {
  const numbers = Array.from({ length: FORWARDERS_MAX }, (_, index) => index + 1);
  const asked = gateway.members.flatMap(({ node, virtualDevice }) =>
    numbers.map(async (number) => {
      const isPresent = await hasDevice(node.namespace, `${virtualDevice}.${number}`, signal);
      return isPresent ? [[number, node.name] as const] : [];
    }),
  );
  return new Map((await Promise.all(asked)).flat());
}

/** Merges the records of all members, oldest first, because members may have changed roles. */
function clientsOf(gateway: GatewayOf<"glbp">) {
  return gateway.members
    .flatMap(({ node }) => {
      const file = recordFile(node);
      const record = existsSync(file) ? recordSchema.parse(JSON.parse(readFileSync(file, "utf8"))) : {};
      return record[gateway.name]?.clients ?? [];
    })
    .toSorted((left, right) => left.atMs - right.atMs);
}
