import { realWorld } from "@trunkline/adapters";
import { hostDestination } from "@trunkline/config";
import { readHostProfile } from "@trunkline/controller";
import { TrunklineError, hostName, noHosts } from "@trunkline/model";
import type { HostName, HostProfile } from "@trunkline/model";
import { requestTimeout } from "../../access/request-timeout.ts";

export interface InspectedHost {
  readonly name: HostName;
  readonly uri: string;
  readonly memoryMiB: number;
  readonly profile: HostProfile;
}

export type HostInspection =
  | ({ readonly kind: "seen" } & InspectedHost)
  | { readonly kind: "failed"; readonly destination: string; readonly error: TrunklineError };

export async function inspectHost(destination: string, called: string | undefined): Promise<HostInspection> {
  try {
    const { uri, name = hostName("this-host") } = hostDestination(destination);
    const host = { name: called === undefined ? name : hostName(called), uri };
    const world = realWorld({ ...noHosts, hosts: [host] });
    try {
      const signal = requestTimeout("long");
      await world.reach?.(host.name, signal);
      const { memoryMiB } = await world.hypervisor(host.name).facts(signal);
      return { kind: "seen", ...host, memoryMiB, profile: await readHostProfile(world, host.name, signal) };
    } finally {
      await world.close();
    }
  } catch (error) {
    if (!(error instanceof TrunklineError)) throw error;
    return { kind: "failed", destination, error };
  }
}
