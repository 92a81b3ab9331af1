/** Lists the parts of a network that a report could not check, each with the file that would settle it. */
import { endName, linkId, ordered, underlayLinks, unknownCablesOf } from "@trunkline/fabric";
import type { FabricIndex } from "@trunkline/fabric";
import { countText } from "@trunkline/model";
import type { ReportSources, SourcePlace } from "./sources.ts";
import { skippedFiles } from "./sources.ts";
import { unreadLinesOf } from "./unread-lines.ts";

export interface OpenQuestion {
  readonly kind:
    | "switches"
    | "unread-switches"
    | "files"
    | "vms"
    | "vm-networks"
    | "switch-cables"
    | "host-cables"
    | "neighbours"
    | "ports"
    | "lines"
    | "settings"
    | "tunnel-mtus"
    | "vlan-lists"
    | "routes"
    | "assumed-links"
    | "sites"
    | "migration"
    | "link-speeds"
    | "traffic";
  readonly what: string;
  readonly settledBy: string;
  readonly items: readonly {
    readonly name: string;
    readonly why?: string;
    readonly command?: string;
    readonly place?: SourcePlace;
  }[];
  /** A CSV to fill in and to add to the input. */
  readonly template?: string;
}

const withoutSettings: ReadonlySet<string> = new Set(["junos", "cumulus", "nvue", "aos-cx"]);

const neighbourTables = 'the output of "show cdp neighbors detail" or "show lldp neighbors detail" of each switch';

export function openQuestions(index: FabricIndex, sources: ReportSources): readonly OpenQuestion[] {
  const { places, cableTemplate, unknownNetworks } = sources;
  const { devices, links, endpoints, gateways, flows } = ordered(index);
  const hosts = devices.filter(({ kind }) => kind === "host");
  const skipped = skippedFiles(sources.files);
  const switches = devices.filter(
    ({ kind, name }) => kind !== "host" && kind !== "external" && skipped.every(({ device }) => device !== name),
  );
  const hasVms = endpoints.some(({ kind }) => kind === "vm");
  const isProxmox = hosts.every(({ platform }) => platform === "proxmox");
  const isRecorded = (host: string): boolean =>
    unknownNetworks !== undefined && ["proxmox", "esxi"].includes(index.device(host)?.platform ?? "");
  const named = (list: readonly { readonly name: string }[]) => list.map(({ name }) => ({ name }));
  const ifAny = (question: Omit<OpenQuestion, "what">, what: (count: number) => string): readonly OpenQuestion[] =>
    question.items.length === 0 ? [] : [{ ...question, what: what(question.items.length) }];
  const when = (isOpen: boolean, question: Omit<OpenQuestion, "items">): readonly OpenQuestion[] =>
    isOpen ? [{ ...question, items: [] }] : [];
  return [
    ...when(switches.length === 0, {
      kind: "switches",
      what: "No switch is known, so no VLAN was followed beyond the hosts.",
      settledBy: 'the output of "show running-config" of each switch',
    }),
    ...ifAny(
      {
        kind: "unread-switches",
        settledBy: "a fabric document with the ports and VLANs of these devices",
        items: skipped.flatMap(({ name, device, why }) =>
          device === undefined ? [] : [{ name: device, why, place: { file: name, line: 1 } }],
        ),
      },
      (count) =>
        `The make of ${countText(count, "device")} is not supported. Only the switch ports that face ${count === 1 ? "it" : "them"} were checked.`,
    ),
    ...ifAny(
      {
        kind: "files",
        settledBy: "a readable version of each file, unless it has nothing to do with the network",
        items: named(skipped.filter(({ device }) => device === undefined)),
      },
      (count) => `${countText(count, "file")} could not be used.`,
    ),
    ...when(!hasVms, {
      kind: "vms",
      what: "No VM is known, so the report cannot say which VLANs the hosts need, or what a migration would do.",
      settledBy: "an RVTools export (File, Export all to Excel)",
    }),
    ...ifAny(
      {
        kind: "vm-networks",
        settledBy:
          "an RVTools export with the sheets vNetwork, vPort and dvPort. The notes at the end name other causes",
        items: named(
          endpoints.filter(({ kind, nics, device }) => kind === "vm" && nics.length === 0 && !isRecorded(device)),
        ),
      },
      (count) => `No VLAN is known for ${countText(count, "VM")}.`,
    ),
    ...ifAny(
      {
        kind: "vm-networks",
        settledBy: "a new recording and the switch configurations, after the listed causes are removed",
        items: unknownNetworks ?? [],
      },
      (count) =>
        `The networks are unknown for ${countText(count, "NIC or host", "NICs or hosts")} of a recorded cluster.`,
    ),
    ...ifAny(
      {
        kind: "neighbours",
        settledBy: "the CSV with corrected names, or the files that describe these devices",
        items: (sources.switches?.portHints ?? []).flatMap(({ neighbour, ...end }) =>
          neighbour?.source !== "csv" || index.linksOf(end.device).some(({ near }) => near.port === end.port)
            ? []
            : [{ name: [neighbour.device, neighbour.port].join(" ").trim(), why: `listed for ${endName(end)}` }],
        ),
      },
      (count) =>
        `The CSV of cables names ${countText(count, "device or port", "devices or ports")} that the input does not have.`,
    ),
    ...ifAny(
      {
        kind: "host-cables",
        settledBy: `${neighbourTables}, or a CSV of cables`,
        items: hosts.flatMap(({ name }) => unknownCablesOf(index, name).map((end) => ({ name: endName(end) }))),
      },
      (count) => `The switch port is unknown for ${countText(count, "host uplink")}.`,
    ),
    ...ifAny(
      {
        kind: "switch-cables",
        settledBy: `${neighbourTables}, or a CSV of cables; and the configuration of each switch that they name`,
        template: cableTemplate,
        items: switches.flatMap(({ name }) =>
          unknownCablesOf(index, name)
            .filter((end) => index.port(end)?.vlans.kind === "trunk" && index.port(end)?.isRouted !== true)
            .map((end) => ({ name: endName(end), place: places.get(name)?.ports.get(end.port)?.port })),
        ),
      },
      (count) => `The other end is unknown for ${countText(count, "trunk port")}.`,
    ),
    ...ifAny(
      {
        kind: "ports",
        settledBy: "a fabric document with the VLANs of these ports, or the configuration of their switch",
        items: switches.flatMap(({ name, ports }) =>
          ports.flatMap(({ name: port, vlans, isEnabled }) =>
            vlans.kind !== "unknown" || isEnabled === false
              ? []
              : [{ name: `${name}/${port}`, why: vlans.why, place: places.get(name)?.ports.get(port)?.vlans }],
          ),
        ),
      },
      (count) => `The VLANs are unknown for ${countText(count, "port")}.`,
    ),
    ...ifAny(
      {
        kind: "lines",
        settledBy: "--accept with each command, once you have checked that its lines let the frames of VMs pass",
        items: unreadLinesOf(sources).map(({ device, text, command, place }) => ({
          name: device,
          why: text,
          command,
          place,
        })),
      },
      (count) =>
        `The effect of ${countText(count, "line")} is unknown, so a VLAN that passes there is not proven to work.`,
    ),
    ...ifAny(
      {
        kind: "settings",
        settledBy: "nothing; check these settings on the switches themselves",
        items: named(
          [...(sources.switches?.configs.values() ?? [])].filter(({ platform }) => withoutSettings.has(platform)),
        ),
      },
      (count) =>
        `Limits on MAC addresses, ARP inspection, LACP modes, QoS and some guards are not read from Junos, Cumulus and AOS-CX, so they were not checked on ${countText(count, "switch", "switches")}.`,
    ),
    ...ifAny(
      {
        kind: "tunnel-mtus",
        settledBy: "a fabric document with the MTU of these ports",
        items: [
          ...underlayLinks(
            index,
            switches.flatMap(({ name, vtep }) => (vtep === undefined ? [] : [name])),
          ).values(),
        ]
          .flatMap(({ near, far }) => [near, far])
          .filter((end) => index.port(end)?.mtu === undefined)
          .map((end) => ({ name: endName(end), place: places.get(end.device)?.ports.get(end.port)?.port })),
      },
      (count) => `The MTU is unknown for ${countText(count, "port")} below VXLAN, so large packets may be lost there.`,
    ),
    ...ifAny(
      {
        kind: "vlan-lists",
        settledBy: 'the output of "show vlan brief" of these switches',
        items: named(
          switches.filter(({ name, kind, vlans }) => kind === "switch" && vlans === undefined && places.has(name)),
        ),
      },
      (count) =>
        `The list of defined VLANs is missing in ${countText(count, "configuration")}, as with VTP. All VLANs count as defined there.`,
    ),
    ...ifAny(
      {
        kind: "assumed-links",
        settledBy: neighbourTables,
        items: links.filter(({ knowledge }) => knowledge === "assumed").map((link) => ({ name: linkId(link) })),
      },
      (count) => `The ports of ${countText(count, "link")} are inferred, not read.`,
    ),
    ...ifAny(
      {
        kind: "sites",
        settledBy: "a CSV with the columns device and site. A network in one site needs none",
        items: gateways.length === 0 ? [] : named(switches.filter(({ site }) => site === undefined)),
      },
      (count) =>
        `The site is unknown for ${countText(count, "network device")}, so trombones through them cannot be found.`,
    ),
    ...ifAny(
      {
        kind: "migration",
        settledBy: isProxmox
          ? "a migration network on a bridge or VLAN whose switch ports are known"
          : "an RVTools export with the sheets vSC_VMK, vPort and dvPort, and --vmotion with the name of the port group",
        items: hasVms ? named(hosts.filter(({ migration }) => migration === undefined)) : [],
      },
      (count) =>
        `The ${isProxmox ? "migration network" : "VLAN of vMotion"} is unknown for ${countText(count, "host")}, so evacuations leave them out.`,
    ),
    ...ifAny(
      {
        kind: "link-speeds",
        settledBy: "a fabric document with the capacity of these links",
        items: links
          .filter(({ capacityBps }) => hasVms && capacityBps === undefined)
          .map((link) => ({ name: linkId(link) })),
      },
      (count) => `The speed is unknown for ${countText(count, "link")}, so evacuations may take longer than shown.`,
    ),
    ...ifAny(
      {
        kind: "routes",
        settledBy: "a fabric document with the routes of these devices",
        items: switches.flatMap(({ name, unread }) => (unread === undefined ? [] : [{ name, why: unread }])),
      },
      (count) =>
        `Routing is known only in part on ${countText(count, "device")}, so paths beyond the gateway were not checked.`,
    ),
    ...when(hasVms && flows.length === 0, {
      kind: "traffic",
      what: "The traffic of the VMs is unknown, so link loads contain only the migrations.",
      settledBy: "a fabric document with flows",
    }),
  ];
}
