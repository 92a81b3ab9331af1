/** Makes the hosts, uplinks, port groups, VMs and vMotion adapters of an RVTools export part of a fabric. Pure. */
import { isIP } from "node:net";
import {
  deviceName,
  emptyFabric,
  endName,
  macText,
  mergeFabrics,
  networkVlan,
  portHintsOf,
  withPortHints,
} from "@trunkline/fabric";
import type {
  Device,
  Endpoint,
  Fabric,
  FabricEnd,
  ImportResult,
  Link,
  NamedNetwork,
  Nic,
  Port,
  PortHint,
} from "@trunkline/fabric";
import { TrunklineError, countText, remembered } from "@trunkline/model";
import { HostIndex, plainName } from "../match-hosts.ts";
import { someNames } from "../notes.ts";
import type { Notes } from "../notes.ts";
import type { Sheet, SheetPlace } from "../tables/sheet.ts";
import { hostCables } from "./host-cables.ts";
import type { HostCable, OpenPort } from "./host-cables.ts";
import { hostNetworks, mtuRange, uplinksOf } from "./host-network.ts";
import type { HostNetwork, Uplink } from "./host-network.ts";
import { HostSegments, noSegment } from "./host-segments.ts";
import type { CabledHost } from "./host-segments.ts";
import { uniqueNames } from "./hosts.ts";
import type { Location } from "./location.ts";
import type { PortGroup } from "./port-groups.ts";
import { readExport } from "./read-export.ts";
import type { EsxVm, RvtoolsExport, VmAdapter } from "./read-export.ts";
import { adaptersOf, securityOf, teamingOf } from "./host-settings.ts";
import type { Teaming } from "./host-settings.ts";

export interface RvtoolsOptions {
  /** The switches. The result includes them. */
  readonly into?: Fabric | undefined;
  /** In addition to the hints that the ports of `into` have. */
  readonly hints?: readonly PortHint[] | undefined;
  /** Name of the vMotion port group. Default: guessed from the names. */
  readonly vmotion?: string | undefined;
}

export interface RvtoolsImport extends ImportResult {
  /** By `HOST`, `HOST/UPLINK`, `HOST/PORT GROUP` and `VM`, with the names of the fabric. */
  readonly origins: ReadonlyMap<string, SheetPlace>;
  readonly teaming: readonly Teaming[];
  /** Uplinks whose cable is unknown. */
  readonly openUplinks: readonly FabricEnd[];
}

interface Host extends CabledHost {
  readonly name: string;
  readonly network: HostNetwork;
  readonly cables: readonly HostCable[];
}

export function rvtoolsFabric(sheets: readonly Sheet[], options: RvtoolsOptions, notes: Notes): RvtoolsImport {
  const { into = emptyFabric } = options;
  const found = readExport(sheets, notes);
  const hosts = cabledHosts(
    hostNetworks(sheets, found, notes),
    into,
    [...portHintsOf(into), ...(options.hints ?? [])],
    notes,
  );
  const sites = [...new Set([...into.sites.map(({ name }) => name), ...hosts.flatMap(({ site }) => site ?? [])])];
  const segments = new HostSegments(into, sites);
  const origins = new Map<string, SheetPlace>();
  const endpoints = endpointsOf(hosts, found, segments, origins, notes);
  const migrations = migrationsOf(hosts, segments, options.vmotion, notes);
  const domains = new Map(into.devices.map(({ name, mlag }) => [name, mlag ?? name]));
  const names = new Map(hosts.map(({ network, name }) => [network.host, name]));
  const merged = mergeFabrics(into, {
    ...emptyFabric,
    sites: sites.map((name) => ({ name })),
    devices: hosts.map((host) => {
      const interfaces = adaptersOf(host, segments, notes);
      return {
        ...deviceOf(host, domains, origins, notes),
        ...migrations.get(host),
        ...(interfaces.length > 0 && { interfaces }),
      };
    }),
    links: hosts.flatMap(({ name, cables }) => cables.map((cable) => linkOf(name, cable))),
    endpoints,
    segments: segments.newOrChanged(),
    clusters: found.clusters
      .filter(({ isSingleHost }) => !isSingleHost)
      .map(({ name, hosts: own }) => ({ name: deviceName(name), hosts: own.flatMap((host) => names.get(host) ?? []) }))
      .filter((cluster) => cluster.hosts.length > 0),
  });
  const unlisted = hosts.filter(({ network }) => network.host.row === undefined).map(({ name }) => name);
  notes.addCount(unlisted.length, "host", `added from other sheets than vHost: ${someNames(unlisted)}`);
  const imported = new Set(names.values());
  const openUplinks = merged.fabric.devices
    .filter(({ name }) => imported.has(name))
    .flatMap(({ name, ports }) =>
      ports.filter((port) => port.hasUnknownCable).map((port) => ({ device: name, port: port.name })),
    );
  notes.addCount(
    openUplinks.length,
    "uplink",
    `without a known cable (${someNames(openUplinks.map(endName))}): save the CDP or LLDP tables of the switches with their configurations`,
  );
  const teaming = hosts.flatMap((host) => teamingOf(host, notes));
  const own = notes.all().map((message) => ({ path: "", message }));
  return { fabric: withPortHints(merged.fabric, []), notes: [...own, ...merged.notes], origins, teaming, openUplinks };
}

/** Makes names that are unique and allowed in a document. */
function namesOf<Thing>(
  things: readonly Thing[],
  describe: (thing: Thing) => { readonly name: string; readonly location: Location },
): ReadonlyMap<Thing, string> {
  const described = things.map((thing) => {
    const { name, location } = describe(thing);
    return { thing, name: deviceName(name), location };
  });
  const groups = [...Map.groupBy(described, ({ name }) => name).values()];
  return new Map(
    groups.flatMap((sameNamed) => {
      const names = uniqueNames(sameNamed);
      return sameNamed.map(({ thing }, at) => [thing, deviceName(names[at] ?? "")] as const);
    }),
  );
}

function cabledHosts(
  networks: readonly HostNetwork[],
  into: Fabric,
  hints: readonly PortHint[],
  notes: Notes,
): readonly Host[] {
  const described = new HostIndex(into.devices.filter(({ kind }) => kind === "host"));
  const names = namesOf(networks, ({ host }) => ({ ...host, name: described.only(host.name)?.name ?? host.name }));
  const ports = new Map<string, Port>(
    into.devices.flatMap(({ name, ports: own }) => own.map((port) => [`${name}/${port.name}`, port] as const)),
  );
  const linked = new Map(into.links.flatMap(({ a, b }) => [[endName(a), b] as const, [endName(b), a] as const]));
  const open = [...new Map(hints.map((hint) => [endName(hint), hint]))].flatMap(([end, hint]): readonly OpenPort[] => {
    const port = ports.get(end);
    return port === undefined || linked.has(end) ? [] : [{ hint, port }];
  });
  const cablesOf = hostCables(
    networks,
    open,
    (network, uplink) => linked.has(`${names.get(network)}/${uplink}`),
    notes,
  );
  const sites = new Map(into.devices.map(({ name, site }) => [name, site]));
  return networks.map((network): Host => {
    const [name, cables] = [names.get(network) ?? "", cablesOf.get(network) ?? []];
    const uplinks = network.uplinks.length > 0 ? network.uplinks : cables.map(({ uplink }) => uplink);
    const ends = uplinks.flatMap((uplink) => {
      const far = cables.find((cable) => cable.uplink === uplink)?.far ?? linked.get(`${name}/${uplink.name}`);
      const port = far && ports.get(endName(far));
      return far === undefined || port === undefined ? [] : [{ uplink, far, port }];
    });
    const site =
      sites.get(name) ??
      ends.map(({ far }) => sites.get(far.device)).find((one) => one !== undefined) ??
      siteOf(network.host.location.datacenter, into);
    return {
      name,
      network,
      cables,
      uplinks,
      site,
      farPorts: new Map(ends.map(({ uplink, port }) => [uplink.name, port])),
    };
  });
}

/** If the switches have sites, a datacenter with another name could be any of them. */
function siteOf(datacenter: string, { sites }: Fabric): string | undefined {
  if (datacenter === "") return undefined;
  const name = deviceName(datacenter);
  return sites.length === 0 ? name : sites.find((site) => plainName(site.name) === plainName(name))?.name;
}

/** @param domains the MLAG domain or the name of each switch. */
function deviceOf(
  host: Host,
  domains: ReadonlyMap<string, string>,
  origins: Map<string, SheetPlace>,
  notes: Notes,
): Device {
  const { name, site, network, cables } = host;
  origins.set(name, network.host.origin.place);
  const uplinks: readonly Uplink[] =
    host.uplinks.length > 0 ? host.uplinks : [{ name: "uplink", switch: "", role: "" }];
  const ports = uplinks.map((uplink): Port => {
    if (uplink.row !== undefined) origins.set(`${name}/${uplink.name}`, uplink.row.place);
    const cable = cables.find((one) => one.uplink === uplink);
    const lag = cable?.farPort.lag;
    return {
      name: uplink.name,
      vlans: { kind: "trunk", trunks: "all" },
      ...(uplink.switch !== "" && { bridge: deviceName(uplink.switch) }),
      ...(uplink.mtu !== undefined && { mtu: uplink.mtu }),
      ...(cable !== undefined && lag !== undefined && { lag: `${domains.get(cable.far.device)}:${lag}` }),
      ...(uplink.speedBps === 0 ? { isEnabled: false } : cable === undefined && { hasUnknownCable: true }),
    };
  });
  // A list that lacks a port group of this host would make that port group look missing.
  const isComplete = network.portGroups.every(({ vlan, row }) => vlan !== "" || !row.has("host"));
  const groups = network.portGroups.filter((group) => group.vlan !== "" && !/dvuplinks/i.test(group.name));
  const labelled = [...new Map(groups.map((group) => [deviceName(group.name), group]))];
  const networks = labelled
    .toSorted(([one], [other]) => (one < other ? -1 : 1))
    .map(([label, group]) => {
      origins.set(`${name}/${label}`, group.row.place);
      return networkOf(label, group, host.uplinks, securityOf(network, group, notes));
    });
  return {
    name,
    kind: "host",
    ...(site !== undefined && { site }),
    ports,
    ...(isComplete && networks.length > 0 && { networks }),
  };
}

function networkOf(
  name: string,
  group: PortGroup,
  uplinks: readonly Uplink[],
  security: NamedNetwork["policy"],
): NamedNetwork {
  const { active, standby, isOrdered } = uplinksOf(group, uplinks);
  const isNumber = /^\d+$/.test(group.vlan);
  const policy = { ...security, ...(!isNumber && group.vlan !== "all" && { vlans: group.vlan.slice(0, policyChars) }) };
  const isDefault = !isOrdered || active.length === uplinks.filter((uplink) => uplink.switch === group.switch).length;
  const names = (some: readonly Uplink[]): readonly string[] => some.map((uplink) => uplink.name);
  return {
    name,
    vlan: isNumber ? Number(group.vlan) : networkVlan.all,
    ...(group.switch !== "" && { bridge: deviceName(group.switch) }),
    ...(!isDefault && { uplinks: { active: names(active), ...(standby.length > 0 && { standby: names(standby) }) } }),
    ...(Object.keys(policy).length > 0 && { policy }),
  };
}

/** Longest text of a fabric document. */
const policyChars = 1_000;

function linkOf(host: string, { uplink, far, source, isAssumed }: HostCable): Link {
  const { name, speedBps = 0 } = uplink;
  return {
    a: { device: host, port: name },
    b: far,
    source,
    ...(isAssumed && { knowledge: "assumed" }),
    ...(speedBps > 0 && { capacityBps: speedBps }),
  };
}

function endpointsOf(
  hosts: readonly Host[],
  { vms, portGroups }: RvtoolsExport,
  segments: HostSegments,
  origins: Map<string, SheetPlace>,
  notes: Notes,
): readonly Endpoint[] {
  const running = hosts.flatMap((host) => host.network.vms.filter(isRunning).map((vm) => ({ host, vm })));
  const names = namesOf(running, ({ vm }) => ({ name: vm.name, location: vm.host.location }));
  const omitted = new Map<keyof typeof noSegment, string[]>();
  const endpoints = running.map((placed): Endpoint => {
    const [{ host, vm }, name = ""] = [placed, names.get(placed)];
    origins.set(name, vm.row.place);
    const isConnected = ({ row }: VmAdapter): boolean =>
      notes.attempt("connection state of", vm.name, () => row?.flag("connected")) !== false;
    const nics = vm.adapters.filter(isConnected).flatMap((adapter) => {
      const segment = segments.of(portGroups.find(vm.host, adapter.network, adapter.switch), host);
      if (typeof segment !== "string") return [nicOf(adapter, segment.name)];
      remembered(omitted, segment, () => []).push(adapter.network);
      return [];
    });
    const memoryMiB = notes.attempt("memory of", vm.name, () => vm.row.memoryMiB("memory")) ?? 0;
    return { name, kind: "vm", device: host.name, nics, ...(memoryMiB > 0 && { memoryMiB }) };
  });
  const off = vms.filter((vm) => !isRunning(vm)).length;
  notes.addCount(off, "VM", `left out, because ${off === 1 ? "it is" : "they are"} off`);
  notes.addCount(vms.length - off - running.length, "running VM", "without a host left out");
  notes.addCount(
    running.filter(({ vm }) => vm.adapters.length === 0).length,
    "running VM",
    "without a network in vNetwork or vInfo",
  );
  for (const [why, networks] of omitted)
    notes.add(
      `${countText(networks.length, "adapter")} in these port groups left out, because ${noSegment[why]}: ${someNames([...new Set(networks)])}`,
    );
  return endpoints;
}

const isRunning = ({ power }: EsxVm): boolean => power === "running";

function nicOf({ network, row }: VmAdapter, segment: string): Nic {
  const mac = macText(row?.text("mac") ?? "");
  // Guests give themselves link-local addresses, which say nothing about the network.
  const addresses = `${row?.text("ipv4") ?? ""} ${row?.text("ipv6") ?? ""}`
    .split(/[\s,;]+/)
    .filter((address) => isIP(address) !== 0 && !/^(?:fe80:|169\.254\.|0\.0\.0\.0)|%/i.test(address));
  return {
    segment,
    ...(mac !== undefined && { mac }),
    addresses: [...new Set(addresses)],
    network: deviceName(network),
  };
}

/** No column says which adapter does vMotion, so the name of its port group decides. */
function migrationsOf(
  hosts: readonly Host[],
  segments: HostSegments,
  wanted: string | undefined,
  notes: Notes,
): ReadonlyMap<Host, Pick<Device, "migration">> {
  const isWanted = (name: string): boolean =>
    wanted === undefined ? /v.?motion|migration/i.test(name) : name.toLowerCase() === wanted.toLowerCase();
  const migrations = new Map<Host, Pick<Device, "migration">>();
  const [chosen, without] = [new Set<string>(), new Map<string, string[]>()];
  for (const host of hosts) {
    const { kernelAdapters, portGroups } = host.network;
    const row = kernelAdapters.find((one) => isWanted(one.text("network")) && isIP(one.text("address")) !== 0);
    const segment =
      row &&
      segments.of(
        portGroups.find(({ name }) => name === row.text("network")),
        host,
      );
    if (row !== undefined) chosen.add(row.text("network"));
    if (row === undefined || segment === undefined || typeof segment === "string") {
      const why = typeof segment === "string" ? `of their vMotion port groups: ${noSegment[segment]}` : noAdapter;
      remembered(without, why, () => []).push(host.name);
      continue;
    }
    segments.needsMtu(segment, notes.attempt("vMotion MTU of", host.name, () => row.count("mtu", mtuRange)) ?? 0);
    migrations.set(host, { migration: { segment: segment.name, address: row.text("address") } });
  }
  if (wanted !== undefined && chosen.size === 0) {
    const known = new Set(hosts.flatMap(({ network }) => network.kernelAdapters.map((row) => row.text("network"))));
    known.delete("");
    throw new TrunklineError("usage.invalid", `no VMkernel adapter is in the port group ${wanted}`, {
      hint: known.size === 0 ? "Export the sheet vSC_VMK too." : `Use one of: ${someNames([...known], 20)}.`,
    });
  }
  if (wanted === undefined && chosen.size > 0)
    notes.add(
      `Trunkline assumes that vMotion uses the port group ${someNames([...chosen])}, because of its name; --vmotion chooses another port group`,
    );
  for (const [why, names] of without)
    notes.add(
      `the vMotion network of ${countText(names.length, "host")} (${someNames(names)}) is unknown, because ${why}`,
    );
  return migrations;
}

const noAdapter = "vSC_VMK has no adapter in a port group with such a name; --vmotion names the port group";
