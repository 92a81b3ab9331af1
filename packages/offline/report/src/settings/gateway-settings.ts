/** Finds gateways that are in the wrong subnet or VLAN, or turned off. */
import { bareAddress, isInSubnet, networkOf } from "@trunkline/fabric";
import type { FabricIndex } from "@trunkline/fabric";
import type { InterfaceConfig, SwitchConfig } from "@trunkline/importers";
import { listText } from "@trunkline/model";
import type { ReportSources } from "../data/sources.ts";
import { linesOf, namesGateway, warning } from "./setting-finding.ts";
import type { SettingFinding } from "./setting-finding.ts";

const base = { ...warning, rule: "gateway-settings" } as const;

export function gatewayFindings(index: FabricIndex, sources: ReportSources): readonly SettingFinding[] {
  const configs = [...(sources.switches?.configs.values() ?? [])];
  return [
    ...splitSubnets(index, configs),
    ...takenAddresses(configs),
    ...configs.flatMap((config) =>
      [...config.interfaces.values()].flatMap((port) =>
        port.isShutDown === true
          ? shutGateway(index, config, port)
          : [...strayAddresses(index, config, port), ...overlaps(index, config, port)],
      ),
    ),
  ];
}

/** Finds a subnet that one switch, or two switches with a trunk between them, have in different VLANs. */
function splitSubnets(index: FabricIndex, configs: readonly SwitchConfig[]): readonly SettingFinding[] {
  const svis = configs.flatMap((config) =>
    [...config.interfaces.values()].flatMap((svi) => {
      const subnet = svi.role === "svi" && svi.isShutDown !== true ? networkOf(svi.addresses[0] ?? "") : undefined;
      // VXLAN may join VLANs with different numbers.
      return subnet === undefined || config.vtep !== undefined ? [] : [{ config, svi, subnet }];
    }),
  );
  const haveTrunk = (one: SwitchConfig, other: SwitchConfig): boolean =>
    index.linksOf(one.name).some(({ far, nearPort }) => far.device === other.name && nearPort?.vlans.kind === "trunk");
  return [...Map.groupBy(svis, ({ svi, subnet }) => `${svi.vrf} ${subnet}`).values()].flatMap(
    (own): readonly SettingFinding[] => {
      const twice = [...Map.groupBy(own, ({ config }) => config).values()].filter(({ length }) => length > 1).flat();
      if (twice.length > 0)
        return [
          {
            ...base,
            subjects: [...new Set(twice.map(({ config }) => config.name))],
            message: `${own[0]?.subnet} is the subnet of VLAN ${listText([...new Set(twice.map(({ svi }) => `${svi.vlan}`))])} on ${listText([...new Set(twice.map(({ config }) => config.name))])}`,
            advice: "correct one of the subnets, or put the VLANs in different VRFs",
            places: twice.flatMap(({ config, svi }) => linesOf(config, svi.line)),
          },
        ];
      const [usual = [], ...others] = [...Map.groupBy(own, ({ svi }) => svi.vlan).values()].sort(
        (a, b) => b.length - a.length,
      );
      return others.flat().flatMap((odd): readonly SettingFinding[] => {
        const neighbour = usual.find(({ config }) => haveTrunk(odd.config, config));
        if (neighbour === undefined) return [];
        return [
          {
            ...base,
            subjects: [odd.config.name],
            message: `${odd.config.name} has ${odd.subnet} in VLAN ${odd.svi.vlan}, but its neighbour ${neighbour.config.name} has it in VLAN ${neighbour.svi.vlan}`,
            advice: "correct the VLAN or the address, unless a bridging firewall joins the two VLANs",
            places: [odd, neighbour].flatMap(({ config, svi }) => linesOf(config, svi.line)),
          },
        ];
      });
    },
  );
}

/** Unlike VRRP, HSRP and GLBP need a virtual address that none of their routers has itself. */
function takenAddresses(configs: readonly SwitchConfig[]): readonly SettingFinding[] {
  const routers = configs.flatMap((config) =>
    [...config.interfaces.values()]
      .filter(({ isShutDown }) => isShutDown !== true)
      .flatMap((port) =>
        port.gateways
          .filter(({ kind, address }) => (kind === "hsrp" || kind === "glbp") && address !== undefined)
          .map((gateway) => ({ config, port, gateway, address: bareAddress(gateway.address ?? "") })),
      ),
  );
  return routers
    .filter(({ port, address }) => port.addresses.some((own) => bareAddress(own) === address))
    .map(({ config, port, gateway, address }) => ({
      ...base,
      subjects: [config.name],
      message: `${port.name} on ${config.name} has ${address} both as its own address and as that of its ${gateway.kind.toUpperCase()} group: the group does not start there`,
      advice: "give the interface an address of its own",
      places: linesOf(config, gateway.line),
    }));
}

function strayAddresses(
  index: FabricIndex,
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
      cause: `stray ${stray.map(({ address }) => address).join()}`,
      advice: "compare the addresses and subnets with those of the other router",
      places: linesOf(config, ...stray.map(({ line }) => line)),
      explains: (finding) =>
        finding.rule === "addressing" &&
        index.fabric.gateways.some(
          (gateway) => namesGateway(finding, gateway.name) && stray.some(({ address }) => address === gateway.address),
        ),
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
