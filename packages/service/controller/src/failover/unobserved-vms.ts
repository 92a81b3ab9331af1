/** Records in a host's failure which VMs may have changed without the controller's knowledge. Pure. */
import type { HostFailure, Moment, VmId } from "@trunkline/model";

const limits = {
  /** A silent host may show signs of life for this long, as it does during its shutdown, and still count as observed. */
  silentLifeMs: 120_000,
} as const;

export const withUnobserved = (failure: HostFailure, vms: readonly VmId[], until: string): HostFailure =>
  vms.length === 0 ? failure : { ...failure, unobserved: { until, vms: [...new Set(vms)] } };

export const withoutUnobserved = (failure: HostFailure, accepted: ReadonlySet<VmId>): HostFailure => ({
  ...failure,
  unobserved: failure.unobserved && {
    ...failure.unobserved,
    vms: failure.unobserved.vms.filter((vm) => !accepted.has(vm)),
  },
});

/** True while the VMs of a silent host are known to run on, and Trunkline has not begun to end them. */
export const runsUnobserved = ({ isAlive, phase }: HostFailure): boolean =>
  isAlive === true && (phase === "silent" || phase === "suspect" || phase === "unproven");

/** True if this step ends a long time in which the host ran but did not answer. */
export const endsUnobservedRun = (before: HostFailure, after: HostFailure, { at, timeline }: Moment): boolean =>
  runsUnobserved(before) && !runsUnobserved(after) && timeline.msBetween(before.silentSince, at) > limits.silentLifeMs;
