/** Decides if a host accepts VMs, and if not, why and what ends this. Pure. */
import { isInStandby, TrunklineError } from "@trunkline/model";
import type { CheckResult, HostHold, HostObservation } from "@trunkline/model";
import { maintenanceHold, quarantineHold } from "./record.ts";

type Held = Pick<HostObservation, "name" | "maintenance" | "quarantine" | "holds">;

/** False also if the host's manager is silent, because the host's data is then old. */
export const hasCurrentData = ({ reach, manager }: HostObservation): boolean =>
  reach.kind === "up" && manager?.silentSince === undefined;

/** Returns a host in standby as it will be after waking. */
export function asIfAwake({ standby, ...host }: HostObservation): HostObservation {
  const known = host.figures ?? standby?.size ?? null;
  const holds = host.holds?.filter(({ by }) => by !== "power");
  return {
    ...host,
    reach: { kind: "up" },
    maintenance: holds?.some(({ kind }) => kind === "maintenance") === true ? host.maintenance : "no",
    holds,
    figures:
      known === null || host.reach.kind === "up"
        ? known
        : { ...known, cpuUsedRatio: 0, memoryFreeMiB: known.memoryMiB },
  };
}

/** @returns the reason why the host accepts no VMs, or undefined. */
export function whyUnavailable(host: HostObservation): CheckResult | undefined {
  const { name, reach, figures, manager } = host;
  const asleep = isInStandby(host) ? whyHeld(host) : undefined;
  if (asleep !== undefined) return asleep;
  if (manager !== undefined && (manager.silentSince !== undefined || reach.kind === "unreachable"))
    return {
      rule: "target-reachable",
      severity: "block",
      subject: name,
      message: `there is no current data of ${name}: ${reach.kind === "unreachable" ? reach.why : `its manager ${manager.name} cannot be read`}`,
      fix: "show the state of the manager with: trunkline manager list",
    };
  if (reach.kind === "unreachable")
    return {
      rule: "target-reachable",
      severity: "block",
      subject: name,
      message: `libvirt on ${name} has not answered since ${reach.since}: ${reach.why}`,
      fix: `check that libvirtd runs on ${name} and that its URI works`,
    };
  if (reach.kind === "not-asked-yet" || figures === null)
    return { rule: "target-reachable", severity: "block", subject: name, message: `${name} has not been checked yet` };
  return whyHeld(host);
}

/** Ignores if the host answers, because the checks of a move examine that in more detail. */
export function whyHeld(host: Held): CheckResult | undefined {
  const [hold] = holdsOf(host);
  if (hold === undefined) return undefined;
  const { name } = host;
  return { rule: `target-${hold.kind}`, severity: "block", subject: name, message: textOf(name, hold), fix: hold.fix };
}

export function refuseHeld(host: Held): void {
  const [hold] = holdsOf(host);
  if (hold === undefined) return;
  const { name } = host;
  throw new TrunklineError(`host.in-${hold.kind}`, textOf(name, hold), {
    details: { host: name },
    hint: `Choose another host, or end this: ${hold.fix}`,
  });
}

const textOf = (name: string, { by, kind, why }: HostHold): string =>
  by === "power" ? `${name} accepts no VMs: ${why}` : `${name} is in ${kind} and accepts no VMs: ${why}`;

/** Snapshots that earlier versions have saved contain no holds. */
function holdsOf({ name, maintenance, quarantine, holds }: Held): readonly HostHold[] {
  if (holds !== undefined) return holds;
  return [
    ...(maintenance === "no" ? [] : [maintenanceHold(name, "an operator", "")]),
    ...(quarantine === undefined ? [] : [quarantineHold("operator", quarantine)]),
  ];
}
