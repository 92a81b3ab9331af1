/** The topologies whose hosts are containers, and the files that differ between their hosts. */
import type { DebianPackage } from "./apt-repository.ts";

export type Container = {
  readonly name: string;
  /** The last part of the host's address. */
  readonly number: number;
  readonly manager: "apt" | "dnf" | "zypper";
  /** Debian packages that the host has besides those of complete hosts. */
  readonly packages: readonly string[];
};

type ContainerVm = { readonly name: string; readonly host: string; readonly number: number };

export type ContainerTopology = { readonly hosts: readonly Container[]; readonly vms: readonly ContainerVm[] };

const RPM_TOOLS = ["rpm", "createrepo-c"];

export const containerTopologies: ReadonlyMap<string, ContainerTopology> = new Map<string, ContainerTopology>([
  [
    "container-hosts",
    {
      hosts: [1, 2].map((number) => ({ name: `ct${number}`, number, manager: "apt", packages: [] })),
      vms: [{ name: "vm1", host: "ct1", number: 51 }],
    },
  ],
  [
    "container-rpm",
    {
      hosts: [
        { name: "dnf1", number: 1, manager: "dnf", packages: ["dnf", "dnf-plugins-core", ...RPM_TOOLS] },
        { name: "suse1", number: 2, manager: "zypper", packages: ["zypper", ...RPM_TOOLS] },
      ],
      vms: [],
    },
  ],
]);

const addressOf = ({ number }: Pick<Container, "number">): string => `10.92.10.${number}`;
export const vmAddressOf = ({ number }: Pick<ContainerVm, "number">): string => `10.92.30.${number}`;
export const ADMIN_ADDRESS = addressOf({ number: 9 });

export const hostsFile = ({ hosts }: ContainerTopology): string =>
  `127.0.0.1 localhost\n${hosts.map((host) => `${addressOf(host)} ${host.name}\n`).join("")}`;

/** By these files, Trunkline takes the hosts for members of the families that use dnf and zypper. */
const RELEASES = {
  apt: {},
  dnf: {
    "etc/os-release": 'ID=lab\nID_LIKE="rhel fedora"\nVERSION_ID=8\n',
    "etc/dnf/vars/releasever": "8\n",
    // Other distributions have this plugin in a package of its own.
    "etc/dnf/plugins/local.conf": "[main]\nenabled = false\n",
  },
  zypper: { "etc/os-release": 'ID=lab\nID_LIKE="suse"\nVERSION_ID=15\n' },
} as const;

export const filesOf = (host: Container, topology: ContainerTopology): Readonly<Record<string, string>> => ({
  "etc/hostname": `${host.name}\n`,
  "etc/hosts": hostsFile(topology),
  "etc/apt/sources.list": `deb [trusted=yes] http://${ADMIN_ADDRESS}/ ./\n`,
  "etc/network/interfaces": `auto lo eth0 br-vm
iface lo inet loopback
iface eth0 inet static
  address ${addressOf(host)}/24
iface br-vm inet manual
  bridge_ports eth1
  bridge_fd 0
  bridge_maxwait 0
`,
  ...RELEASES[host.manager],
});

export const siteAgent = (version: string): DebianPackage => ({
  name: "site-agent",
  version,
  files: { "/etc/site-agent.conf": `default=${version}\n` },
});

/** The guest is iPXE without a disk. It answers ARP and ping. */
export function vmXml(vm: ContainerVm): string {
  const script = [`set net0/ip ${vmAddressOf(vm)}`, "set net0/netmask 255.255.255.0", "ifopen", "sleep 999999"];
  return `<domain type="qemu"><name>${vm.name}</name><memory unit="MiB">32</memory>
<os><type arch="x86_64" machine="pc">hvm</type><kernel>/usr/lib/ipxe/ipxe.lkrn</kernel><cmdline>${script.join(" ; ")}</cmdline></os>
<devices><interface type="bridge"><source bridge="br-vm"/><model type="virtio"/><rom enabled="no"/></interface>
<controller type="usb" model="none"/></devices></domain>`;
}
