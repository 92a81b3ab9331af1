/** Finds routers that disagree about a gateway, and gateways that are turned off. */
import { bareAddress, isInSubnet, networkOf } from "@trunkline/fabric";
import type { FabricIndex, Gateway } from "@trunkline/fabric";
import type { InterfaceConfig, SwitchConfig } from "@trunkline/importers";
import { grouped, listText } from "@trunkline/model";
import type { ReportSources } from "../data/sources.ts";
import { linesOf, warning } from "./setting-finding.ts";
import type { SettingFinding } from "./setting-finding.ts";

const base = { ...warning, rule: "gateway-settings" } as const;

export function gatewayFindings(index: FabricIndex, sources: ReportSources): readonly SettingFinding[] {
  const configs = [...(sources.switches?.configs.values() ?? [])];
  return [
    ...index.fabric.segments.flatMap(({ name }) => unequalGroups(index, sources, name)),
    ...unequalSvis(index, configs),
    ...splitSubnets(index, configs),
    ...unequalAnycastMacs(configs),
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

/** Compares the SVIs that serve one broadcast domain for certain: in one VNI, or in one VLAN of a pair. */
function unequalSvis(index: FabricIndex, configs: readonly SwitchConfig[]): readonly SettingFinding[] {
  const svis = configs.flatMap((config) =>
    [...config.interfaces.values()].flatMap((svi) => {
      if (svi.role !== "svi" || svi.isShutDown === true) return [];
      const anycast = svi.gateways.flatMap(({ kind, address }) => (kind === "anycast" ? (address ?? []) : []));
      const [vni, pair] = [config.vlans.get(svi.vlan ?? 0)?.vni, index.device(config.name)?.mlag];
      // Hellos have their own rules.
      if (svi.gateways.length > anycast.length) return [];
      const isAnycast = anycast.length > 0;
      const scope = isAnycast && vni !== undefined ? vni : pair && `${pair} ${svi.vlan} ${isAnycast}`;
      const values = isAnycast
        ? anycast.map(bareAddress)
        : svi.addresses.flatMap((address) => networkOf(address) ?? []);
      return scope === undefined || values.length === 0 ? [] : [{ config, svi, scope, isAnycast, values }];
    }),
  );
  return [...grouped(svis, ({ scope }) => scope).values()].flatMap(([first, ...others]): readonly SettingFinding[] => {
    const other = others.find(({ values }) => !values.some((value) => first?.values.includes(value)));
    if (first === undefined || other === undefined) return [];
    const texts = [first, other].map(
      ({ config, svi, values }) => `${listText(values)} at ${svi.name} of ${config.name}`,
    );
    return [
      {
        ...base,
        // The switches of a pair may use one VLAN number for two separate uplinks.
        certainty: first.isAnycast ? "yes" : "unknown",
        subjects: [first.config.name, other.config.name],
        message: first.isAnycast
          ? `the anycast gateway is ${texts.join(", but ")}: only one of these switches has the gateway of a VM`
          : `the switches of a pair have different subnets in one VLAN: ${texts.join(", but ")}`,
        advice: "correct one of the addresses",
        places: [first, other].flatMap(({ config, svi }) => linesOf(config, svi.line)),
      },
    ];
  });
}

/** Uncertain, because EVPN can let each switch accept the gateway addresses that the others advertise. */
function unequalAnycastMacs(configs: readonly SwitchConfig[]): readonly SettingFinding[] {
  const members = configs.flatMap((config) =>
    [...config.interfaces.values()].flatMap(({ vlan = 0, gateways, isShutDown, line }) => {
      const gateway = isShutDown === true ? undefined : gateways.find(({ kind }) => kind === "anycast");
      const [mac, vni] = [gateway && (gateway.mac ?? config.anycastMac), config.vlans.get(vlan)?.vni];
      return mac === undefined || vni === undefined ? [] : [{ config, mac, vni, line }];
    }),
  );
  return [...grouped(members, ({ vni }) => vni).values()].flatMap(([first, ...others]): readonly SettingFinding[] => {
    const other = others.find(({ mac }) => mac !== first?.mac);
    if (first === undefined || other === undefined) return [];
    return [
      {
        ...base,
        certainty: "unknown",
        subjects: [first.config.name, other.config.name],
        message: `the anycast gateway has the MAC address ${first.mac} on ${first.config.name}, but ${other.mac} on ${other.config.name}: a migrated VM keeps sending to the old one`,
        advice: "use one MAC address on all switches",
        places: [first, other].flatMap(({ config, line }) => linesOf(config, line)),
      },
    ];
  });
}

/** Finds a subnet that two switches with a trunk between them have in different VLANs. */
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
  return [...grouped(svis, ({ svi, subnet }) => `${svi.vrf} ${subnet}`).values()].flatMap((own) => {
    const [usual = [], ...others] = [...grouped(own, ({ svi }) => svi.vlan).values()].sort(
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
  });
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
      cause: `stray ${stray.map(({ address }) => address).join()}`,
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
