import { versionText } from "@trunkline/model";
import type { HostHealth, HostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { networkingOf } from "../facts/host-bridges.ts";
import { missingVlans, vlansOf } from "../network/network-problem.ts";
import { readFabric } from "../network/read-fabric.ts";

/** @param before the host before its update. null: this is the first reading. @throws host.unreachable, host.failed. */
export async function readHealth(
  world: World,
  host: HostName,
  before: HostHealth | null,
  signal: AbortSignal,
): Promise<HostHealth> {
  const [hypervisor, software] = [world.hypervisor(host), world.software(host)];
  const [survey, pools = [], networks, bootId, reboot, system, links, vlans] = await Promise.all([
    hypervisor.survey(new Map(), signal),
    hypervisor.storagePools?.(signal, "none"),
    hypervisor.networks(signal),
    software.bootId(signal),
    software.rebootReasons(signal),
    software.system(signal),
    linksOf(world, host, signal),
    before === null ? vlansOf(world, host, signal) : stillReached(world, host, before.vlans, signal),
  ]);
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
    vlans,
    reboot,
    ...system,
  };
}

async function linksOf(world: World, host: HostName, signal: AbortSignal): Promise<HostHealth["links"]> {
  const { bridges, links } = await networkingOf(world, host, await readFabric(world, signal), signal);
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

async function stillReached(
  world: World,
  host: HostName,
  vlans: readonly number[],
  signal: AbortSignal,
): Promise<readonly number[]> {
  const missing = await missingVlans(world, host, vlans, signal);
  return vlans.filter((vlan) => !missing.includes(vlan));
}
