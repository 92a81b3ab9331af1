/** Checks the sanlock leases of hosts that were prepared for failover. Other hosts have no finding. */
import { commandLine } from "@trunkline/model";
import { leaseConditionsOf, readLease } from "@trunkline/controller";
import type { LeaseReading } from "@trunkline/controller";
import type { World } from "@trunkline/ports";
import type { Finding, Question } from "./finding.ts";

export function leaseQuestions(world: Pick<World, "inventory" | "leases">): readonly Question[] {
  const ask = async (signal: AbortSignal): Promise<readonly Finding[]> => {
    const answers = world.inventory.hosts.map(async ({ name }) => {
      const manager = world.leases(name);
      // Other checks report hosts that do not answer.
      return manager && (await readLease(name, manager, signal).catch(() => undefined));
    });
    const readings = (await Promise.all(answers)).filter((reading) => reading !== undefined);
    return readings.map((reading) => findingOf(reading, readings));
  };
  return [{ area: "hosts", name: "leases", ask }];
}

function findingOf({ own }: LeaseReading, all: readonly LeaseReading[]): Finding {
  const { host, number, owner, path, warnings = [] } = own;
  const about = { area: "hosts", name: `${host} lease`, isNeeded: false } as const;
  const others = all.filter((other) => other.own.host !== host && other.seen.size > 0);
  const blind = others.filter(({ seen }) => seen.get(number)?.owner !== owner).map((other) => other.own.host);
  const { problem, withinS } = leaseConditionsOf(
    own,
    all.map((reading) => reading.own),
  );
  const message =
    problem ??
    (blind.length > 0 ? `${blind.join(", ")} cannot see its lease, so ${path} may be other storage there` : undefined);
  if (message !== undefined) {
    const consequence = `without a power control, the VMs of ${host} restart only after a person has confirmed that it is off`;
    return {
      ...about,
      state: "missing",
      message,
      consequence,
      fix: commandLine`trunkline failover prepare ${host} --dry-run`,
    };
  }
  if (warnings.length === 0)
    return { ...about, state: "ok", message: `its lease in ${path} would prove within ${withinS} s that it is off` };
  const consequence = `a failover of ${host} may fail, or its watchdog may reset it without need`;
  return { ...about, state: "degraded", message: warnings.join("; "), consequence, fix: "see trunkline help failover" };
}
