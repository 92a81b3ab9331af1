/** Finds the names of networks that a migration has proven, so that failover and evacuations can use them too. */
import { isProvenSame, networksOffered, whyUnlisted } from "@trunkline/migration";
import type { MoveFacts } from "@trunkline/migration";
import { commonNetworkName, namesOfHost, networkNameOf, ownNetworkName, renamedNic } from "@trunkline/model";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { networkingOf } from "../network/host-bridges.ts";
import { readFabric } from "../network/read-fabric.ts";

export interface ProvenName {
  readonly common: string;
  readonly own: string;
}

/** A remembered name applies to all VMs of the target. So the target must be the only host that uses it. */
export async function provenNames(
  world: InformedWorld,
  facts: MoveFacts,
  signal: AbortSignal,
): Promise<readonly ProvenName[]> {
  const { inventory } = world;
  const { vm, source, target, renames, targetNetworking } = facts;
  const [ofSource, ofTarget] = [namesOfHost(inventory, source), namesOfHost(inventory, target)];
  const isCommon = (name: string): boolean =>
    inventory.hosts.some(({ names = {} }) => ownNetworkName(names, name) !== name);
  const proven = vm.nics.flatMap((nic) => {
    const [from, own] = [nic, renamedNic(nic, renames)].map(networkNameOf);
    if (from === undefined || own === undefined || !isProvenSame(facts, nic) || isCommon(own)) return [];
    const common = commonNetworkName(ofSource, from);
    const isFree = ownNetworkName(ofTarget, common) === common && commonNetworkName(ofTarget, own) === own;
    return isFree && !networksOffered(targetNetworking).includes(common) ? [{ common, own }] : [];
  });
  if (proven.length === 0) return [];
  const reading = readFabric(world, signal);
  const others = inventory.hosts.filter(({ name }) => name !== target);
  const read = await Promise.all(others.map(async ({ name }) => await networkingOf(world, name, reading, signal)));
  if (read.some((networking) => whyUnlisted(networking) !== undefined)) return [];
  const used = new Set(read.flatMap(networksOffered));
  return proven.filter(
    ({ common, own }, at) =>
      !used.has(own) && proven.findIndex((one) => one.common === common || one.own === own) === at,
  );
}
