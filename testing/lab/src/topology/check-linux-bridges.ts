/**
 * Validates hosts and switches with Linux bridges. Each bridge carries one untagged VLAN, so the kernel needs no 802.1Q
 * support. Ports are access ports, and a device has one port per VLAN.
 */
import type { Problem, Part } from "./problem.ts";
import type { TopologyParts, WrittenNames } from "./parts.ts";
import { isInSeveral, VLAN_ROLES } from "./schema.ts";
import type { ClientSpec, HostSpec, SwitchSpec, VmSpec } from "./schema.ts";

export function checkLinuxBridges(parts: TopologyParts, names: WrittenNames): readonly Problem[] {
  return [
    ...parts.hosts.flatMap((host) => checkHost(host, parts, names)),
    ...parts.switches.flatMap(checkSwitch),
    ...checkEnds(parts),
    ...parts.clients.flatMap((client) => checkClient(client, parts)),
    ...parts.vms.flatMap((vm) => checkVm(vm, parts)),
  ];
}

function checkHost(host: Part<HostSpec>, parts: TopologyParts, names: WrittenNames): readonly Problem[] {
  const { path, value } = host;
  const bridges = Object.entries(value.bridges);
  const isOpenVswitch = value.network === "open-vswitch";
  if (isOpenVswitch) {
    if (bridges.length === 0) return [];
    const hint = "Set network: linux-bridges, or remove the bridges.";
    const message = `${value.name} has Open vSwitch and no Linux bridges`;
    return [{ path: [...path, "bridges"], message, hint }];
  }
  const ports = segmentsOf(value.name, parts);
  const lost = bridges.flatMap(([bridge, segment]): readonly Problem[] => {
    const at = [...path, "bridges", bridge];
    if (!names.vlans.includes(segment)) {
      return [{ path: at, message: `there is no VLAN "${segment}"`, hint: `Choose one of ${names.vlans.join(", ")}.` }];
    }
    if (ports.includes(segment)) return [];
    const hint = `Add a link that ends at ${value.name} with access: ${segment}.`;
    return [{ path: at, message: `${bridge} has no port in "${segment}"`, hint }];
  });
  const unreached = VLAN_ROLES.filter((role) => value.addresses[role] !== undefined && !ports.includes(role)).map(
    (role) => ({
      path: [...path, "addresses", role],
      message: `${value.name} has no port in "${role}"`,
      hint: `Add a link that ends at it with access: ${role}.`,
    }),
  );
  return [...lost, ...unreached];
}

function checkSwitch({ path, value }: Part<SwitchSpec>): readonly Problem[] {
  const isPlain = value.interfaces.length === 0 && value.routes.length === 0 && value.mlag === undefined;
  if (value.network !== "linux-bridges" || isPlain) return [];
  const message = `${value.name} has Linux bridges, which support neither routing nor MLAG`;
  return [
    { path: [...path, "network"], message, hint: "Set network: open-vswitch, or remove interfaces, routes and mlag." },
  ];
}

function checkEnds(parts: TopologyParts): readonly Problem[] {
  const linux = [...parts.hosts, ...parts.switches]
    .filter(({ value }) => value.network !== "open-vswitch")
    .map(({ value }) => value.name);
  return parts.links.flatMap(({ path, value }) =>
    (["a", "b"] as const).flatMap((side) => {
      const { device, trunk } = value[side];
      if (trunk === undefined || !linux.includes(device)) return [];
      const hint = "Add a link for each VLAN, with access: VLAN.";
      return [
        { path: [...path, side, "trunk"], message: `${device} has Linux bridges, which do not support trunks`, hint },
      ];
    }),
  );
}

function checkClient({ path, value }: Part<ClientSpec>, parts: TopologyParts): readonly Problem[] {
  if (!isInSeveral(value)) return [];
  const ports = segmentsOf(value.name, parts);
  return [value.segment, ...value.interfaces.map(({ segment }) => segment)].flatMap((segment) => {
    const count = ports.filter((port) => port === segment).length;
    if (count === 1) return [];
    const hint = `Exactly one link must end there with access: ${segment}.`;
    return [{ path, message: `${value.name} has ${count} ports in "${segment}"`, hint }];
  });
}

function checkVm({ path, value }: Part<VmSpec>, parts: TopologyParts): readonly Problem[] {
  const host = parts.hosts.find((candidate) => candidate.value.name === value.host)?.value;
  if (host === undefined) return [];
  const isShared = value.disk === "shared";
  if (isShared !== (host.network === "linux-bridges")) {
    const message = `${host.name} does not support VMs with disk: ${value.disk}`;
    const hint = "Hosts with Linux bridges need disk: shared, other hosts san or local.";
    return [{ path: [...path, "disk"], message, hint }];
  }
  if (!isShared || Object.values(host.bridges).includes(value.segment)) return [];
  const message = `${host.name} has no bridge in "${value.segment}"`;
  return [{ path: [...path, "segment"], message, hint: "Add it to the host's bridges." }];
}

const segmentsOf = (device: string, parts: TopologyParts): readonly string[] =>
  parts.links
    .flatMap(({ value }) => [value.a, value.b])
    .filter((end) => end.device === device)
    .flatMap(({ access }) => access ?? []);
