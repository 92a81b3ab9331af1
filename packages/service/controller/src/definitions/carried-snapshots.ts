/** Combines the snapshots that a host lists with those that migrations have put into the journal. */
import { renamedImage, renamedNic } from "@trunkline/model";
import type { CarriedDescriptions, HostName, Renames, VmSnapshot } from "@trunkline/model";

/**
 * Later lists replace descriptions of the same name. They come first, because a host that lacks a snapshot has none of
 * its descendants.
 */
export function joined<Item extends { readonly name: string }>(lists: readonly (readonly Item[])[]): readonly Item[] {
  const [newest = [], ...older] = lists.toReversed();
  const names = new Set(newest.map(({ name }) => name));
  const others = older.flat().filter(({ name }) => !names.has(name) && names.add(name));
  return [...newest, ...others];
}

export function renamedSnapshot<Item extends VmSnapshot>(snapshot: Item, renames: Renames | undefined): Item {
  if (renames === undefined) return snapshot;
  const uses = snapshot.uses && {
    nics: snapshot.uses.nics.map((nic) => renamedNic(nic, renames)),
    images: snapshot.uses.images.map((image) => renamedImage(image, renames)),
  };
  return { ...snapshot, ...(uses && { uses }), renames: [...(snapshot.renames ?? []), renames] };
}

/** A VM that is no longer on the source has the names of the migration's target. */
export const namedFor = <Item extends VmSnapshot>(
  host: HostName,
  { source, renames }: CarriedDescriptions,
  snapshot: Item,
): Item => renamedSnapshot(snapshot, host === source ? undefined : renames);

export const hasDataOn = (host: HostName, { source, onSourceOnly }: CarriedDescriptions, name: string): boolean =>
  host === source || !onSourceOnly.includes(name);

/** Returns the snapshots that the host will list after the VM's migrations have restored theirs. */
export function withCarried(
  host: HostName,
  listed: readonly VmSnapshot[],
  carried: readonly CarriedDescriptions[],
): readonly VmSnapshot[] {
  const hasCurrent = listed.some(({ isCurrent }) => isCurrent);
  const waiting = carried.map((one) =>
    one.snapshots
      .filter(({ name }) => hasDataOn(host, one, name))
      .map((snapshot) => ({ ...namedFor(host, one, snapshot), isCurrent: snapshot.isCurrent && !hasCurrent })),
  );
  return joined([...waiting, listed]);
}
