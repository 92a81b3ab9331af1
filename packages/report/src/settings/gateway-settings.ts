/** Finds routers that disagree about a gateway, and gateways that are turned off. */
import { isInSubnet, networkOf } from "@trunkline/fabric";
import type { FabricIndex, Gateway } from "@trunkline/fabric";
import type { InterfaceConfig, SwitchConfig } from "@trunkline/importers";
import { listText } from "@trunkline/model";
import type { ReportSources } from "../data/sources.ts";
import { linesOf, warning } from "./setting-finding.ts";
import type { SettingFinding } from "./setting-finding.ts";

const base = { ...warning, rule: "gateway-settings" } as const;

export function gatewayFindings(index: FabricIndex, sources: ReportSources): readonly SettingFinding[] {
  const configs = [...(sources.switches?.configs.values() ?? [])];
  return [
    ...index.fabric.segments.flatMap(({ name }) => unequalGroups(index, sources, name)),
    ...configs.flatMap((config) =>
      [...config.interfaces.values()].flatMap((port) =>
        port.isShutDown === true
          ? shutGateway(index, config, port)
          : [...strayAddresses(config, port), ...overlaps(index, config, port)],
      ),
    ),
  ];
}

function unequalGroups(index: FabricIndex, { places }: ReportSources, segment: string): readonly SettingFinding[] {
  const groups = index.gatewaysIn(segment).filter(({ group }) => group !== undefined);
  const routersOf = ({ members }: Gateway): readonly string[] => members.map(({ device }) => device);
  const text = (one: Gateway): string =>
    `${one.kind.toUpperCase()} group ${one.group} with ${one.address} on ${listText(routersOf(one))}`;
  const areRivals = (one: Gateway, other: Gateway): boolean => {
    const [[router = ""], [otherRouter = ""]] = [routersOf(one), routersOf(other)];
    // Sites may keep their own groups on purpose.
    if (index.siteOf(router) !== index.siteOf(otherRouter) || routersOf(one).includes(otherRouter)) return false;
    const shareSubnet = index
      .segment(segment)
      ?.subnets.some((subnet) => [one, other].every(({ members }) => isInSubnet(members[0]?.address ?? "", subnet)));
    return (
      one.address === other.address || (shareSubnet === true && one.kind === other.kind && one.group === other.group)
    );
  };
  return groups.flatMap((one, at) =>
    groups
      .slice(at + 1)
      .filter((other) => areRivals(one, other))
      .map((other): SettingFinding => ({
        ...base,
        subjects: [...routersOf(one), ...routersOf(other), segment],
        message: `${segment} has ${text(one)}, but ${text(other)}: the routers do not back each other up`,
        advice: "use the same group and address on all routers of the gateway",
        places: [one, other].flatMap((gateway) =>
          routersOf(gateway).flatMap((router) => places.get(router)?.gateways.get(gateway.name) ?? []),
        ),
        explains: ({ rule, message }) =>
          (rule === "duplicate" || rule === "addressing") && [one, other].some(({ name }) => message.includes(name)),
      })),
  );
}

function strayAddresses(
  config: SwitchConfig,
  { name, addresses, gateways }: InterfaceConfig,
): readonly SettingFinding[] {
  const stray = gateways
    .filter(({ kind, isShutDown }) => kind !== "anycast" && isShutDown !== true)
    .flatMap(({ address, line, secondaries = [] }) => [
      ...(address === undefined ? [] : [{ address, line }]),
      ...secondaries,
    ])
    .filter(({ address }) => !address.includes("/") && !addresses.some((subnet) => isInSubnet(address, subnet)));
  if (stray.length === 0) return [];
  return [
    {
      ...base,
      subjects: [config.name],
      message: `${name} on ${config.name} has no subnet for its gateway address ${listText(stray.map(({ address }) => address))}`,
      advice: "compare the addresses and subnets with those of the other router",
      places: linesOf(config, ...stray.map(({ line }) => line)),
      explains: ({ rule, message }) =>
        rule === "addressing" && stray.some(({ address }) => message.startsWith(`${address} of gateway`)),
    },
  ];
}

/** A fabric keeps only one of two overlapping subnets, so the correct addresses in the other one look wrong. */
function overlaps(
  index: FabricIndex,
  config: SwitchConfig,
  { name, vlan = 0, addresses, line }: InterfaceConfig,
): readonly SettingFinding[] {
  const [own] = index.segmentsOfVlan(vlan, config.name);
  if (own === undefined) return [];
  return addresses
    .filter((address) => !own.subnets.some((subnet) => isInSubnet(address, subnet)))
    .flatMap((address): readonly SettingFinding[] => {
      const other = index.fabric.segments.find(
        (one) => one !== own && one.vrf === own.vrf && one.subnets.some((subnet) => isInSubnet(subnet, address)),
      );
      if (other === undefined) return [];
      return [
        {
          ...warning,
          rule: "addressing",
          subjects: [config.name, own.name],
          message: `the subnet ${networkOf(address)} of ${name} overlaps one of ${other.name} (VLAN ${other.vlan})`,
          advice: "correct one of the subnets",
          places: linesOf(config, line),
          needsEffect: true,
          explains: ({ rule, subjects }) => rule === "addressing" && subjects[0] === own.name,
        },
      ];
    });
}

function shutGateway(
  index: FabricIndex,
  config: SwitchConfig,
  { name, role, vlan = 0, addresses, line }: InterfaceConfig,
): readonly SettingFinding[] {
  const [segment] = role === "svi" && config.isRouting ? index.segmentsOfVlan(vlan, config.name) : [];
  if (segment === undefined || segment.subnets.length > 0) return [];
  const isInside = (address: string): boolean => addresses.some((subnet) => isInSubnet(address, subnet));
  const vms = index.endpointsIn(segment.name).filter(({ nics }) => nics.some((nic) => nic.addresses.some(isInside)));
  if (vms.length === 0) return [];
  return [
    {
      ...base,
      subjects: [config.name, segment.name],
      message: `${name} on ${config.name} is shut down, and no other known router serves the subnet of ${listText(vms.map((vm) => vm.name))}`,
      advice: "enable the interface, unless a device outside the input has taken over its address",
      places: linesOf(config, line),
    },
  ];
}
