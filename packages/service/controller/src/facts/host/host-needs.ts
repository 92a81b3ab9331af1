import { unknown } from "@trunkline/migration";
import type { MoveFacts } from "@trunkline/migration";
import type { HostName, VmDescription, VmReferenceKind } from "@trunkline/model";
import { noShell, unknownResources } from "@trunkline/ports";
import type { HostResources, ResourceRequest, World } from "@trunkline/ports";
import { findPath, needsSize, pathsFor } from "./host-files.ts";
import { compareFolders, decisiveVirtiofsd, virtiofsdPaths } from "../disks/shared-folders.ts";

type HostNeeds = Pick<
  MoveFacts,
  | "hostFiles"
  | "targetListening"
  | "targetVsockIds"
  | "targetAvailableMiB"
  | "targetFullFolders"
  | "sharedFolders"
  | "virtiofsd"
>;

/** @param source undefined if the VM's host does not answer. */
export async function hostNeedsFound(
  world: Pick<World, "files" | "system">,
  [source, target]: readonly [source: HostName | undefined, target: HostName],
  vm: VmDescription,
  signal: AbortSignal,
): Promise<HostNeeds> {
  const virtiofsds = virtiofsdPaths(vm);
  const resourcesOn = async (host: HostName | undefined, request: ResourceRequest): Promise<HostResources> =>
    (host && (await world.system(host)?.resources(request, signal))) ?? unknownResources(request, noShell);
  const facts = ["availableMiB", "fullFolders", ...networkFacts(vm)] as const;
  const [onSource, onTarget, sharedFolders] = await Promise.all([
    resourcesOn(source, { facts: [], paths: vm.hostFiles.filter(needsSize).flatMap(pathsFor), virtiofsds }),
    resourcesOn(target, { facts, paths: vm.hostFiles.flatMap(pathsFor), virtiofsds }),
    compareFolders(source && world.files(source), world.files(target), vm, signal),
  ]);
  const unneeded = unknown("no device of the VM depends on it");
  return {
    hostFiles: vm.hostFiles.map((file) => findPath(file, onSource.paths, onTarget.paths)),
    targetListening: onTarget.listening ?? unneeded,
    targetVsockIds: onTarget.vsockIds ?? unneeded,
    targetAvailableMiB: onTarget.availableMiB ?? unknown("the host was not queried"),
    targetFullFolders: onTarget.fullFolders,
    sharedFolders,
    ...(virtiofsds.length > 0 && {
      virtiofsd: { source: decisiveVirtiofsd(onSource.virtiofsds), target: decisiveVirtiofsd(onTarget.virtiofsds) },
    }),
  };
}

function networkFacts({ needs }: VmDescription): ResourceRequest["facts"] {
  const has = (...kinds: readonly VmReferenceKind[]): boolean =>
    needs?.references?.some(({ kind }) => kinds.includes(kind)) === true;
  return [
    ...(has("listen-address", "tcp-port", "udp-port") ? (["listening"] as const) : []),
    ...(has("vsock-cid") ? (["vsockIds"] as const) : []),
  ];
}
