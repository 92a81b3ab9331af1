/** Finds the cause if no packet of the VM arrives: whether packets leave the source or arrive in another VLAN, and which host hears other machines. */
import { known, unknown } from "@trunkline/migration";
import type { Known, VlanProof } from "@trunkline/migration";
import type { HostName } from "@trunkline/model";
import { captureAtUplink, captureWhileSent } from "./vlan-proof-capture.ts";
import type { ProofWorld, SendTimes, UplinkFrame } from "./vlan-proof-capture.ts";
import { switchPortOf } from "./vlan-proof-neighbour.ts";
import { forwardingUplinks } from "./vlan-proof-place.ts";
import type { TriedNic, UplinkPlace } from "./vlan-proof-place.ts";

const limits = {
  vlanDiagnosisS: 4,
  vlanWitnesses: 4,
} as const;

type VlanDiagnosis = Pick<VlanProof, "isHeard" | "strayVlan" | "hasLeft" | "hearsOthers" | "switchPort">;

export type Arrival = { readonly frame: UplinkFrame } | VlanDiagnosis;

export interface MoveToDiagnose {
  readonly source: HostName;
  readonly target: HostName;
  readonly sendTimes: SendTimes;
}

/**
 * Call this while the VM sends packets. Otherwise its silence proves nothing.
 * @returns the VM's frame if it arrives now, so that only the first packets were lost.
 */
export async function diagnoseMissingPackets(
  world: ProofWorld,
  { source, target, sendTimes }: MoveToDiagnose,
  { nic, here, there }: TriedNic,
  signal: AbortSignal,
): Promise<Arrival> {
  const about = { mac: nic.mac, port: nic.port };
  const seconds = limits.vlanDiagnosisS;
  const members = await membersOf(world, [source, target], there, signal);
  const receivesFromMembers = async (host: HostName, place: UplinkPlace): Promise<Known<boolean>> => {
    if (members.length === 0) return unknown("no other host is known in this network");
    const wanted = { ...about, seconds, kind: "others", members } as const;
    const [frame] = await Promise.all([
      captureAtUplink(world, host, place, wanted, signal),
      greet(world, host, place, signal),
    ]);
    return isFrame(frame);
  };
  const receivesAnyFrame = async (place: UplinkPlace): Promise<Known<boolean>> => {
    const anybody = captureAtUplink(world, source, place, { ...about, seconds, kind: "others" }, signal);
    const [others, peers] = await Promise.all([anybody.then(isFrame), receivesFromMembers(source, place)]);
    return peers.known && peers.value ? peers : others;
  };
  const nowhere = unknown(`the uplink of the VM's network on ${source} is unknown`);
  const [arrived, left, capturedOnSource, capturedOnTarget, switchPort] = await Promise.all([
    captureWhileSent(world, target, there, { ...about, sendTimes, kind: "arriving", inAnyVlan: true }, signal),
    here === undefined
      ? nowhere
      : captureWhileSent(world, source, here, { ...about, sendTimes, kind: "leaving" }, signal),
    here === undefined ? nowhere : receivesAnyFrame(here),
    receivesFromMembers(target, there),
    switchPortOf(world, target, forwardingUplinks(there), signal),
  ]);
  if (!arrived.known) return { isHeard: arrived };
  const frame = arrived.value;
  if (frame?.uplink !== undefined) return { frame };
  return {
    isHeard: known(false),
    strayVlan: frame?.vlan,
    hasLeft: isFrame(left),
    hearsOthers: { source: capturedOnSource, target: capturedOnTarget },
    switchPort,
  };
}

/** Returns the MAC addresses of the same bridge on other hosts. A host that hears one of them is in the VM's network. */
async function membersOf(
  world: ProofWorld,
  ends: readonly HostName[],
  { name, hasDevice }: UplinkPlace,
  signal: AbortSignal,
): Promise<readonly string[]> {
  if (!hasDevice) return [];
  const hosts = world.inventory.hosts.filter((host) => !ends.includes(host.name)).slice(0, limits.vlanWitnesses);
  const addresses = hosts.map(async (host): Promise<readonly string[]> => {
    const mac = await world.network(host.name)?.macAddress(name, signal);
    return mac?.known === true ? [mac.value] : [];
  });
  return (await Promise.all(addresses)).flat();
}

const isFrame = (frame: Known<UplinkFrame | undefined>): Known<boolean> =>
  frame.known ? known(frame.value !== undefined) : frame;

/** Pings all IPv6 nodes, so that a quiet network has traffic. */
async function greet(
  world: ProofWorld,
  host: HostName,
  { name, hasDevice }: UplinkPlace,
  signal: AbortSignal,
): Promise<void> {
  if (!hasDevice) return;
  try {
    await world.packets(host)?.pingAllNodes(name, signal);
  } catch {
    // Ignore a failed ping: its only purpose is to create traffic.
  }
}
