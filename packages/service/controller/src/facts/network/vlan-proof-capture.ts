import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { HostName } from "@trunkline/model";
import type { FrameFilter, Hypervisor, LearnedAddress, World } from "@trunkline/ports";
import { noShell } from "@trunkline/ports";
import { portsOf } from "./vlan-proof-place.ts";
import type { UplinkPlace, UplinkVlan } from "./vlan-proof-place.ts";
import { awaitLearned } from "./vlan-proof-table.ts";

const limits = {
  /** Listening times in seconds. The second is used if the sender was too slow for the first. */
  listenTimesS: [4, 16],
  /** Frames that must be sent while a host listens, before its silence counts. */
  sentFrames: 2,
} as const;

export interface ProofWorld extends Pick<World, "inventory" | "network" | "packets" | "clock" | "neighbours"> {
  hypervisor(host: HostName): Pick<Hypervisor, "announce" | "guestAddresses" | "guestVlans">;
}

export interface WantedFrame {
  /**
   * `arriving`: from `mac`, received from the switches. `leaving`: from the VM, sent to the switches. `others`: from other machines, received from the
   * switches.
   */
  readonly kind: "arriving" | "leaving" | "others";
  readonly mac: string;
  /** For `others`: accepts only these senders. */
  readonly members?: readonly string[];
  /** Looks only into the MAC table, without a capture. */
  readonly usesTable?: boolean;
  readonly port?: string;
  readonly inAnyVlan?: boolean;
  readonly seconds: number;
}

export interface UplinkFrame {
  /** Absent if the bridge would not pass the frame to the NIC. */
  readonly uplink?: UplinkVlan;
  /** The tag at the uplink; 0: none. Absent if only the bridge's MAC table shows the frame, and several tags are possible. */
  readonly tag?: number;
  /** The frame's tag, or the VLAN in which the bridge learned its sender. */
  readonly vlan: number;
}

/** Start times of the requests that have made a host send a frame so far. */
export type SendTimes = readonly number[];

export async function captureAtUplink(
  world: ProofWorld,
  host: HostName,
  place: UplinkPlace,
  wanted: WantedFrame,
  signal: AbortSignal,
): Promise<Known<UplinkFrame | undefined>> {
  const [packets, reader] = [world.packets(host), world.network(host)];
  if (packets === undefined || reader === undefined) return unknown(noShell);
  const { kind, seconds } = wanted;
  const filter = filterOf(place, wanted);
  const direction = kind === "leaving" ? "out" : "in";
  const request = { devices: portsOf(place.uplinks), direction, filter, seconds } as const;
  const captured =
    wanted.usesTable === true ? unknown(`${host} cannot run tcpdump`) : await packets.captureFrame(request, signal);
  if (captured.known) {
    if (captured.value === undefined) return known(undefined);
    const { device, tag } = captured.value;
    const uplink = place.uplinks.find(({ port, accepts }) => port === device && accepts.includes(tag));
    return known({ uplink, tag, vlan: tag });
  }
  if (!place.hasTable) return captured;
  const fits = (entry: LearnedAddress): boolean => isWanted(entry, place, wanted);
  const learned = await awaitLearned(reader, { bridge: place.name, seconds, fits }, world.clock, signal);
  if (!learned.known) return captured;
  if (learned.value === undefined) return known(undefined);
  const uplink = uplinkOf(learned.value, place);
  // A bridge without VLAN filtering also learns from tagged frames, which the guest would ignore.
  const isFiltered = uplink !== undefined && (uplink.vlan ?? uplink.outerVlan) !== undefined;
  const tag = isFiltered && uplink.accepts.length === 1 ? uplink.accepts[0] : undefined;
  return known({ uplink, tag, vlan: learned.value.vlan ?? 0 });
}

/** Like `captureAtUplink`, but reports silence only if frames were sent while the host listened. A busy host may send too late. */
export async function captureWhileSent(
  world: ProofWorld,
  host: HostName,
  place: UplinkPlace,
  { sendTimes, ...wanted }: Omit<WantedFrame, "seconds"> & { readonly sendTimes: SendTimes },
  signal: AbortSignal,
): Promise<Known<UplinkFrame | undefined>> {
  for (const seconds of limits.listenTimesS) {
    const frame = await captureAtUplink(world, host, place, { ...wanted, seconds }, signal);
    const sinceMs = world.clock.nowMs() - seconds * 1000;
    const sent = sendTimes.filter((atMs) => atMs >= sinceMs).length;
    if (!frame.known || frame.value !== undefined || sent >= limits.sentFrames) return frame;
    if (sendTimes.length === 0) return unknown("the sending host did not confirm any test frame");
  }
  return unknown(`the sending host was too slow to send test frames while ${host} listened`);
}

function filterOf({ uplinks }: UplinkPlace, { kind, mac, members, inAnyVlan }: WantedFrame): FrameFilter {
  const tags = [...new Set(uplinks.flatMap(({ accepts }) => accepts))];
  if (members !== undefined) return { senders: { kind: "listed", macs: members }, tags };
  const senders = { kind: kind === "others" ? "others" : "one", mac } as const;
  return inAnyVlan === true || kind === "leaving" ? { senders } : { senders, tags };
}

const uplinkOf = ({ port, vlan }: LearnedAddress, { uplinks }: UplinkPlace): UplinkVlan | undefined =>
  uplinks.find((uplink) => uplink.port === port && uplink.vlan === vlan);

/** Bridges forward broadcasts to their uplink, so a broadcast received from the VM has also left the host. */
function isWanted(entry: LearnedAddress, place: UplinkPlace, wanted: WantedFrame): boolean {
  const { mac, port, vlan } = entry;
  if (wanted.members?.includes(mac) === false) return false;
  if ((mac === wanted.mac) === (wanted.kind === "others")) return false;
  if (wanted.kind === "leaving")
    return port === wanted.port && place.uplinks.some((uplink) => uplink.vlan === vlan && uplink.sends !== undefined);
  return wanted.inAnyVlan === true ? portsOf(place.uplinks).includes(port) : uplinkOf(entry, place) !== undefined;
}
