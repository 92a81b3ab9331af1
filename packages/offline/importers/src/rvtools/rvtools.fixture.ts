/** A small vSphere cluster, as RVTools 4 exports it: one busy host, a VM that is off, and a template. */
import type { SheetRows } from "../tables/workbook.fixture.ts";

const uuid = (number: number): string => `50000000-0000-0000-0000-${String(number).padStart(12, "0")}`;

interface SampleVm {
  readonly name: string;
  readonly host: string;
  readonly vcpus: number;
  readonly memoryMiB: number;
  readonly usedMHz: number;
  readonly power?: string;
  readonly isTemplate?: true;
  readonly network?: string;
}

export const sampleVms: readonly SampleVm[] = [
  ...[1, 2, 3, 4, 5, 6].map((number) => ({
    name: `web-0${number}`,
    host: "esx1",
    vcpus: 8,
    memoryMiB: 16_384,
    usedMHz: 9_600,
    network: "web",
  })),
  { name: "db-01", host: "esx2", vcpus: 8, memoryMiB: 32_768, usedMHz: 2_400, network: "databases" },
  { name: "old", host: "esx2", vcpus: 2, memoryMiB: 4_096, usedMHz: 0, power: "poweredOff" },
  { name: "debian", host: "esx3", vcpus: 2, memoryMiB: 4_096, usedMHz: 0, power: "poweredOff", isTemplate: true },
];

export function rvtoolsSheets(vms: readonly SampleVm[] = sampleVms, hosts = ["esx1", "esx2", "esx3"]): SheetRows {
  const rows = vms.map((vm, at) => ({
    power: "poweredOn",
    isTemplate: false,
    network: "web",
    ...vm,
    id: uuid(at + 1),
  }));
  return {
    vInfo: [
      [
        "VM",
        "Powerstate",
        "Template",
        "SRM Placeholder",
        "CPUs",
        "Memory",
        "NICs",
        "Datacenter",
        "Cluster",
        "Host",
        "VM UUID",
        "VM ID",
      ],
      ...rows.map(({ name, power, isTemplate, vcpus, memoryMiB, host, id }, at) => [
        name,
        power,
        isTemplate,
        false,
        vcpus,
        memoryMiB,
        1,
        "dc1",
        "production",
        host,
        id,
        `vm-${at + 1}`,
      ]),
    ],
    vCPU: [
      ["VM", "Powerstate", "Template", "CPUs", "Sockets", "Cores p/s", "Max", "Overall", "VM UUID"],
      ...rows.map(({ name, power, isTemplate, vcpus, usedMHz, id }) => [
        name,
        power,
        isTemplate,
        vcpus,
        1,
        vcpus,
        vcpus * 2_400,
        usedMHz,
        id,
      ]),
    ],
    vMemory: [
      ["VM", "Powerstate", "Template", "Size MiB", "Consumed", "Ballooned", "Active", "VM UUID"],
      ...rows.map(({ name, power, isTemplate, memoryMiB, id }) => [
        name,
        power,
        isTemplate,
        memoryMiB,
        power === "poweredOn" ? memoryMiB / 2 : 0,
        0,
        memoryMiB / 8,
        id,
      ]),
    ],
    vNetwork: [
      ["VM", "Powerstate", "Template", "NIC label", "Adapter", "Network", "Switch", "Connected", "VM UUID"],
      ...rows.map(({ name, power, isTemplate, network, id }) => [
        name,
        power,
        isTemplate,
        "Network adapter 1",
        "Vmxnet3",
        network,
        "dvs1",
        true,
        id,
      ]),
    ],
    vHost: [
      [
        "Host",
        "Datacenter",
        "Cluster",
        "in Maintenance Mode",
        "Speed",
        "HT Active",
        "# CPU",
        "Cores per CPU",
        "# Cores",
        "# Memory",
      ],
      ...hosts.map((host) => [host, "dc1", "production", false, 2_400, false, 2, 16, 32, 262_144]),
    ],
    dvPort: [
      ["Port", "Switch", "Type", "VLAN"],
      ["web", "dvs1", "earlyBinding", 10],
      ["databases", "dvs1", "earlyBinding", "20"],
    ],
  };
}
