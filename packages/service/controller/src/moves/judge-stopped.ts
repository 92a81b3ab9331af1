import { acceptBlocks, checkStoppedMove, checkStopAndStart, diskCopiesOf, networkImpact } from "@trunkline/migration";
import { HostReservations, RuleIndex, whyHeld } from "@trunkline/scheduler";
import type { DiskCopy, MoveRequest, Prediction, VmSummary } from "@trunkline/model";
import { gatherFacts } from "../facts/gather-facts.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { placementsOf } from "../network/fabric-now.ts";
import { checkStoppedFiles } from "./check-vm-files.ts";
import type { JudgedMove, MoveContext } from "./judged-move.ts";

const limits = {
  /** The controller reads each image from one host and writes it to the other: 100 MB/s. */
  copiedBytesPerMs: 100_000,
  /** Holes are not sent, but the controller asks for each part of the file. */
  holeBytesPerMs: 400_000,
} as const;

/**
 * Checks the move of a VM that is off. For a VM that runs, checks whether it could move and start again after a shutdown.
 * @throws vm.unknown if the VM has left its host.
 */
export async function judgeStopped(
  world: InformedWorld,
  asked: MoveRequest,
  vm: VmSummary,
  { store, snapshot, alongside, vlanProofs, planView, policy }: MoveContext,
  signal: AbortSignal,
): Promise<JudgedMove> {
  const { target, copyStorage } = asked;
  const question = {
    vm,
    target,
    alongside,
    vlanProofs,
    planView,
    driver: "client",
    memoryOvercommit: policy?.memoryOvercommit,
    placements: placementsOf(snapshot),
    ...(copyStorage === undefined ? {} : { copyStorage: { copy: copyStorage, records: store.disks } }),
  } as const;
  const [facts, files] = await Promise.all([
    gatherFacts(world, question, signal),
    checkStoppedFiles(world, vm, target, signal),
  ]);
  const others = alongside.filter((move) => move.vm !== vm.id);
  const host = snapshot.hosts.find(({ name }) => name === target);
  const held = host === undefined ? undefined : whyHeld(host);
  const reserved = new HostReservations(snapshot, others).check(vm, target);
  const disks = diskCopiesOf(facts);
  const predicted = predictionOf(disks);
  const { checks, network } = networkImpact(facts, predicted);
  const check = vm.power === "shutoff" ? checkStoppedMove : checkStopAndStart;
  const found = check(facts, [
    ...checks,
    ...files,
    ...new RuleIndex(snapshot, others).checks(vm, target, asked.asked.origin !== "operator"),
    ...(reserved === undefined ? [] : [reserved]),
    ...(held === undefined ? [] : [held]),
  ]);
  const request: MoveRequest = {
    ...asked,
    driver: "peer-to-peer",
    guest: "off",
    source: vm.host,
    sourceUri: world.hypervisor(vm.host).uri,
    isPersistent: true,
    ...(disks.length === 0 ? {} : { plan: { mode: "precopy", maxDowntimeMs: 0, downtimeRises: false, disks } }),
  };
  return { request, facts, checks: acceptBlocks(found, asked.accept, asked.asked.by), predicted, network };
}

function predictionOf(disks: readonly DiskCopy[]): Prediction {
  const bytes = disks.reduce((sum, { allocatedBytes }) => sum + allocatedBytes, 0);
  // A file with holes is at most about as long as its disk.
  const holeBytes = disks.reduce((sum, disk) => sum + Math.max(0, disk.capacityBytes - disk.allocatedBytes), 0);
  const moved = bytes === 0 ? "its definition and small files" : "its definition, disks and small files";
  return {
    totalMs: 1_000 + Math.round(bytes / limits.copiedBytesPerMs + holeBytes / limits.holeBytesPerMs),
    downtimeMs: 0,
    bytes,
    rounds: 0,
    converges: true,
    basis: `the VM is off, so only ${moved} move`,
  };
}
