/** Describes what would prove that a host is off, how long that takes, and what is missing. Pure. */
import { commandLine } from "@trunkline/model";
import type { HostLease, HostName, HostProtection } from "@trunkline/model";
import { fenceAfterMs, whyNoReset } from "@trunkline/scheduler";
import { failoverLimits } from "./limits.ts";

export interface ProtectionFacts {
  readonly host: HostName;
  /** `untried`: the power control can cut the power, but has not reported the correct state yet. `silent`: it did not answer the last test. */
  readonly power: "trusted" | "untried" | "silent" | "none";
  readonly lease: HostLease | undefined;
  /** Leases of all hosts. */
  readonly leases: readonly HostLease[];
  /** Undefined: the host needs no fencing, as an empty host in maintenance. */
  readonly fencing?: FencingDryRun | "untested" | undefined;
}

export interface FencingDryRun {
  /** What would prevent a power cut or a reset. Null: nothing. */
  readonly obstacle: string | null;
  readonly blindWitnesses: string | null;
}

export function protectionOf({ host, power, lease, leases, fencing }: ProtectionFacts): HostProtection {
  const { obstacle, blindWitnesses } = typeof fencing === "object" ? fencing : {};
  const conditions = lease && leaseConditionsOf(lease, leases);
  const leaseProblem = conditions?.problem;
  const fenceProblem =
    obstacle === null && power !== "trusted" && lease !== undefined ? whyNoReset(lease, lease) : obstacle;
  const ofFencing = {
    ...(typeof fenceProblem === "string" ? { fenceProblem } : {}),
    ...(typeof blindWitnesses === "string" ? { witnessProblem: blindWitnesses } : {}),
    ...(fencing === "untested" ? { isFencingUntested: true } : {}),
  };
  const ofLease = {
    ...(leaseProblem === undefined ? {} : { leaseProblem }),
    ...(lease === undefined ? {} : { warnings: warningsOf(lease) }),
  };
  if (power === "trusted")
    return {
      host,
      by: "power",
      withinS: (fenceAfterMs + failoverLimits.powerProofMs) / 1_000,
      why: null,
      ...ofLease,
      ...ofFencing,
    };
  if (conditions?.isProof === true)
    return { host, by: "lease", withinS: conditions.withinS, why: null, ...ofLease, ...ofFencing };

  return { host, by: "person", withinS: null, why: leaseProblem ?? withoutProof[power], ...ofLease };
}

const withoutProof = {
  untried: "its power control was not verified yet",
  silent: "its power control does not answer",
  none: "it has no power control and no lease",
} as const;

export function leaseConditionsOf(
  lease: HostLease,
  leases: readonly HostLease[],
): { readonly isProof: boolean; readonly withinS: number; readonly problem: string | undefined } {
  const invalid = whyInvalid(lease, leases);
  return {
    isProof: invalid === undefined,
    // Other hosts notice the last renewal up to one interval late.
    withinS: lease.deadAfterS + lease.renewS,
    problem: invalid ?? (lease.isOverdue === true ? overdue : undefined),
  };
}

const overdue = "the host cannot renew its lease, so its watchdog will reset it unless the storage returns";

function whyInvalid(lease: HostLease, leases: readonly HostLease[]): string | undefined {
  if (lease.releasedAt !== undefined) return "its lease is released, because shared storage has failed";
  if (lease.problem !== null) {
    const twin = leases.find(({ host, number }) => host !== lease.host && number === lease.number);
    if (twin === undefined || lease.generation > 0) return lease.problem;
    return `${twin.host} has the same host number ${lease.number}. Run: ${commandLine`trunkline failover prepare ${lease.host}`}`;
  }
  const hasWitness = leases.some(({ host, generation }) => host !== lease.host && generation > 0);
  return hasWitness ? undefined : "no other host has a lease, so no host could report its lease as dead";
}

const warningsOf = ({ host, warnings = [], watchdogTriedAt }: HostLease): readonly string[] =>
  watchdogTriedAt === undefined
    ? [
        ...warnings,
        `its watchdog was never tried. In maintenance, run: ${commandLine`trunkline failover prepare --try-watchdog ${host}`}`,
      ]
    : warnings;
