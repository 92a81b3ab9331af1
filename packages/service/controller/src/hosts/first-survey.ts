import type { HostName, InventoryHost } from "@trunkline/model";
import type { Clock, World } from "@trunkline/ports";
import { unlessAborted } from "@trunkline/ports";
import { isSameDaemon } from "@trunkline/config";

const limits = {
  /** Maximum wait for the first survey after a takeover. With the lease, a takeover takes less than 15 s. */
  firstSurveyMs: 3_000,
} as const;

/** Attaches added hosts, except those that the inventory contains under any name. Keeps existing connections. */
export async function attachHosts(world: World, added: readonly InventoryHost[]): Promise<void> {
  const declared = world.inventory.hosts.filter(({ name }) => world.declared.has(name));
  const attached = new Map(world.inventory.hosts.map((host) => [host.name, JSON.stringify(host)]));
  for (const host of added)
    if (knownHost(declared, host) === undefined && attached.get(host.name) !== JSON.stringify(host))
      await world.attach(host);
}

export const knownHost = (
  hosts: readonly InventoryHost[],
  { name, uri }: { readonly name?: HostName | undefined; readonly uri: string },
): InventoryHost | undefined =>
  hosts.find((host) => host.name.toLowerCase() === name?.toLowerCase()) ??
  hosts.find((host) => isSameDaemon(host.uri, uri));

/**
 * Limits the wait for the first survey, because a host that failed together with the leader can take longer to time
 * out.
 */
export async function inTime(surveyed: Promise<unknown>, clock: Clock): Promise<void> {
  const timeout = clock.deadline(limits.firstSurveyMs);
  await unlessAborted(surveyed, timeout).catch((error: unknown) => {
    if (!timeout.aborted) throw error;
  });
}
