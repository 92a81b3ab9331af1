/** Translates the names of networks and folders between hosts: from the source's name to the common one, then to the target's. */
import type { Inventory } from "../inventory.ts";
import type { HostNames, NicSource } from "../records/renames.ts";

/** `own` is null for a name that the host should forget. */
export type NameChanges = Readonly<
  Record<keyof HostNames, readonly { readonly common: string; readonly own: string | null }[]>
>;

export const namesOfHost = ({ hosts }: Pick<Inventory, "hosts">, host: string): HostNames =>
  hosts.find(({ name }) => name === host)?.names ?? {};

export const hasOwnNames = ({ networks, storage }: HostNames): boolean =>
  Object.keys({ ...networks, ...storage }).length > 0;

/** Returns BRIDGE, NETWORK or NETWORK/PORTGROUP. Neither Linux nor libvirt allows a slash in the name of a network. */
export const networkNameOf = ({ network, portGroup, bridge }: NicSource): string | undefined =>
  network === undefined ? bridge : portGroup === undefined ? network : `${network}/${portGroup}`;

export const commonNetworkName = ({ networks }: HostNames, own: string): string =>
  replacedStart(own, toCommon(networks)) ?? own;

export const ownNetworkName = ({ networks = {} }: HostNames, common: string): string =>
  replacedStart(common, Object.entries(networks)) ?? common;

/** @returns undefined if neither host has a name for a folder above this path. */
export function translatedPath(path: string, source: HostNames, target: HostNames): string | undefined {
  const common = replacedStart(path, toCommon(source.storage));
  return replacedStart(common ?? path, Object.entries(target.storage ?? {})) ?? common;
}

type Pair = readonly [from: string, to: string];

/** A pair also applies to the files of a folder, and to the port groups of a network. The longest match counts. */
export function replacedStart(name: string, pairs: readonly Pair[]): string | undefined {
  const [longest] = pairs
    .filter(([from]) => name === from || name.startsWith(`${from}/`))
    .toSorted(([one], [other]) => other.length - one.length);
  return longest && longest[1] + name.slice(longest[0].length);
}

const toCommon = (names: Readonly<Record<string, string>> = {}): readonly Pair[] =>
  Object.entries(names).map(([common, own]) => [own, common]);
