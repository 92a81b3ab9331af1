import type { UpdateOptions, UpdateRun } from "@trunkline/model";

/** Assumed duration of a host's update until a host has shown it. */
export const assumedHostMs = 900_000;

/** Time until a host has its VMs back. Its installation, reboot and check take as long as they did in the last run. */
export function updateDurationMs(
  emptyingMs: number,
  options: Pick<UpdateOptions, "return" | "install">,
  last: Pick<UpdateRun, "hosts" | "options"> | undefined,
): number {
  // A reboot says nothing about the time of an installation.
  const isComparable = options.install === false || last?.options.install !== false;
  const durations = (isComparable ? (last?.hosts ?? []) : [])
    .filter(({ phase, after }) => phase === "done" && after !== null)
    .map(
      ({ tookMs: { installing = 0, rebooting = 0, checking = 0 } }) =>
        (options.install === false ? 0 : installing) + rebooting + checking,
    )
    .toSorted((one, other) => one - other);
  const awayMs = durations[Math.floor(durations.length / 2)] ?? assumedHostMs;
  return awayMs + emptyingMs * (options.return === "home" ? 2 : 1);
}
