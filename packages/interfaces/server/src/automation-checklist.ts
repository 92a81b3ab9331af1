/** Collects the facts for the setup steps. */
import type { ConfigValue } from "@trunkline/config";
import { setupSteps, unreadSwitches } from "@trunkline/model";
import type { AutomationStep } from "@trunkline/model";
import type { HandlerContext } from "./call.ts";

export async function automationChecklist(
  plane: HandlerContext["plane"],
  settings: readonly ConfigValue[],
): Promise<readonly AutomationStep[]> {
  const all = plane.cluster.snapshot().hosts;
  const own = all.filter(({ manager }) => manager === undefined);
  const [{ index }, moves, standbys] = await Promise.all([
    plane.fabric.health(),
    plane.moves.page({ isOver: true, limit: 1 }),
    Promise.all(own.map(async ({ name }) => await plane.hosts.standby(name))),
  ]);
  const controlled = new Set(
    plane.powerControls.list().flatMap(({ host, controls }) => (controls.length > 0 ? host : [])),
  );
  const leased = new Set(plane.failover.status().protection?.flatMap(({ host, by }) => (by === "lease" ? host : [])));
  const modeOf = (group: string): string => String(settings.find(({ path }) => path === `${group}.automation`)?.value);
  const automation = plane.automation.current();
  return setupSteps({
    hosts: standbys.map(({ host, lastExit }) => ({
      name: host,
      hasPowerControl: controlled.has(host),
      hasLease: leased.has(host),
      hasWoken: lastExit?.outcome === "succeeded",
    })),
    managedHosts: all.length - own.length,
    switches:
      index?.fabric.devices.filter(({ kind, name }) => kind === "switch" && name !== unreadSwitches).length ?? 0,
    hasMigrated: moves.length > 0,
    isTrafficMeasured: plane.traffic.status().isOn,
    pausedBy: automation.paused ? automation.by : undefined,
    channels: plane.alarms.channels(),
    modes: { balance: modeOf("balance"), failover: modeOf("failover"), power: modeOf("power") },
  });
}
