/**
 * Tests with packets whether a VM's network reaches the target: the target listens at the uplink of the VM's future bridge while the VM sends packets from its
 * own host.
 *
 * INVARIANTS
 * - Only the VM's own QEMU sends frames with the VM's address, so no MAC table learns a wrong port.
 * - Test frames have addresses of the target's own cards.
 * - A frame counts only if the bridge would pass it to the NIC.
 * - The target sends only ARP probes (RFC 5227, section 2.1.1: no sender address) and reverse ARP, which change no ARP cache.
 * - The test ends within seconds and configures nothing. The last announcement is sent before the promise resolves, so none follows the VM's migration.
 */
import { known, unknown } from "@trunkline/migration";
import type { VlanProof } from "@trunkline/migration";
import { assert } from "@trunkline/model";
import type { HostName, VmDescription, VmNic } from "@trunkline/model";
import type { NetworkingReading } from "../../network/host-bridges.ts";
import { noShell } from "@trunkline/ports";
import { whileSendingProbes } from "./vlan-proof-send.ts";
import { diagnoseMissingPackets } from "./vlan-proof-diagnosis.ts";
import type { Arrival, MoveToDiagnose } from "./vlan-proof-diagnosis.ts";
import { captureAtUplink } from "./vlan-proof-capture.ts";
import type { ProofWorld, UplinkFrame } from "./vlan-proof-capture.ts";
import { switchPortOf } from "./vlan-proof-neighbour.ts";
import { activeCablesOf, forwardingUplinks, isConnected, placeOf, portsOf } from "./vlan-proof-place.ts";
import type { TriedNic, UplinkPlace, UplinkVlan } from "./vlan-proof-place.ts";
import { testReturn } from "./vlan-proof-return.ts";

const limits = {
  /** Listening time in seconds. Most broadcasts arrive within 0.4 s, some later. */
  vlanListenS: 6,
} as const;

export interface ProofQuestion {
  readonly vm: VmDescription;
  readonly source: HostName;
  readonly target: HostName;
  readonly sourceNetworking: NetworkingReading;
  readonly targetNetworking: NetworkingReading;
  /** Skips the direction from the target to the source. */
  readonly isOneWay?: boolean;
}

export interface NicsToTry {
  readonly tried: readonly TriedNic[];
  readonly settled: readonly VlanProof[];
}

export function nicsToTry({ vm, source, target, sourceNetworking, targetNetworking }: ProofQuestion): NicsToTry {
  const settled: VlanProof[] = [];
  const tried: TriedNic[] = [];
  for (const nic of vm.nics.filter(isConnected)) {
    const there = placeOf(nic, target, targetNetworking);
    const here = placeOf(nic, source, sourceNetworking);
    if (there === undefined) continue;
    if (!there.known) {
      settled.push({ mac: nic.mac, bridge: nic.bridge ?? nic.mac, isHeard: there });
      continue;
    }
    // A capture sees frames that the bridge drops, so only uplinks that forward the VLAN listen.
    const uplinks = forwardingUplinks(there.value);
    const isHeard = unknown(`no uplink of ${there.value.name} on ${target} forwards it in both directions`);
    if (uplinks.length === 0) settled.push({ ...aboutOf(nic, there.value), isHeard });
    else tried.push({ nic, there: { ...there.value, uplinks }, here: here?.known === true ? here.value : undefined });
  }
  return { tried, settled };
}

export async function tryNics(
  world: ProofWorld,
  question: ProofQuestion,
  tried: readonly TriedNic[],
  signal: AbortSignal,
): Promise<readonly VlanProof[]> {
  const { target } = question;
  if (tried.length === 0) return [];
  if (world.packets(target) === undefined)
    return tried.map(({ nic, there }) => ({ ...aboutOf(nic, there), isHeard: unknown(noShell) }));
  const arrivals = await whileSendingProbes(world, { ...question, tried }, signal, async (sendTimes) =>
    Promise.all(
      tried.map(async (one) => ({ one, result: await arrivalOf(world, { ...question, sendTimes }, one, signal) })),
    ),
  );
  return await Promise.all(
    arrivals.map(async ({ one, result }) =>
      "frame" in result
        ? await proofOfArrival(world, question, one, result.frame, signal)
        : { ...aboutOf(one.nic, one.there), ...result },
    ),
  );
}

async function arrivalOf(
  world: ProofWorld,
  move: MoveToDiagnose,
  one: TriedNic,
  signal: AbortSignal,
): Promise<Arrival> {
  const wanted = { kind: "arriving", mac: one.nic.mac, seconds: limits.vlanListenS } as const;
  const frame = await captureAtUplink(world, move.target, one.there, wanted, signal);
  if (!frame.known) return { isHeard: frame };
  return frame.value?.uplink === undefined
    ? await diagnoseMissingPackets(world, move, one, signal)
    : { frame: frame.value };
}

async function proofOfArrival(
  world: ProofWorld,
  question: ProofQuestion,
  { nic, here, there }: TriedNic,
  frame: UplinkFrame,
  signal: AbortSignal,
): Promise<VlanProof> {
  const { uplink } = frame;
  assert(uplink !== undefined, "the bridge accepts the frame");
  const returns =
    question.isOneWay === true
      ? undefined
      : await testReturn(world, question, { here, there }, { ...frame, uplink }, signal);
  const isLost = returns?.some(({ hasArrived }) => hasArrived.known && !hasArrived.value) === true;
  const hasLink = ({ cables }: UplinkVlan): boolean => cables.length === 0 || cables.some(({ isUp }) => isUp);
  const isTagOpen = frame.tag === undefined && uplink.vlan === undefined;
  const untested = [
    ...(isTagOpen ? [`its tag, because ${question.target} cannot run tcpdump`] : []),
    ...nic.vlans
      .filter((vlan) => nic.vlans.length > 1 && uplink.vlan !== undefined && vlan !== uplink.vlan)
      .map((vlan) => `VLAN ${vlan}`),
    ...portsOf(there.uplinks.filter((other) => other.port !== uplink.port && hasLink(other))),
  ];
  return {
    ...aboutOf(nic, { ...there, uplinks: [uplink] }),
    isHeard: known(true),
    returns,
    untested: untested.length === 0 ? undefined : untested,
    switchPort: isLost ? await switchPortOf(world, question.target, [uplink], signal) : undefined,
  };
}

function aboutOf({ mac, vlans }: VmNic, { name, uplinks, whyUnread }: UplinkPlace): Omit<VlanProof, "isHeard"> {
  const [first] = uplinks;
  const isTagged = vlans.length > 0 || first?.sends !== 0;
  return {
    mac,
    bridge: name,
    uplink: portsOf(uplinks).join(", "),
    vlan: first?.outerVlan ?? (isTagged ? first?.vlan : undefined),
    cables: [...new Set(uplinks.flatMap(activeCablesOf))],
    whyUnread,
  };
}
