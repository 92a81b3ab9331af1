/** Decides whether a file or volume may be overwritten or deleted. No host knows what a backup program needs. */
import type { Known } from "../known.ts";
import type { FileNeeds } from "./storage-facts.ts";

/** An empty list is the proof that nothing needs the file. Every unanswered question is a reason. */
export function whyNeeded({ vms, unasked, openedBy, cephSnapshots }: FileNeeds): readonly string[] {
  return [
    ...vms.map(({ name, host }) => `${name} on ${host} uses the file`),
    ...unasked.map(({ host, why }) => `${host} may use the file: ${why}`),
    ...whyOpen(openedBy),
    ...(cephSnapshots.length === 0
      ? []
      : [`the image has the only copy of these snapshots: ${cephSnapshots.join(", ")}`]),
  ];
}

const whyOpen = (openedBy: Known<readonly string[]>): readonly string[] =>
  openedBy.known
    ? openedBy.value.map((user) => `${user} has the file open`)
    : [`could not check whether the file is open: ${openedBy.why}`];
