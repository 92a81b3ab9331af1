const bytesPerGiB = 1024 ** 3;

const node = (name: string) => ({
  type: "node",
  id: `node/${name}`,
  node: name,
  status: "online",
  cpu: 0.2,
  maxcpu: 32,
  mem: 9 * bytesPerGiB,
  maxmem: 128 * bytesPerGiB,
});

const guest = (number: number, name: string) => ({
  type: "qemu",
  id: `qemu/${number}`,
  vmid: number,
  name,
  node: "pve1",
  status: "running",
  template: 0,
  cpu: 0.5,
  maxcpu: 8,
  mem: 8 * bytesPerGiB,
  maxmem: 16 * bytesPerGiB,
});

export const proxmoxResources = [
  node("pve1"),
  node("pve2"),
  guest(100, "web"),
  { ...guest(101, "off"), status: "stopped", cpu: 0, mem: 0 },
  { ...guest(102, "debian"), status: "stopped", template: 1 },
  { ...guest(103, "proxy"), type: "lxc", id: "lxc/103" },
  { type: "storage", id: "storage/pve1/local", node: "pve1", status: "available", maxdisk: bytesPerGiB },
];

export const openstackLists = {
  servers: [
    {
      ID: "60000000-0000-0000-0000-000000000001",
      Name: "s1",
      Status: "ACTIVE",
      "Power State": 1,
      Networks: { private: ["10.0.0.5"] },
      "Flavor Name": "m1.large",
      "Flavor ID": "4",
      Host: "cmp1",
    },
  ],
  flavors: [{ ID: "4", Name: "m1.large", RAM: 8_192, Disk: 80, VCPUs: 4, "Is Public": true }],
  hypervisors: [
    { ID: 1, "Hypervisor Hostname": "cmp1.example.org", State: "up", "vCPUs Used": 4, vCPUs: 16, "Memory MB": 65_536 },
  ],
} as const;
