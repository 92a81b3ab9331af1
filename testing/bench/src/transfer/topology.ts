/** Two hosts of a Debian release. Linux bridges are faster than Open vSwitch in user space. */
export const hosts = ["kvm1", "kvm2"] as const;
/** The port of each host in the migration network. */
export const migrationPort = "eno2";

export function topologyOf(vmCount: number, memoryMiB: number, release: string | undefined) {
  const cable = (device: string, port: string, access: string): object => ({
    a: { device, port, access },
    b: { device: "sw", port: `${device}-${port}`, access },
  });
  return {
    vlans: {
      management: { id: 10, subnet: "192.168.10.0/24" },
      migration: { id: 20, subnet: "10.0.20.0/24" },
      vms: { id: 30, subnet: "192.168.30.0/24" },
    },
    hosts: hosts.map((name, at) => ({
      name,
      release,
      network: "linux-bridges",
      bridges: { br0: "management", "br-vm": "vms" },
      memoryMiB: 8192,
      addresses: { management: `192.168.10.${11 + at}`, migration: `10.0.20.${11 + at}` },
    })),
    switches: [{ name: "sw", network: "linux-bridges" }],
    clients: [{ name: "client", segment: "vms", address: "192.168.30.9" }],
    links: [
      ...hosts.flatMap((host) => [
        cable(host, "eno1", "management"),
        cable(host, migrationPort, "migration"),
        cable(host, "eno3", "vms"),
      ]),
      { a: { device: "client", port: "eth0" }, b: { device: "sw", port: "client", access: "vms" } },
    ],
    vms: Array.from({ length: vmCount }, (_, at) => ({
      name: `vm${at + 1}`,
      host: hosts[0],
      memoryMiB,
      segment: "vms",
      address: `192.168.30.${61 + at}`,
      mac: `52:54:00:30:00:${61 + at}`,
      disk: "shared",
      shell: true,
      patrol: { bufferMiB: 8, rateMiBps: 1 },
      recordsPerSecond: 2,
    })),
  };
}

/** The same with one VM, and with a machine from which an administrator reaches both hosts by ssh. */
export function withAdministrator(release: string | undefined): object {
  const topology = topologyOf(1, 256, release);
  const interfaces = [{ segment: "management", address: "192.168.10.9" }];
  const cables = Object.entries({ eno1: "management", eno3: "vms" }).map(([port, access]) => ({
    a: { device: "adm", port, access },
    b: { device: "sw", port: `adm-${port}`, access },
  }));
  return {
    ...topology,
    hosts: topology.hosts.map((host) => ({ ...host, ssh: true })),
    clients: [{ name: "adm", ssh: true, segment: "vms", address: "192.168.30.9", interfaces }],
    links: [...topology.links.slice(0, -1), ...cables],
  };
}
