/**
 * Compiles a topology to a plan with all namespaces, ports, addresses, iSCSI targets and VMs. Pure: the same input
 * gives the same plan. `up` and `down` both use the plan.
 */
import { createHash } from "node:crypto";
import { join } from "node:path";
import { LabError } from "../lab-error.ts";
import { SOCKET_PATH_BYTES } from "../limits.ts";
import { compileSpeakers } from "./compile-evpn.ts";
import { compileLinuxBridges, migrationPortOf } from "./compile-linux-bridges.ts";
import { attachmentOf, compileBridges, compileCables } from "./compile-network.ts";
import { compileGateways, compileHostRoutes, compileRouters, nicGateway } from "./compile-routing.ts";
import { withPrefixLength } from "./ipv4.ts";
import { inIpv6 } from "./ipv6.ts";
import type {
  BridgePlan,
  ClientPlan,
  GatewayPlan,
  HostPlan,
  LabPlan,
  SanPlan,
  SanTargetPlan,
  VmPlan,
  LispPlan,
} from "./lab-plan.ts";
import { controllerName, internalPortName, lookupOf, known } from "./lookup.ts";
import type { Lookup } from "./lookup.ts";
import type { SanSpec, Topology } from "./schema.ts";

const MIB = 1024 * 1024;

export function compileTopology(topology: Topology, lab: string, folder: string): LabPlan {
  const lookup = lookupOf(topology, lab, folder);
  const bridges = compileBridges(lookup);
  const hosts = compileHosts(lookup, bridges);
  for (const socket of [
    ...hosts.map((host) => host.libvirtSocket),
    ...bridges.map((bridge) => bridge.databaseSocket),
  ]) {
    checkSocketPath(socket);
  }
  const san = topology.san === undefined ? undefined : compileSan(lookup, topology.san);
  const routers = compileRouters(lookup);
  const gateways = compileGateways(lookup, routers);
  return {
    lab,
    topology: topology.name,
    folder,
    sites: topology.sites,
    segments: Object.keys(topology.vlans).map(lookup.segment),
    nodes: lookup.nodes,
    mlagDomains: Object.fromEntries(
      topology.switches.flatMap(({ name, mlag }) => (mlag === undefined ? [] : [[name, mlag]])),
    ),
    bridges,
    linuxBridges: compileLinuxBridges(lookup),
    cables: compileCables(lookup),
    speakers: compileSpeakers(lookup),
    lisp: compileLisp(lookup, gateways),
    hosts,
    san,
    clients: compileClients(lookup, gateways),
    routers,
    gateways,
    hostRoutes: compileHostRoutes(lookup, routers),
    vms: compileVms(lookup, gateways, san?.targets ?? [], folder),
    migrationVlanId: lookup.segment("migration").vlanId,
  };
}

function compileSan({ topology, ...lookup }: Lookup, { name, address }: SanSpec): SanPlan {
  const node = lookup.node(name);
  return {
    node,
    address,
    targets: topology.vms.map((vm, index): SanTargetPlan => ({
      id: index + 1,
      iqn: `iqn.2026-01.trunkline.lab:${lookup.lab}.${vm.name}`,
      file: join(node.folder, "disks", `${vm.name}.img`),
      sizeBytes: vm.diskMiB * MIB,
    })),
    attachedTo: attachmentOf({ topology, ...lookup }, name),
  };
}

function compileHosts(lookup: Lookup, bridges: readonly BridgePlan[]): readonly HostPlan[] {
  return lookup.topology.hosts.map((spec): HostPlan => {
    const node = lookup.node(spec.name);
    const hasLinuxBridges = spec.network === "linux-bridges";
    const hasSystem = hasLinuxBridges || spec.ssh || (spec.release ?? spec.upgrade ?? spec.like) !== undefined;
    const releases = {
      ...(spec.release === undefined ? {} : { release: spec.release }),
      ...(spec.upgrade === undefined ? {} : { upgrade: spec.upgrade }),
      ...(spec.like === undefined ? {} : { like: spec.like }),
    };
    return {
      node,
      bridge: bridges.find((candidate) => candidate.node.name === spec.name),
      ...(hasSystem ? { system: { node, ...releases, ssh: spec.ssh ? "server" : "none" } } : {}),
      uuid: stableUuid(`${lookup.lab}/host/${spec.name}`),
      memoryMiB: spec.memoryMiB,
      cpuThreads: spec.cpuThreads,
      managementAddress: spec.addresses.management,
      migrationAddress: spec.addresses.migration,
      migrationPort: hasLinuxBridges
        ? migrationPortOf(lookup, spec)
        : internalPortName(lookup.segment("migration").vlanId),
      libvirtSocket: join(node.folder, "run/libvirt/libvirt-sock"),
      moveBudget: spec.moveBudget,
      ...(spec.bmc ? { controller: lookup.node(controllerName(spec.name)) } : {}),
    };
  });
}

function compileClients(lookup: Lookup, gateways: readonly GatewayPlan[]): readonly ClientPlan[] {
  return lookup.topology.clients.map((client): ClientPlan => {
    const gateway = nicGateway(gateways, client);
    const node = lookup.node(client.name);
    return {
      node,
      address: client.address,
      ...inIpv6(lookup.segment(client.segment), client.address),
      segment: lookup.segment(client.segment),
      gateway,
      attachedTo: attachmentOf(lookup, client.name, client.segment),
      ...(client.ssh ? { system: { node, ssh: "client" } } : {}),
    };
  });
}

function compileVms(
  lookup: Lookup,
  gateways: readonly GatewayPlan[],
  targets: readonly SanTargetPlan[],
  folder: string,
): readonly VmPlan[] {
  return lookup.topology.vms.map((vm, index): VmPlan => {
    const segment = lookup.segment(vm.segment);
    const gateway = vm.ipv6Only ? undefined : nicGateway(gateways, vm);
    const { address6 } = inIpv6(segment, vm.address);
    return {
      name: vm.name,
      uuid: stableUuid(`${lookup.lab}/vm/${vm.name}`),
      host: vm.host,
      memoryMiB: vm.memoryMiB,
      vcpus: vm.vcpus,
      segment,
      ...(vm.ipv6Only && address6 !== undefined
        ? { address: address6, prefixedAddress: withPrefixLength(address6, segment.subnet6 ?? "") }
        : { address: vm.address, prefixedAddress: withPrefixLength(vm.address, segment.subnet) }),
      ...(vm.ipv6Only || address6 === undefined ? {} : { address6 }),
      gateway,
      mac: vm.mac,
      disk: vm.disk,
      diskMiB: vm.diskMiB,
      target: targets[index],
      autostart: vm.autostart,
      agent: vm.agent,
      ...(vm.shell && { shell: true }),
      definition: join(folder, "vms", `${vm.name}.xml`),
      console: join(folder, "vms", `${vm.name}.console`),
      patrol: vm.patrol,
      recordsPerSecond: vm.recordsPerSecond,
    };
  });
}

/** Derives a UUID from names, so that machines keep it when a lab is rebuilt. */
function stableUuid(name: string): string {
  const hex = createHash("sha256").update(`trunkline-lab/${name}`).digest("hex");
  // Version and variant bits of a vendor-specific UUID (RFC 9562, 5.8).
  return [hex.slice(0, 8), hex.slice(8, 12), `8${hex.slice(13, 16)}`, `a${hex.slice(17, 20)}`, hex.slice(20, 32)].join(
    "-",
  );
}

function checkSocketPath(path: string): void {
  if (Buffer.byteLength(path) <= SOCKET_PATH_BYTES) return;
  throw new LabError(
    "lab.path-too-long",
    `The socket path ${path} is longer than the kernel's ${SOCKET_PATH_BYTES} bytes`,
    {
      hint: "Set TRUNKLINE_LAB_ROOT to a shorter folder, or give the lab a shorter name.",
    },
  );
}

/** Compiles the LISP map-server, and the tunnel routers for segments with host routes of mode lisp-across. */
function compileLisp(lookup: Lookup, gateways: readonly GatewayPlan[]): readonly LispPlan[] {
  const { switches, routers, hostRoutes } = lookup.topology;
  const speakers = [...switches, ...routers].flatMap(({ name, lisp }) => (lisp === undefined ? [] : [{ name, lisp }]));
  const followed = hostRoutes.filter(({ mode }) => mode === "lisp-across").map(({ segment }) => segment);
  return speakers.map(({ name, lisp: { locator, mapServer } }): LispPlan => {
    const node = lookup.node(name);
    if (mapServer) return { node, locator, role: "map-server" };
    const server = known(
      speakers.find(({ lisp }) => lisp.mapServer),
      "a map-server",
    );
    const segments = followed.map((segment) => {
      const gateway = gateways.find((candidate) => candidate.segment.name === segment);
      const member = gateway?.members.find((candidate) => candidate.node === node);
      return {
        segment: lookup.segment(segment),
        ...(gateway === undefined || member === undefined
          ? {}
          : { gateway: { device: member.device, address: gateway.address } }),
      };
    });
    return { node, locator, role: "tunnel-router", mapServer: server.lisp.locator, segments };
  });
}
