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
  const [{ index }, moves, drill, standbys] = await Promise.all([
    plane.fabric.health(),
    plane.moves.page({ isOver: true, limit: 1 }),
    plane.drills.isPossible ? plane.drills.lastTask().then((task) => task ?? null) : undefined,
    Promise.all(own.map(async ({ name }) => await plane.hosts.standby(name))),
  ]);
  const controlled = new Set(
    plane.powerControls.list().flatMap(({ host, controls }) => (controls.length > 0 ? host : [])),
  );
  const { protection = [] } = plane.failover.status();
  const unfenced = new Set(
    protection.flatMap(({ host, fenceProblem }) => (fenceProblem?.includes("--migration-address") ? host : [])),
  );
  const skipped = settings.find(({ path }) => path === "setup.skipped")?.value;
  const leased = new Set(protection.flatMap(({ host, by }) => (by === "lease" ? host : [])));
  const modeOf = (group: string): string => String(settings.find(({ path }) => path === `${group}.automation`)?.value);
  const automation = plane.automation.current();
  return setupSteps({
    hosts: standbys.map(({ host, lastExit }) => ({
      name: host,
      hasPowerControl: controlled.has(host),
      hasLease: leased.has(host),
      hasWoken: lastExit?.outcome === "succeeded",
      isFencingUntested: protection.find((one) => one.host === host)?.isFencingUntested,
      proposedAddress: unfenced.has(host) ? plane.hosts.proposedMigrationAddress(host) : undefined,
    })),
    managedHosts: all.length - own.length,
    switches:
      index?.fabric.devices.filter(({ kind, name }) => kind === "switch" && name !== unreadSwitches).length ?? 0,
    drill,
    skipped: typeof skipped === "object" && skipped !== null ? skipped : [],
    hasMigrated: moves.length > 0,
    isTrafficMeasured: plane.traffic.status().isOn,
    pausedBy: automation.paused ? automation.by : undefined,
    channels: plane.alarms.channels(),
    modes: { balance: modeOf("balance"), failover: modeOf("failover"), power: modeOf("power") },
  });
}
