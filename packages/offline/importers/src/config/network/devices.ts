/** Creates the device of a switch, with the file and line of each of its settings. */
import { allVlans, bitsOf, hasVlan, isInSubnet, networkOf, withUnread } from "@trunkline/fabric";
import type { Device, NoteList, Port, PortVlans, VlanBits } from "@trunkline/fabric";
import { countText, defined } from "@trunkline/model";
import type { FilePlace, OpenTrunk, PortPlaces } from "../config-import.ts";
import { isIpv4 } from "../switch-config.ts";
import type { ConfiguredVlans, InterfaceConfig } from "../switch-config.ts";
import type { Cabling } from "./cabling.ts";
import type { Attachment } from "./segments.ts";
import { isShutDown } from "./switches.ts";
import type { Switch, SwitchPort } from "./switches.ts";
import type { Overlay } from "./vxlan.ts";

export interface DeviceContext {
  readonly cabling: Cabling;
  readonly lags: ReadonlyMap<SwitchPort, string>;
  readonly listOf: (bits: VlanBits) => readonly number[];
  readonly notes: NoteList;
  readonly overlay: Overlay;
}

export interface SwitchFacts {
  readonly site: string | undefined;
  readonly mlag: string | undefined;
  readonly attachments: readonly Attachment[];
  /** Names of the interfaces whose addresses belong to no segment. */
  readonly unplaced: readonly string[];
}

export interface BuiltDevice {
  readonly device: Device;
  readonly ports: ReadonlyMap<string, PortPlaces>;
  readonly openTrunks: readonly OpenTrunk[];
}

export function deviceOf(owner: Switch, facts: SwitchFacts, context: DeviceContext): BuiltDevice {
  const { config } = owner;
  const { cabling, listOf, notes } = context;
  const at = (line: number): FilePlace => ({ file: config.file, line });
  const routed = Map.groupBy(facts.attachments, ({ config: { role, name, parent } }) =>
    role === "subinterface" ? parent : name,
  );
  const hasLink = owner.ports.some((port) => cabling.farEnd(port) !== undefined);
  const places = new Map<string, PortPlaces>();
  const openTrunks: OpenTrunk[] = [];
  const ports = owner.ports.map((port): Port => {
    const { name, own, logical } = port;
    const { vlans, line } = configuredVlans(port, context);
    const mtuSource = logical.mtuLine === undefined ? own : logical;
    places.set(
      name,
      defined({
        port: at(own.line),
        vlans: at(line),
        repeatedVlans:
          repeatsVlans(port) && vlans.kind === "trunk"
            ? [logical, own].map((one) => at(one.vlansLine ?? one.line))
            : undefined,
        mtu: mtuSource.mtuLine === undefined ? undefined : at(mtuSource.mtuLine),
      }),
    );
    const isOpen = cabling.farEnd(port) === undefined && !isShutDown(port);
    const isTrunk = vlans.kind === "trunk" || vlans.kind === "unknown";
    if (isOpen && isTrunk)
      openTrunks.push(
        defined({
          device: owner.name,
          port: name,
          description: own.description ?? logical.description,
          place: at(own.line),
        }),
      );
    if (vlans.kind === "unknown")
      notes.add(`${config.file}:${line}`, `the VLANs of ${owner.name}/${logical.name} are unknown: ${vlans.why}`);
    // If a switch has no known link, one of its access ports may be its uplink.
    const mayLeadOn =
      isTrunk ||
      (vlans.kind === "routed"
        ? logical.addresses.length > 0 || routed.has(logical.name)
        : !hasLink && logical.isEdge !== true && logical.vlansLine !== undefined);
    const lag = context.lags.get(port);
    const lagInterface = logical.commandName ?? own.parent;
    return defined({
      name,
      vlans: vlans.kind === "routed" ? routedVlans(routed.get(logical.name) ?? []) : portVlans(vlans, listOf),
      mtu: mtuSource.mtuLine === undefined && config.platform === "eos" ? logical.mtu : (mtuSource.mtu ?? logical.mtu),
      isEnabled: isShutDown(port) ? false : undefined,
      lag,
      lagInterface: lagInterface === lag ? undefined : lagInterface,
      isRouted: vlans.kind === "routed" ? true : undefined,
      hasUnknownCable: isOpen && mayLeadOn ? true : undefined,
    } as const);
  });
  for (const { name, role, vlans, line, vlansLine, isShutDown: isOff } of config.interfaces.values()) {
    if (role !== "otv" || vlans.kind === "routed") continue;
    places.set(name, { port: at(line), vlans: at(vlansLine ?? line) });
    ports.push(
      defined({
        name,
        vlans: portVlans(vlans, listOf),
        isEnabled: isOff === true ? false : undefined,
        hasUnknownCable: true,
      } as const),
    );
  }
  const { vtep, uncertainVlans } = context.overlay.vtepOf(owner);
  if (uncertainVlans.length > 0)
    ports.push({ name: "vxlan", vlans: { kind: "trunk", trunks: uncertainVlans }, hasUnknownCable: true });
  const isSwitch =
    config.platform !== "ios" && config.platform !== "junos"
      ? true
      : ports.some(({ isRouted }) => isRouted !== true) || config.vlans.size > 1;
  const device: Device = defined({
    name: owner.name,
    kind: isSwitch ? "switch" : "router",
    site: facts.site,
    platform: config.platform === "os10" ? undefined : config.platform,
    vlans: config.showsAllVlans && isSwitch ? listOf(bitsOf(config.vlans.keys())) : undefined,
    mlag: facts.mlag,
    spanningTree: config.spanningTree,
    ports,
    vtep,
  } as const);
  return { device: withRouting(device, owner, facts), ports: places, openTrunks };
}

const repeatsVlans = ({ own, logical, owner }: SwitchPort): boolean =>
  own !== logical && own.vlansLine !== undefined && ["ios", "nx-os"].includes(owner.config.platform);

/** Members take the settings of their link group. IOS and NX-OS repeat them, and suspend a member that differs. */
function configuredVlans(
  port: SwitchPort,
  { cabling, notes }: DeviceContext,
): { readonly vlans: ConfiguredVlans; readonly line: number } {
  const { own, logical, owner } = port;
  const lineOf = ({ vlansLine, line }: InterfaceConfig): number => vlansLine ?? line;
  const repeats = repeatsVlans(port);
  const source = repeats && (own.vlans.kind === "unknown" || logical.vlansLine === undefined) ? own : logical;
  const { vlans } = source;
  const far = cabling.farEnd(port)?.logical;
  const negotiates = (one: InterfaceConfig | undefined): boolean =>
    one?.vlans.kind === "unknown" && one.dormantTrunk !== undefined;
  if (negotiates(source) && negotiates(far) && (source.isDesirable ?? far?.isDesirable) === true)
    return { vlans: source.dormantTrunk ?? vlans, line: lineOf(source) };
  if (source.isNegotiated === true && far?.vlans.kind === "trunk")
    return {
      vlans: { kind: "unknown", why: "it negotiates with its neighbour whether it is a trunk (DTP)" },
      line: lineOf(source),
    };
  if (!repeats || vlans.kind !== "trunk" || own.vlans.kind !== "trunk" || (vlans.allowed & ~own.vlans.allowed) === 0n)
    return { vlans, line: lineOf(source) };
  notes.add(
    `${owner.config.file}:${lineOf(own)}`,
    `${owner.name}/${own.name} allows fewer VLANs than ${logical.name}, so the switch may suspend the port`,
  );
  return { vlans: { ...vlans, allowed: vlans.allowed & own.vlans.allowed }, line: lineOf(own) };
}

function portVlans(
  vlans: Exclude<ConfiguredVlans, { readonly kind: "routed" }>,
  listOf: DeviceContext["listOf"],
): PortVlans {
  if (vlans.kind === "unknown") return vlans;
  if (vlans.kind === "access")
    return vlans.voice === undefined
      ? { kind: "access", tag: vlans.tag }
      : { kind: "trunk", trunks: [vlans.voice], native: vlans.tag };
  const native = vlans.native !== undefined && hasVlan(vlans.allowed, vlans.native) ? vlans.native : undefined;
  return defined({
    kind: "trunk",
    trunks: vlans.allowed === allVlans ? "all" : listOf(vlans.allowed),
    native,
    isNativeTagged: native !== undefined && vlans.isNativeTagged === true ? true : undefined,
  } as const);
}

function routedVlans(attachments: readonly Attachment[]): PortVlans {
  const trunks = attachments.filter(({ config }) => config.role === "subinterface").map(({ segment }) => segment.vlan);
  const untagged = attachments.find(({ config }) => config.role !== "subinterface" || config.isNative === true)?.segment
    .vlan;
  return trunks.length === 0 && untagged !== undefined
    ? { kind: "access", tag: untagged }
    : defined({ kind: "trunk", trunks, native: untagged } as const);
}

function withRouting(device: Device, { config }: Switch, { attachments, unplaced }: SwitchFacts): Device {
  if (!config.isRouting) return device;
  const interfaces = attachments.flatMap(({ config: own, segment }) =>
    own.addresses.filter((address) => !address.endsWith("/32")).map((address) => ({ segment: segment.name, address })),
  );
  const managed = [...config.interfaces.values()]
    .filter(({ role }) => role === "management")
    .flatMap(({ addresses }) => addresses);
  const wanted = config.routes
    .filter(
      ({ vrf = "", via }) => !/mgmt|management/i.test(vrf) && !managed.some((address) => isInSubnet(via, address)),
    )
    .map((route) => ({ ...route, prefix: networkOf(route.prefix) ?? route.prefix }));
  const reachable = new Set(
    [...new Set(wanted.map(({ via }) => via))].filter(
      (via) => isIpv4(via) && interfaces.some(({ address }) => isInSubnet(via, address)),
    ),
  );
  const routes = wanted.filter(({ via }) => reachable.has(via)).map(({ prefix, via }) => ({ prefix, via }));
  const discards = wanted.filter(({ via }) => via === "discard").map(({ prefix, vrf }) => defined({ prefix, vrf }));
  const missing = wanted.length - routes.length - discards.length;
  const unlessEmpty = <Item>(items: readonly Item[]): readonly Item[] | undefined =>
    items.length === 0 ? undefined : items;
  return withUnread(
    {
      ...device,
      ...defined({ interfaces: unlessEmpty(interfaces), routes: unlessEmpty(routes), discards: unlessEmpty(discards) }),
    },
    [
      ...(unplaced.length > 0
        ? [`the networks of ${unplaced.slice(0, 3).join(", ")}${unplaced.length > 3 ? " and others" : ""}`]
        : []),
      ...(missing > 0 ? [countText(missing, "static route")] : []),
      // A router with static routes is assumed to have no learned routes.
      ...(routes.length > 0 && config.routingProtocols.size > 0
        ? [`routes that ${[...config.routingProtocols].join(" and ")} learns`]
        : []),
    ],
  );
}
