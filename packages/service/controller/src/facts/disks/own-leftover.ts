/** Finds the file that a VM has left at the place to which it returns, and whether its copy may replace this file. */
import type { OwnLeftover } from "@trunkline/migration";
import type { DiskLeftover, HostName } from "@trunkline/model";
import { compareImages } from "./disk-compare.ts";
import { reasonsToKeep } from "./reasons-to-keep.ts";
import type { LeftoverQuestion } from "./reasons-to-keep.ts";

interface ReturnQuestion extends Omit<LeftoverQuestion, "isReplaced" | "readsFiles"> {
  /** The leftovers of this VM on all hosts. */
  readonly leftovers: readonly DiskLeftover[];
  readonly host: HostName;
  readonly path: string;
  readonly fileBytes: number;
}

export async function ownLeftoverAt(question: ReturnQuestion, signal: AbortSignal): Promise<OwnLeftover | undefined> {
  const { leftovers, fileBytes } = question;
  for (const leftover of leftovers) {
    if (!(await isAtPlace(question, leftover, signal))) continue;
    const reasons = await reasonsToKeep({ ...question, isReplaced: true }, leftover, signal);
    return { id: leftover.id, bytes: reasons.length === 0 ? fileBytes : 0, reasonsToKeep: reasons };
  }
  return undefined;
}

/** A file on shared storage is listed for the host that the VM has left, which need not be the target. */
async function isAtPlace(
  { world, host, path }: ReturnQuestion,
  leftover: DiskLeftover,
  signal: AbortSignal,
): Promise<boolean> {
  if (leftover.host === host) return leftover.path === path;
  if (!leftover.path.startsWith("/") || world.inventory.hosts.every(({ name }) => name !== leftover.host)) return false;
  const [own, other] = [world.files(host), world.files(leftover.host)];
  if (own === undefined || other === undefined) return false;
  return (await compareImages([other, leftover.path], [own, path], true, signal)).kind === "same";
}
