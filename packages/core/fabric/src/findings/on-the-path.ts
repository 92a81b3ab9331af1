/**
 * Finds faults of single links that affect a move: different native VLANs, unequal members of a link group, lost
 * frames. Reports those on the migration path and on the VM's new path from the target host.
 */
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { bridgedPath } from "../layer-two/bridged-path.ts";
import { lagMembers } from "../layer-two/bridges.ts";
import { memoryPath } from "../path/memory-path.ts";
import type { Path } from "../traffic-path.ts";
import { endName } from "../ports.ts";
import type { Finding } from "./finding.ts";
import { lagMembersState } from "./lag-members.ts";
import { linkErrors } from "./link-errors.ts";
import { endsOf } from "./ordered.ts";
import type { JudgedMove, MoveSituation } from "./situation.ts";
import { untaggedFaults } from "./trunk-symmetry.ts";

const faultTable = memoTable<readonly Finding[]>("faults of single links");

export function onThePath(index: FabricIndex, { moves }: MoveSituation): readonly Finding[] {
  const faults = index.remember(faultTable, "", () => [
    ...untaggedFaults(index),
    ...lagMembersState(index),
    ...linkErrors(index),
  ]);
  if (faults.length === 0) return [];
  const links = new Set(moves.flatMap((move) => linksOf(index, move)).flatMap((link) => lagMembers(index, link)));
  const ports = new Set(
    [...links].flatMap((id) => {
      const link = index.link(id);
      return link === undefined ? [] : endsOf(link).map(endName);
    }),
  );
  return faults.filter(({ subjects: [port = ""] }) => ports.has(port));
}

/** Returns the links that the VM uses only after the move, and the links of the migration path. */
function linksOf(index: FabricIndex, { endpoint, source, target }: JudgedMove): readonly string[] {
  const own = [...new Set(endpoint.nics.map(({ segment }) => segment))].flatMap((segment) => {
    const path = bridgedPath(index, segment, target, source);
    return path.kind === "known" ? path.crossings.map(({ link }) => link) : [];
  });
  const before = new Set(index.linksOf(source).map(({ id }) => id));
  return [...own.filter((link) => !before.has(link)), ...linksIn(memoryPath(index, source, target))];
}

function linksIn(path: Path): readonly string[] {
  if (path.kind === "open") return path.paths.flatMap((branch) => linksIn(branch.path));
  return path.kind === "known" ? path.legs.flatMap(({ crossings }) => crossings.map(({ link }) => link)) : [];
}
