/**
 * Finds hosts whose uplinks do not carry the VLANs of a VM. In large clusters, most hosts are in other racks and lack
 * them, so plans leave these hosts out without asking them.
 */
import { carries, indexFabric } from "@trunkline/fabric";
import type { Fabric, FabricIndex } from "@trunkline/fabric";
import type { HostName, VmDescription } from "@trunkline/model";

/**
 * Minimum number of hosts that must remain when hosts without the VM's VLANs are skipped, because the description of
 * the network can be wrong.
 */
const remainingHosts = 8;

export class HostsWithoutVlans {
  readonly #hosts: readonly HostName[];
  readonly #known = new Map<string, ReadonlySet<HostName>>();
  readonly #ofVm = new WeakMap<object, ReadonlySet<HostName>>();

  constructor(hosts: readonly HostName[]) {
    this.#hosts = hosts;
  }

  of(vm: Pick<VmDescription, "nics">, fabric: Fabric): ReadonlySet<HostName> {
    const known = this.#ofVm.get(vm) ?? this.#ofVlans(vm, fabric);
    this.#ofVm.set(vm, known);
    return known;
  }

  #ofVlans({ nics }: Pick<VmDescription, "nics">, fabric: Fabric): ReadonlySet<HostName> {
    const vlans = [...new Set(nics.flatMap((nic) => (nic.isLinkDown === true ? [] : nic.vlans)))].toSorted(
      (one, other) => one - other,
    );
    const key = vlans.join(" ");
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const index = indexFabric(fabric);
    const lacking = this.#hosts.filter((host) => vlans.length > 0 && lacks(index, host, vlans));
    const found = new Set(this.#hosts.length - lacking.length < remainingHosts ? [] : lacking);
    this.#known.set(key, found);
    return found;
  }
}

function lacks(index: FabricIndex, host: HostName, vlans: readonly number[]): boolean {
  const links = index.linksOf(host);
  return (
    links.length > 0 &&
    links.every(({ near, far }) =>
      [near, far].some((end) => {
        const port = index.port(end);
        return port !== undefined && vlans.some((vlan) => carries(port.vlans, vlan) === "no");
      }),
    )
  );
}
