/**
 * Judges the uplinks of one NIC on one host, and names the end of each cable that is wrong. The host chooses an active
 * uplink for each VM or connection, so all of them must carry the VLAN. A standby uplink matters only after a failure.
 */
import type { FabricIndex, LinkView } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import type { Port } from "../fabric.ts";
import type { ConfigChange } from "../config-change.ts";
import { bridgeTable } from "../layer-two/bridges.ts";
import { exitPasses, isOwnEndUnread, nicExits, switchPortOf } from "../layer-two/nic-exits.ts";
import type { NicExit, NicExits, NicPlace } from "../layer-two/nic-exits.ts";
import { carries, pvidOf, tagSent } from "../ports.ts";
import { listText } from "../words.ts";

export interface UplinkFault {
  /** `DEVICE/PORT`, or `DEVICE/GROUP` for a link group, which is where VLANs are set. */
  readonly subject: string;
  readonly problem: string;
  readonly isStandby: boolean;
  readonly repair: readonly ConfigChange[];
  /** Describes the correction if no change is known to be harmless. */
  readonly advice?: string;
}

export interface UplinkVerdict {
  readonly faults: readonly UplinkFault[];
  /** Active uplinks that cannot be judged, because a port was not read or no link is known. */
  readonly unknown: readonly {
    readonly subject: string;
    readonly why: string;
    readonly advice: string;
    readonly link?: LinkView;
  }[];
  /** One link of each group that carries the VLAN in both directions. */
  readonly open: readonly { readonly link: LinkView; readonly isStandby: boolean }[];
}

export interface UplinkQuestion {
  readonly host: string;
  readonly nic: NicPlace;
  /** The NIC's VLAN on the switches. */
  readonly vlan: number;
  /** The host on which the NIC works today. Its settings show which end of a cable is wrong. */
  readonly model?: string;
}

const verdicts = memoTable<UplinkVerdict | undefined>("uplinks of NICs");

/** @returns undefined if the host can be treated as one switch, so that the reach of the segment answers the question. */
export function judgeUplinks(index: FabricIndex, question: UplinkQuestion): UplinkVerdict | undefined {
  const { host, nic, vlan, model } = question;
  const key = [host, nic.network, nic.attachment?.bridge, nic.attachment?.vlan, nic.guestTag, vlan, model].join(
    "\u0000",
  );
  return index.remember(verdicts, key, () => {
    const found = nicExits(index, host, nic, vlan);
    if (found === undefined) return undefined;
    const today = model === undefined ? [] : (nicExits(index, model, nic, vlan)?.exits ?? []);
    const exits = relevantExits(index, question, found, today);
    if (exits === undefined) return undefined;
    // A bridge that has no uplink by design is a network inside each host.
    if (exits.length + found.down.length + today.length === 0) return undefined;
    if (exits.length === 0) return { faults: [noUplink(host, found)], unknown: [], open: [] };
    const passing = (result: string): readonly NicExit[] =>
      exits.filter((exit) => exitPasses(index, exit, vlan) === result);
    const usual = today.find((exit) => exitPasses(index, exit, vlan) === "yes") ?? passing("yes")[0];
    const faults = passing("no").flatMap((exit) =>
      faultsAt({ host, network: found.network, vlan }, exit, usual?.sends),
    );
    const unknown = passing("unknown").flatMap((exit) => (exit.isStandby ? [] : [unknownAt(host, exit)]));
    const open = passing("yes").flatMap(({ link, isStandby }) => (link === undefined ? [] : [{ link, isStandby }]));
    return {
      faults: distinct(
        faults.toSorted((left, right) => Number(left.isStandby) - Number(right.isStandby)),
        ({ subject }) => subject,
      ),
      unknown: distinct(unknown, ({ subject }) => subject),
      open: distinct(open, ({ link }) => bridgeTable(index).bundleOf(link.id)?.id ?? link.id),
    };
  });
}

export const isCutOff = (verdict: UplinkVerdict | undefined): boolean =>
  verdict?.faults.some(({ isStandby }) => !isStandby) === true;

function relevantExits(
  index: FabricIndex,
  { host, vlan, model }: UplinkQuestion,
  { network, isFlooding, exits }: NicExits,
  today: readonly NicExit[],
): readonly NicExit[] | undefined {
  const passes = (exit: NicExit): string => exitPasses(index, exit, vlan);
  const { bridgeOf, bundleOf } = bridgeTable(index);
  const leadsToSwitch = ({ link }: NicExit): boolean => bridgeOf(link?.far.device ?? "")?.isForwarding === true;
  if (network === undefined) {
    // A port that does not carry the VLAN on the current host either belongs to another bridge.
    const foreign = new Set(today.filter((exit) => passes(exit) === "no").map(({ port }) => port.name));
    const team = exits.filter((exit) => leadsToSwitch(exit) && (passes(exit) !== "no" || !foreign.has(exit.port.name)));
    const groups = new Set(team.map(({ link }) => bundleOf(link?.id ?? "")));
    return model !== undefined && groups.size > 1 ? team : undefined;
  }
  // The links of a document may end at labels instead of the names of cards.
  const hasLabels = index.linksOf(host).some(({ nearPort }) => nearPort?.knowledge !== "observed");
  if (
    isFlooding &&
    hasLabels &&
    exits.length > 0 &&
    exits.every((exit) => exit.link === undefined && passes(exit) !== "no")
  )
    return undefined;
  if (!isFlooding) return exits;
  const groups = [...Map.groupBy(exits, ({ port }) => port.lag ?? port.name).values()];
  const best = (result: string): readonly NicExit[] | undefined =>
    groups.find((group) => group.every((exit) => exit.isStandby || passes(exit) === "yes" || passes(exit) === result));
  return best("yes") ?? best("unknown") ?? groups.find((group) => group.some(leadsToSwitch)) ?? exits;
}

function noUplink(host: string, { network = "its network", down }: NicExits): UplinkFault {
  const names = listText(down.map(({ name }) => name));
  const base = { subject: `${host}/${network}`, isStandby: false, repair: [] };
  return down.length === 0
    ? { ...base, problem: `${network} on ${host} has no uplink`, advice: `connect ${network} on ${host} to an uplink` }
    : {
        ...base,
        problem: `all uplinks of ${network} on ${host} are down (${names})`,
        advice: `check the cables and switch ports of ${names} on ${host}`,
      };
}

const interfaceOf = ({ name, lag, lagInterface }: Port): string => lagInterface ?? lag?.replace(/^.*:/, "") ?? name;

function unknownAt(host: string, exit: NicExit): UplinkVerdict["unknown"][number] {
  const { port, link } = exit;
  const own = `${host}/${interfaceOf(port)}`;
  if (link === undefined) {
    const advice =
      port.knowledge === "observed"
        ? `add the switch with trunkline network switch add, and run lldpd on ${host}`
        : `add the link of ${own} to the fabric document`;
    return { subject: own, why: `the switch port behind ${own} is unknown`, advice };
  }
  const subject =
    switchPortOf(exit) === undefined || link.farPort?.knowledge === "assumed"
      ? `${link.far.device}/${link.farPort === undefined ? link.far.port : interfaceOf(link.farPort)}`
      : own;
  return {
    subject,
    link,
    why: `the VLANs of ${subject} are unknown`,
    advice: `read or describe the VLANs of ${subject}`,
  };
}

interface Place {
  readonly host: string;
  readonly network: string | undefined;
  readonly vlan: number;
}

/** @param usualTag the tag on a cable where the NIC works. */
function faultsAt(place: Place, exit: NicExit, usualTag: number | undefined): readonly UplinkFault[] {
  const { vlan } = place;
  const far = switchPortOf(exit);
  const farTag = far === undefined ? undefined : tagSent(far.vlans, vlan);
  // If one end lacks the VLAN and the other tags it, adding the VLAN is enough.
  const tags = [exit.sends, farTag].filter((tag) => tag !== undefined);
  const fallback = exit.ownVlan === undefined && exit.sends === 0 ? 0 : vlan;
  const wanted = tags.length === 1 && tags[0] === vlan ? vlan : (usualTag ?? fallback);
  const isHostRight = isOwnEndUnread(exit) || (exit.sends === wanted && exit.accepts.includes(wanted));
  const isSwitchRight = far === undefined || (farTag === wanted && (wanted !== 0 || pvidOf(far.vlans) === vlan));
  const faults = [
    ...(isHostRight ? [] : [hostFault(place, exit, wanted)]),
    ...(isSwitchRight || exit.link === undefined ? [] : [switchFault(place, exit.link, far, wanted)]),
  ];
  return faults.map((fault) => ({ ...fault, isStandby: exit.isStandby }));
}

type Fault = Omit<UplinkFault, "isStandby">;

const formText = (tag: number): string => (tag === 0 ? "untagged" : `with tag ${tag}`);

function hostFault({ host, network = "the bridge", vlan }: Place, exit: NicExit, wanted: number): Fault {
  const { port, ownVlan, sends, accepts } = exit;
  const name = interfaceOf(port);
  const subject = `${host}/${name}`;
  if (ownVlan === undefined && sends === undefined)
    return {
      subject,
      problem: `${network} on ${host} does not pass frames without a tag through ${name}`,
      repair: [],
      // The tag of the switch port's native VLAN would not work, because the answers return without a tag.
      advice: `${wanted === 0 ? "" : `give the NIC the tag ${vlan}, or `}let ${network} on ${host} pass frames without a tag`,
    };
  if (ownVlan === undefined || (wanted !== 0 && ownVlan !== vlan && sends !== undefined))
    return {
      subject,
      problem: `${network} on ${host} sends the VM's frames ${formText(sends ?? 0)} through ${name}, but the switch expects VLAN ${vlan} ${formText(wanted)}`,
      repair: [],
      advice: `on ${host}, connect ${network} so that its frames leave ${formText(wanted)}`,
    };
  if (port.subinterfaces?.includes(ownVlan) === true && !accepts.includes(ownVlan))
    return {
      subject,
      problem: `a VLAN device on ${name} of ${host} takes the frames of VLAN ${ownVlan} before they reach ${network}`,
      repair: [],
      advice: `on ${host}, ${port.bridgeKind === "traditional" ? `make ${network} VLAN-aware, and ` : ""}create the VLAN device on ${port.bridge ?? network} instead of ${name}`,
    };
  const problem =
    sends === undefined
      ? `port ${name} of ${port.bridge ?? network} on ${host} does not carry VLAN ${ownVlan}`
      : `port ${name} of ${port.bridge ?? network} on ${host} ${mismatchText(port, ownVlan, wanted)}`;
  return { subject, problem, ...correction(host, port, ownVlan, wanted) };
}

function switchFault({ vlan }: Place, { far: { device } }: LinkView, port: Port, wanted: number): Fault {
  const name = interfaceOf(port);
  const state =
    carries(port.vlans, vlan) === "no"
      ? `does not carry VLAN ${vlan}${nativeNote(port, wanted)}`
      : mismatchText(port, vlan, wanted);
  return {
    subject: `${device}/${name}`,
    problem: `port ${name} of switch ${device} ${state}`,
    ...correction(device, port, vlan, wanted),
  };
}

function nativeNote({ vlans }: Port, wanted: number): string {
  const native = pvidOf(vlans);
  return wanted === 0 && native !== undefined ? ` (its untagged frames are in VLAN ${native})` : "";
}

function mismatchText({ vlans }: Port, vlan: number, wanted: number): string {
  if (tagSent(vlans, vlan) === wanted) return `does not assign untagged frames to VLAN ${vlan}`;
  return wanted === 0
    ? `sends VLAN ${vlan} tagged, but the other end needs it untagged`
    : `sends VLAN ${vlan} untagged, but the other end needs it tagged`;
}

/** Changing the native VLAN moves other traffic too, so it is only described. */
function correction(device: string, port: Port, vlan: number, wanted: number): Pick<Fault, "repair" | "advice"> {
  const place = `port ${interfaceOf(port)} of ${device}`;
  if (wanted === 0)
    return {
      repair: [],
      advice: `make VLAN ${vlan} the native VLAN of ${place}, if nothing else uses its untagged frames`,
    };
  if (pvidOf(port.vlans) === vlan)
    return { repair: [], advice: `send VLAN ${vlan} tagged on ${place}, if nothing else needs it as the native VLAN` };
  return { repair: [{ kind: "allow-vlan", port: { device, port: port.name }, vlan, before: port.vlans }] };
}

function distinct<Item>(items: readonly Item[], keyOf: (item: Item) => string): readonly Item[] {
  return [...Map.groupBy(items, keyOf).values()].flatMap(([first]) => first ?? []);
}
