/**
 * The sheets of an RVTools export. Titles differ between versions: 3.x has MB instead of MiB, and exports with
 * `-DBColumnNames` have titles that begin with the name of the sheet, such as vInfoCPUs.
 */
import type { RowOf, TableKind } from "../tables/table.ts";

/** @param database titles of an export with `-DBColumnNames` that differ by more than the prefix. */
function sheet<Name extends string>(
  prefix: string,
  kind: TableKind<Name>,
  database: Readonly<Partial<Record<NoInfer<Name>, string>>>,
): TableKind<Name | keyof typeof location> {
  const special: Readonly<Record<string, string | undefined>> = { ...database, serverId: "instanceuuid" };
  const titles = Object.entries<readonly string[]>({ ...location, ...kind.titles }).map(([name, usual]) => [
    name,
    [...usual, ...[special[name] ?? [], usual].flat().map((title) => `${prefix}${title}`)],
  ]);
  return { ...kind, titles: Object.fromEntries(titles) as TableKind<Name | keyof typeof location>["titles"] };
}

const location = {
  serverId: ["visdkuuid"],
  server: ["visdkserver"],
  datacenter: ["datacenter"],
  cluster: ["cluster"],
} as const;

const vm = { name: ["vm"], uuid: ["vmuuid", "uuid"], id: ["vmid"], host: ["host"], power: ["powerstate"] } as const;
const vmInDatabase = { name: "vmname", id: "objectid" } as const;

export const networkColumns = [
  "network1",
  "network2",
  "network3",
  "network4",
  "network5",
  "network6",
  "network7",
  "network8",
] as const;

export const vInfo = sheet(
  "vinfo",
  {
    titles: {
      ...vm,
      name: ["vm", "vmname", "name"],
      template: ["template"],
      placeholder: ["srmplaceholder"],
      connection: ["connectionstate"],
      vcpus: ["cpus", "numcpus", "numcpu", "vcpus", "vcpu"],
      memory: ["memory", "memorysize", "ram"],
      ruleKinds: ["clusterrules", "clusterrule"],
      ruleNames: ["clusterrulenames", "clusterrulename"],
      ...(Object.fromEntries(networkColumns.map((name) => [name, [name]])) as Record<
        (typeof networkColumns)[number],
        string[]
      >),
    },
    required: ["name", "power", "vcpus", "memory"],
    numbers: ["memory"],
  },
  vmInDatabase,
);

export const vCpu = sheet(
  "vcpu",
  {
    titles: { ...vm, sockets: ["sockets"], used: ["overall"] },
    required: ["name", "sockets", "used"],
    numbers: ["used"],
  },
  { ...vmInDatabase, used: "overallcpuusage" },
);

export const vMemory = sheet(
  "vmemory",
  {
    titles: { ...vm, used: ["consumed"], ballooned: ["ballooned"] },
    required: ["name", "ballooned", "used"],
    numbers: ["used"],
  },
  { ...vmInDatabase, used: "hostmemoryusage", ballooned: "balloonedmemory" },
);

export const vNetwork = sheet(
  "vnetwork",
  {
    titles: {
      ...vm,
      network: ["network"],
      adapter: ["adapter"],
      switch: ["switch"],
      connected: ["connected"],
      mac: ["macaddress"],
      ipv4: ["ipv4address", "ipaddress"],
      ipv6: ["ipv6address"],
    },
    required: ["name", "network", "adapter"],
  },
  { ...vmInDatabase, network: "name", ipv4: "ip4address", ipv6: "ip6address" },
);

export const vHost = sheet(
  "vhost",
  {
    titles: {
      host: ["host"],
      speed: ["speed"],
      cores: ["cores"],
      hyperThreading: ["htactive"],
      memory: ["memory"],
      maintenance: ["inmaintenancemode", "maintenancemode"],
    },
    required: ["host", "cores", "memory"],
    numbers: ["speed", "memory"],
  },
  { host: "name", speed: "cpumhz", cores: "numcpucores", memory: "memorysize" },
);

const security = {
  promiscuous: ["promiscuousmode", "allowpromiscuous", "dvportallowpromiscuous"],
  macChanges: ["macchanges", "dvportmacchanges"],
  forgedTransmits: ["forgedtransmits", "dvportforgedtransmits"],
} as const;

/** vPort has the port groups of each host's standard switches. dvPort has those of distributed switches, without hosts. */
export const vPort = sheet(
  "vport",
  {
    titles: {
      host: ["host"],
      name: ["portgroup", "port", "dvportname", "dvportport"],
      switch: ["switch", "dvportswitch"],
      vlan: ["vlan", "dvportvlan"],
      active: ["activeuplink", "dvportactiveuplink"],
      standby: ["standbyuplink", "dvportstandbyuplink"],
      policy: ["policy", "dvportpolicy"],
      notify: ["notifyswitch", "notifyswitches", "dvportnotifyswitch"],
      ...security,
      serverId: ["visdkuuid", "dvportinstanceuuid"],
      server: ["visdkserver", "dvportvisdkserver"],
    },
    required: ["name", "switch", "vlan"],
  },
  { name: "name" },
);

export const dvSwitch = sheet(
  "dvswitch",
  { titles: { switch: ["switch"], members: ["hostmembers"], mtu: ["maxmtu"] }, required: ["switch", "members"] },
  { switch: "name" },
);

export const vSwitch = sheet(
  "vswitch",
  {
    titles: {
      host: ["host"],
      switch: ["switch"],
      mtu: ["mtu"],
      policy: ["policy"],
      notify: ["notifyswitch", "notifyswitches"],
      ...security,
    },
    required: ["host", "switch", "mtu"],
  },
  { switch: "name" },
);

export const vNic = sheet(
  "vnic",
  {
    titles: {
      host: ["host"],
      device: ["networkdevice"],
      speed: ["speed"],
      mac: ["mac", "macaddress"],
      switch: ["switch"],
      uplink: ["uplinkport"],
    },
    required: ["host", "device", "switch"],
  },
  { host: "hostname", device: "device" },
);

export const vKernel = sheet(
  "vscvmk",
  {
    titles: {
      host: ["host"],
      network: ["portgroup"],
      device: ["device"],
      mac: ["macaddress"],
      address: ["ipaddress"],
      mask: ["subnetmask"],
      mtu: ["mtu"],
    },
    required: ["host", "network", "address"],
  },
  { mac: "mac", address: "ip", mask: "mask" },
);

export type VmRow = RowOf<typeof vInfo>;
export type HostRow = RowOf<typeof vHost>;

/** The sheets that are read, by their names in RVTools. */
export const rvtoolsKinds = {
  vInfo,
  vCPU: vCpu,
  vMemory,
  vNetwork,
  vHost,
  vPort,
  dvPort: vPort,
  dvSwitch,
  vSwitch,
  vNIC: vNic,
  vSC_VMK: vKernel,
} as const;

/** Returns the sheet that a name such as `vDisk` or `RVTools_tabvDisk.csv` stands for, in lower case. */
export function rvtoolsSheetName(name: string): string | undefined {
  const sheetName = /^(?:RVTools_)?(?:tab)?(\w+)(?:\.csv)?$/i.exec(name.trim())?.[1]?.toLowerCase() ?? "";
  const isKnown =
    otherSheets.test(sheetName) || Object.keys(rvtoolsKinds).some((one) => one.toLowerCase() === sheetName);
  return isKnown ? sheetName : undefined;
}

export const isUnusedSheet = (name: string): boolean => otherSheets.test(rvtoolsSheetName(name) ?? "");

/** Sheets that nothing reads. They are often the largest ones. */
const otherSheets =
  /^v(?:disk|partition|cd|usb|floppy|snapshot|tools|source|rp|cluster|hba|datastore|multipath|license|fileinfo|health|metadata)$/;
