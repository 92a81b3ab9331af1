/**
 * Decides whether other machines depend on a host, for example for storage, containers, routing or DNS. Such a host
 * must not be turned off, even without VMs. Pure: the controller queries the host.
 *
 * If an answer is missing, the result is `unknown`, unless another answer proves that the host serves something.
 */
import type { Known } from "@trunkline/migration";
import type { HostProcess, HostServices, HostSockets } from "@trunkline/model";
import { connectedServices, unknownService } from "./connected-services.ts";

export interface HostAnswers {
  /** Processes in the host's network namespace, including kernel threads and containers. */
  readonly processes: readonly HostProcess[];
  readonly sockets: Known<HostSockets>;
  /** Ports and programs whose clients do not keep the host on, besides the usual ones. */
  readonly harmlessServices: readonly string[];
  readonly nfsExports: Known<readonly string[]>;
  readonly glusterVolumes: Known<readonly string[]>;
  /** Enabled iSCSI, Fibre Channel and NVMe targets of the kernel. */
  readonly targets: readonly string[];
  readonly isForwarding: boolean;
  readonly addresses: Known<readonly string[]>;
  readonly gatewayAddresses: readonly string[];
  readonly vms: readonly string[];
  readonly isController: boolean;
  /** Other management systems whose VMs Trunkline may manage. Their agents do not keep the host on. */
  readonly managedSystems: readonly string[];
}

/** Why the host stays on, and how an administrator overrides that; null: nothing keeps it on. */
export function whyServing(services: HostServices): string | null {
  const override = "if it may be turned off all the same, add `serves: nothing` to the host in the inventory";
  switch (services.kind) {
    case "nothing":
      return null;
    case "serves": {
      const isUnknown = services.what.some((text) => text.startsWith(unknownService));
      const setting = isUnknown ? "add ports that other machines can do without to `power.harmlessServices`; " : "";
      return `other machines depend on it for ${services.what.join(", ")}; ${setting}${override}`;
    }
    case "unknown":
      return `it may serve storage, containers or addresses, which could not be checked: ${services.why}; ${override}`;
  }
}

export function whatHostServes(answers: Known<HostAnswers>): HostServices {
  if (!answers.known) return { kind: "unknown", why: answers.why };
  const { value } = answers;
  const what = [
    ...byProcess(value),
    ...(value.isController ? ["this Trunkline controller"] : []),
    ...routing(value),
    ...foreignVms(value),
    ...value.targets.map((target) => `the target ${target}`),
  ];
  const uncertainties: string[] = [];
  const { addresses, sockets } = value;
  if (!sockets.known) uncertainties.push(`its connections are not known: ${sockets.why}`);
  if (value.isForwarding && value.gatewayAddresses.length > 0 && !addresses.known)
    uncertainties.push(`it forwards packets, and may have the address of a default gateway: ${addresses.why}`);
  const storage = [
    { server: "nfsd", role: "NFS export", list: value.nfsExports },
    { server: "glusterd", role: "Gluster volume", list: value.glusterVolumes },
  ];
  for (const { server, role, list } of storage) {
    if (!value.processes.some(({ name }) => name === server)) continue;
    if (list.known) what.push(...list.value.map((item) => `the ${role} ${item}`));
    else uncertainties.push(`${server} runs, and its ${role}s are not known: ${list.why}`);
  }
  if (sockets.known) {
    const vdsm = value.managedSystems.includes("oVirt") ? [vdsmPort] : [];
    what.push(...connectedServices(sockets.value, [...value.harmlessServices, ...vdsm]));
  }
  if (what.length > 0) return { kind: "serves", what: [...new Set(what)] };
  const [uncertainty] = uncertainties;
  return uncertainty === undefined ? { kind: "nothing" } : { kind: "unknown", why: uncertainty };
}

/** oVirt's engine stays connected to its agent. */
const vdsmPort = "54321";

/** Names are cut to 15 characters by Linux (proc(5), comm). */
const servers: readonly (readonly [RegExp, string])[] = [
  [/^(ceph-(osd|mon|mds|mgr)|crimson-osd|radosgw|rbd-mirror|cephfs-mirror)$/, "Ceph"],
  [/^glusterfsd$/, "Gluster"],
  // Linux names the threads of a resource "drbd_%c_%s" (drbd_thread_setup).
  [/^drbd_[a-z]+_./, "DRBD"],
  [/^(ganesha\.nfsd|unfsd)$/, "NFS"],
  [/^(smbd|ksmbd.*)$/, "Samba"],
  // SPDK renames its main thread to "reactor_%u".
  [/^(tgtd|ietd|istgt|iscsi-scstd|iscsi_tgt|nvmf_tgt|spdk_tgt|reactor_\d+)$/, "iSCSI or NVMe targets"],
  [/^(nbd-server|qemu-nbd|nbdkit)$/, "NBD disks"],
  // BeeGFS appends "/Main" to the name of its main thread (PThread.h).
  [/^(beegfs-(storage|meta|mgmtd).*|mfs(master|chunkserver|metalogger)|sheep|minio|ll_ost.*|mdt\d+.*)$/, "storage"],
  [/^(containerd-shim.*|docker-containe.*|conmon|lxc-start|libvirt_lxc|systemd-nspawn|lxc monitor)$/, "containers"],
  [/^(kubelet|kubelite|k3s.*|k0s|rke2|nomad)$/, "a container cluster"],
  [/^(keepalived|ucarp|vrrpd|haproxy)$/, "a shared address"],
  [/^(dhcpd|kea-dhcp[46]|dhcrelay|in\.tftpd)$/, "DHCP"],
  [/^(named|unbound|pdns_server|pdns_recursor|knotd|kresd|nsd|coredns)$/, "DNS"],
  [/^(postgres|postmaster|mysqld|mariadbd|etcd)$/, "a database"],
  [/^(corosync|corosync-qnetd)$/, "a vote in a cluster"],
  [/^(neutron-.*|ovn-northd)$/, "virtual networks"],
  [/^(VBoxHeadless|cloud-hyperviso.*|firecracker|vmware-vmx)$/, "VMs of another hypervisor"],
];

const agents: readonly (readonly [RegExp, string])[] = [
  [/^nova-compute$/, "OpenStack"],
  [/^vdsmd?$/, "oVirt"],
  [/^(pmxcfs|pvestatd)$/, "Proxmox VE"],
];

function byProcess({ processes, managedSystems }: HostAnswers): readonly string[] {
  const found = new Map<string, Set<string>>();
  const add = (role: string, name: string): void => void found.set(role, (found.get(role) ?? new Set()).add(name));
  for (const one of processes) {
    const { name } = one;
    const role = servers.find(([pattern]) => pattern.test(name))?.[1];
    if (role !== undefined) add(role, name);
    const system = agents.find(([pattern]) => pattern.test(name))?.[1];
    if (system !== undefined && !managedSystems.includes(system)) add(`${system}, which manages the host`, name);
    if (name === "dnsmasq" && !isLocalDnsmasq(one)) add("DHCP or DNS", name);
    if (isTrunkline(one)) add("a Trunkline controller", "trunkline serve");
  }
  return [...found].map(([role, names]) => `${role} (${[...names].toSorted().join(", ")})`);
}

/** libvirt, LXD, Incus and NetworkManager start their own dnsmasq for guests and containers of the same host. */
const isLocalDnsmasq = ({ words = [] }: HostProcess): boolean =>
  words.some((word) => /\/libvirt\/dnsmasq\/|\/NetworkManager|\/(lxd|incus)\/|=(lxd|incus)br/.test(word));

/** Node.js calls its main thread "node", "MainThread" or "node-MainThread", depending on the release. */
const isTrunkline = ({ name, words = [] }: HostProcess): boolean =>
  /^(node(js)?|(node-)?MainThread)$/.test(name) &&
  words.includes("serve") &&
  words.some((word) => word.includes("trunkline"));

/** libvirt switches forwarding on for its own networks, so forwarding alone does not make a router. */
function routing({ isForwarding, processes, addresses, gatewayAddresses }: HostAnswers): readonly string[] {
  if (!isForwarding) return [];
  const daemons = processes.flatMap(({ name }) => (routers.test(name) ? [name] : []));
  const gateways = addresses.known ? addresses.value.filter((address) => gatewayAddresses.includes(address)) : [];
  return [
    ...(daemons.length === 0 ? [] : [`routing (${[...new Set(daemons)].toSorted().join(", ")})`]),
    ...gateways.map((address) => `the default gateway ${address}`),
  ];
}

const routers = /^(zebra|bgpd|ospf6?d|isisd|ripn?g?d|eigrpd|pimd|bird6?|gobgpd|babeld)$/;

/**
 * VMs that the host's libvirt does not list, such as VMs of Proxmox VE, Incus, Ganeti, KubeVirt, or a user's own
 * libvirt.
 */
function foreignVms({ processes, vms }: HostAnswers): readonly string[] {
  const known = new Set(vms);
  return processes.flatMap(({ name, words = [] }) => {
    // libvirt starts QEMU without a machine to detect its capabilities.
    if (!/^(kvm|qemu-kvm|qemu-system-.*)$/.test(name) || words.some((word) => word.startsWith("none,"))) return [];
    // libvirt writes "guest=NAME,debug-threads=on" and doubles commas in the name; others write the name alone.
    const option = words[words.indexOf("-name", 1) + 1] ?? "";
    const label = /^(?:guest=)?((?:[^,]|,,)+)/.exec(option)?.[1]?.replaceAll(",,", ",");
    if (option.startsWith("guest=") && label !== undefined && known.has(label)) return [];
    return [`the VM ${label ?? "of another program"}, which libvirt does not list`];
  });
}
