import { TrunklineError, defined, moveId } from "@trunkline/model";
import type { Asked, HostName, MoveRequest, Snapshot } from "@trunkline/model";
import { clusterOfHost, uriOfHost } from "@trunkline/ports";
import type { Hypervisor, World } from "@trunkline/ports";
import { chooseVm } from "../state/choose-vm.ts";
import type { MoveSpec } from "../plane/control-plane.ts";
import { managedFields } from "./managed/managed-request.ts";

export type RequestWorld = Pick<World, "inventory" | "random" | "managedClusters"> & {
  hypervisor(host: HostName): Pick<Hypervisor, "uri">;
};

type PlacedMove = MoveSpec & { readonly target: HostName };

/** Who requests a move. The priority comes from the options of the move. */
export type Requester = Omit<Asked, "priority">;

/** @throws host.unknown, vm.unknown, vm.ambiguous, usage.invalid. */
export function moveRequest(world: RequestWorld, snapshot: Snapshot, given: PlacedMove, asked: Requester): MoveRequest {
  const spec: PlacedMove = given.storage === undefined ? given : { ...given, copyStorage: given.copyStorage ?? "full" };
  const {
    id = moveId(world.random.uuid()),
    vm: wanted,
    target,
    queue: _,
    priority,
    parent = asked.parent,
    ...options
  } = spec;
  const targetUri = uriOfHost(world, target);
  if (clusterOfHost(world, target) === undefined) refuseImpossible(world, spec);
  const vm = chooseVm(snapshot, wanted, target);
  return {
    ...options,
    id,
    vm: vm.id,
    vmName: vm.name,
    source: vm.host,
    target,
    sourceUri: uriOfHost(world, vm.host),
    targetUri,
    ...managedFields(world, vm, spec),
    // A VM that is off needs no memory on the target until it starts there.
    memoryMiB: vm.power === "shutoff" ? 0 : vm.memoryMiB,
    isPersistent: vm.persistent,
    asked: { ...asked, priority, ...defined({ parent }) },
  };
}

function refuseImpossible(world: RequestWorld, spec: PlacedMove): void {
  const { target, driver, mode, allowPostCopy, copyStorage, connections, compress, transport = "auto" } = spec;
  if (copyStorage !== undefined && (mode === "postcopy" || allowPostCopy === true))
    throw new TrunklineError("usage.invalid", "a migration with post-copy cannot copy disks", {
      hint: "Use another mode to copy the disks. If the guest changes its memory too fast, auto-converge slows it down.",
    });
  if (connections !== undefined && connections > 1 && (mode === "postcopy" || allowPostCopy === true))
    throw new TrunklineError("usage.invalid", "QEMU supports post-copy only with a single connection", {
      hint: "Omit `connections` (--connections), or use another mode.",
    });
  if (connections !== undefined && connections > 1 && compress === true)
    throw new TrunklineError("usage.invalid", "QEMU supports compression only with a single connection", {
      hint: "Omit `connections` or `compress` (--connections, --compress).",
    });
  if (
    !["auto", "plain", "relay"].includes(transport) &&
    (compress === true || mode === "postcopy" || allowPostCopy === true)
  )
    throw new TrunklineError(
      "usage.invalid",
      `the transport ${transport} works neither with post-copy nor with XBZRLE`,
      {
        hint: "Omit `transport` (--transport), or omit `compress` and post-copy (--compress, --allow-postcopy, --mode).",
      },
    );
  if (driver === "peer-to-peer" && (mode === "postcopy" || allowPostCopy === true))
    throw new TrunklineError("usage.invalid", "a peer-to-peer migration does not support post-copy", {
      hint: "Use the driver `client` (omit --p2p), or use another mode.",
    });
  const host = world.inventory.hosts.find((candidate) => candidate.name === target);
  if (driver === "client" || host?.peerUri !== undefined) return;
  throw new TrunklineError(
    "usage.invalid",
    `a peer-to-peer migration to ${target} requires the libvirt URI that other hosts use for ${target}`,
    {
      hint: `Set peerUri of ${target} in the inventory or with --peer-uri of host set, or use the driver \`client\` (omit --p2p).`,
    },
  );
}
