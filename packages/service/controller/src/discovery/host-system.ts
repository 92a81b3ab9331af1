/** Reads what the page of a host shows besides its load. */
import type { HostName, HostSystem } from "@trunkline/model";
import type { World } from "@trunkline/ports";

export async function readHostSystem(world: World, host: HostName, signal: AbortSignal): Promise<HostSystem> {
  const hypervisor = world.hypervisor(host);
  const system = world.system(host);
  const [cpuModel, uptime, cockpit] = await Promise.all([
    hypervisor.cpuModel?.(signal).catch(() => undefined),
    system?.uptimeS(signal),
    system?.cockpitPort(signal),
  ]);
  const nowMs = Date.parse(world.clock.timestamp());
  return {
    cpuModel: cpuModel ?? null,
    bootedAt: uptime?.known === true ? new Date(nowMs - uptime.value * 1_000).toISOString() : null,
    cockpitPort: cockpit?.known === true ? cockpit.value : null,
  };
}
