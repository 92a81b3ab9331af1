/**
 * Lets a controller discover the network: switches by SNMP, links by LLDP, VMs by their hosts. Gateways, routes,
 * tunnels, filters and addresses come from a document, because no device reports them.
 */
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { Fabric } from "@trunkline/fabric";
import type { Lab } from "@trunkline/lab";
import { TrunklineError } from "@trunkline/model";
import { runCommand } from "../command.ts";
import { ServiceProcess } from "../service-process.ts";

export interface FoundNetwork {
  readonly fabric: (placement: ReadonlyMap<string, string>) => Promise<Fabric>;
  readonly close: () => Promise<void>;
}

const launcher = fileURLToPath(new URL("../../../../trunkline", import.meta.url));
/**
 * Timeout for discovering the network. All switches are read immediately, then once per minute. Migrated VMs are found
 * within seconds.
 */
const foundMs = 120_000;
const pauseMs = 500;

export async function findNetwork(lab: Lab, state: string, signal: AbortSignal): Promise<FoundNetwork> {
  for (const { name, address, communityFile } of (await lab.status()).snmp) {
    const login = ["--address", address, "--community-file", communityFile];
    await runCommand([launcher, "switch", "add", name, ...login, "--state", state], signal);
  }
  const service = await ServiceProcess.start(lab.name, state, signal);
  return {
    fabric: async (placement) => {
      const deadline = performance.now() + foundMs;
      for (;;) {
        const { fabric, silent } = await service.network();
        const lost = fabric.endpoints.filter(({ name, device }) => (placement.get(name) ?? device) !== device);
        if (silent.length === 0 && lost.length === 0) return await withAddresses(fabric, lab);
        if (performance.now() > deadline) {
          const why = [
            ...silent.map(({ device, why: text }) => `${device}: ${text}`),
            ...lost.map(({ name, device }) => `${name} is still at ${device}`),
          ];
          throw new TrunklineError("lab.failed", `the network was not found in time: ${why.join("; ")}`);
        }
        await pause(pauseMs, undefined, { signal });
      }
    },
    close: async () => {
      await service.stop();
    },
  };
}

/** In a lab without gateways, the controller has no fabric document. The addresses are added here. */
async function withAddresses(fabric: Fabric, lab: Lab): Promise<Fabric> {
  if (fabric.endpoints.length > 0) return fabric;
  const { segments, endpoints } = await lab.fabric();
  return { ...fabric, segments, endpoints };
}
