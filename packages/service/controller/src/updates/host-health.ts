import { versionText } from "@trunkline/model";
import type { HostHealth, HostName } from "@trunkline/model";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { networkingOf } from "../network/host-bridges.ts";
import type { StartedReading } from "../network/host-bridges.ts";
import { fabricAround, missingVlans, reachedVlans, uplinkVlans } from "../network/network-problem.ts";
import { readFabric } from "../network/read-fabric.ts";

/** @param before the host before its update. null: this is the first reading. @throws host.unreachable, host.failed. */
export async function readHealth(
  world: InformedWorld,
  host: HostName,
  before: HostHealth | null,
  signal: AbortSignal,
): Promise<HostHealth> {
  const [hypervisor, software] = [world.hypervisor(host), world.software(host)];
  const reading = readFabric(world, signal);
  const [survey, pools = [], networks, bootId, reboot, system, links, fabric] = await Promise.all([
    hypervisor.survey(new Map(), signal),
    hypervisor.storagePools?.(signal, "none"),
    hypervisor.networks(signal),
    software.bootId(signal),
    software.rebootReasons(signal),
    software.system(signal),
    linksOf(world, host, reading, signal),
    fabricAround(world, host, signal, reading),
  ]);
  const uplinks = uplinkVlans(fabric, host);
  return {
    bootId,
    hostUuid: survey.hostUuid,
    qemu: versionText(survey.hypervisorVersion),
    libvirt: versionText(survey.libvirtVersion),
    memoryMiB: survey.memoryMiB,
    cpuThreads: survey.cpuThreads,
    pools: pools.flatMap(({ name, isActive }) => (isActive ? [name] : [])),
    networks: networks.flatMap(({ name, isActive }) => (isActive ? [name] : [])),
    links,
    vlans:
      before === null
        ? reachedVlans(fabric, world, host)
        : stillReached(before, uplinks, missingVlans(fabric, world, host, before.vlans)),
    ...(uplinks !== undefined && { uplinkVlans: uplinks }),
    reboot,
    ...system,
  };
}

async function linksOf(
  world: InformedWorld,
  host: HostName,
  reading: StartedReading,
  signal: AbortSignal,
): Promise<HostHealth["links"]> {
  const { bridges, links } = await networkingOf(world, host, reading, signal);
  const devices = links.known ? links.value : [];
  const uplinks = bridges.flatMap((bridge) => bridge.uplinks ?? []);
  const members = devices.filter(({ master }) => uplinks.some(({ name }) => name === master));
  // A bridge without an uplink loses its carrier with its last VM, so only the state of cables counts.
  const cables = [...uplinks, ...members].map(({ name, mtu }) => ({
    name,
    mtu: mtu ?? null,
    isUp: devices.find((device) => device.name === name)?.isUp,
  }));
  return [...bridges.map(({ name, mtu }) => ({ name, mtu: mtu ?? null })), ...cables];
}

/** A VLAN is also lost if one of several uplinks lacks it, or changes between tagged and untagged. */
function stillReached(
  before: HostHealth,
  uplinks: HostHealth["uplinkVlans"],
  missing: readonly number[],
): readonly number[] {
  const lost = Object.entries(before.uplinkVlans ?? {}).flatMap(([port, vlans]) =>
    (["tagged", "untagged"] as const).flatMap((form) => without(vlans[form], uplinks?.[port]?.[form] ?? [])),
  );
  return without(before.vlans, [...missing, ...lost]);
}

function without(vlans: readonly number[], others: readonly number[]): readonly number[] {
  const excluded = new Set(others);
  return vlans.filter((vlan) => !excluded.has(vlan));
}
