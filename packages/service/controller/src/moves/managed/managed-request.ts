import { TrunklineError } from "@trunkline/model";
import type { HostName, MoveOptions, MoveRequest, VmObservation } from "@trunkline/model";
import { clusterOfHost, managedError } from "@trunkline/ports";
import type { ManagedView } from "@trunkline/ports";

/**
 * Returns the fields that make a request one for a manager; none for libvirt hosts.
 * @throws host.managed if the hosts belong to different clusters, or if the manager decides one of the options.
 */
export function managedFields(
  world: ManagedView,
  vm: VmObservation,
  spec: MoveOptions & { readonly target: HostName },
): Partial<Pick<MoveRequest, "driver" | "manager">> {
  const [cluster, other] = [clusterOfHost(world, vm.host), clusterOfHost(world, spec.target)];
  if (cluster !== other)
    throw new TrunklineError("host.managed", `${vm.host} and ${spec.target} are not in the same cluster`, {
      hint: "A VM cannot leave or enter the cluster of a manager. Choose a target in the cluster of the VM.",
    });
  if (cluster === undefined) return {};
  refuseOtherNames(cluster.added.access.product, spec);
  const refused = Object.entries({
    "the driver": spec.driver !== "client",
    "the mode": spec.mode !== "auto" || spec.allowPostCopy === true,
    "the downtime limit": spec.maxDowntimeMs !== undefined,
    "the number of connections": spec.connections !== undefined,
    compression: spec.compress !== undefined,
    "the transport": (spec.transport ?? "auto") !== "auto",
    encryption: spec.tls !== undefined,
    "copies of disks": spec.copyStorage === "full" && cluster.added.access.product !== "proxmox",
    "incremental copies of disks": spec.copyStorage === "incremental",
  }).flatMap(([option, isSet]) => (isSet ? [option] : []));
  if (refused.length > 0) throw managedError(cluster, vm.name, refused.join(" and "));
  const { key = "", isHaManaged = false } = cluster.reading?.vms.find(({ id }) => id === vm.id) ?? {};
  return { driver: "manager", manager: { name: cluster.added.name, vm: key, isHaManaged } };
}

/** Within a cluster, the API of Proxmox VE has only `targetstorage`, which replaces whole storages. */
function refuseOtherNames(product: string, { networks, storage = [] }: MoveOptions): void {
  const manager = product === "proxmox" ? "Proxmox VE" : "vSphere";
  if (networks !== undefined)
    throw new TrunklineError(
      "host.managed",
      `a migration through ${manager} cannot give a VM another network within its cluster`,
      {
        hint: "Leave out --network, and give the network the same name on both hosts.",
      },
    );
  if (product === "proxmox" && storage.some(({ disk }) => disk !== undefined))
    throw new TrunklineError("host.managed", "a migration of Proxmox VE cannot choose a storage for a single disk", {
      hint: "Use --storage STORAGE, which applies to all local disks.",
    });
}
