import type { UpdateRun, UpdatedHost, Moment } from "@trunkline/model";
import { continuedHost, inUpdatePhase, stoppedHost } from "./host-steps.ts";
import type { HostUpdateStep } from "./host-steps.ts";
import { unconfirmedRemovals } from "./need.ts";
import { currentHostsOf } from "@trunkline/model";

/**
 * Ends the run, or begins its next host if no other host is being updated.
 * @param heldBack why no host may leave service now. null: nothing speaks against it.
 */
export function nextRunStep(run: UpdateRun, now: Moment, heldBack: string | null): UpdateRun {
  if (run.state !== "running" || currentHostsOf(run).length > 0) return run;
  const failed = run.hosts.find(({ phase }) => phase === "failed");
  if (failed !== undefined) return { ...run, state: "stopped", why: `${failed.host}: ${failed.why ?? "it failed"}` };
  const next = run.hosts.find(({ phase }) => phase === "waiting");
  if (next === undefined) {
    const late = run.stoppedBy === null ? null : `${run.stoppedBy} stopped the run, but its last host had to finish`;
    return { ...run, state: "completed", why: late };
  }
  if (run.stoppedBy !== null) return { ...run, state: "stopped", why: `stopped by ${run.stoppedBy}` };
  const updated = updatedHosts(run);
  const { pause } = run.options;
  if (updated > run.continuedAfter && (pause === "each" || (pause === "first" && run.continuedAfter === 0)))
    return { ...run, state: "paused", why: "look at the updated host, then continue" };
  return withHost(run, heldBack === null ? inUpdatePhase(next, "preparing", now) : { ...next, why: heldBack });
}

/**
 * Applies the next step of each host that is being updated. The run pauses only if every step requests a pause.
 * Otherwise a step that requests one is not applied, so the next round repeats the request.
 */
export function runAfterSteps(run: UpdateRun, steps: readonly HostUpdateStep[]): UpdateRun {
  const pauses = steps.flatMap(({ host, pause }) => (pause === undefined ? [] : [`${host.host}: ${pause}`]));
  const isPaused = pauses.length === steps.length;
  const hosts = run.hosts.map((before) => {
    const step = steps.find(({ host }) => host.host === before.host);
    if (step === undefined) return before;
    return isPaused || step.pause === undefined ? step.host : { ...before, why: step.pause };
  });
  return isPaused ? { ...run, hosts, state: "paused", why: pauses.join("; ") } : { ...run, hosts };
}

/**
 * The next host, if it may be updated beside the current ones. These must be empty, and their VMs must not be on the way
 * back, because a VM that leaves a second host would return to that one.
 */
export function hostToAdd(run: UpdateRun): UpdatedHost | undefined {
  const { options, hosts, stoppedBy, state } = run;
  const current = currentHostsOf(run);
  const isFull = current.length === 0 || current.length >= (options.atOnce ?? 1);
  const isHeldBack = options.pause !== undefined || stoppedBy !== null || hosts.some(({ phase }) => phase === "failed");
  const isMoving = current.some(({ phase }) => phase === "preparing" || phase === "emptying" || phase === "returning");
  if (state !== "running" || isFull || isHeldBack || isMoving) return undefined;
  return hosts.find(({ phase }) => phase === "waiting");
}

/** Also confirms the removals for which the run has paused, for all of its hosts. */
export function continuedRun(run: UpdateRun, now: Moment): UpdateRun {
  const asked = run.state === "paused" ? run.hosts.filter(({ phase }) => phase === "preparing") : [];
  const confirmed = asked.flatMap(({ removes = [] }) => unconfirmedRemovals(removes, run.options));
  const allowRemoval = [...new Set([...(run.options.allowRemoval ?? []), ...confirmed])];
  const options = confirmed.length === 0 ? run.options : { ...run.options, allowRemoval };
  const hosts = run.hosts.map((host) => continuedHost(host, now));
  return { ...run, options, state: "running", why: null, stoppedBy: null, continuedAfter: updatedHosts(run), hosts };
}

/** The current host finishes its update, unless nothing was installed yet. */
export const stoppedRun = (run: UpdateRun, by: string, now: Moment): UpdateRun => ({
  ...run,
  state: "running",
  why: null,
  stoppedBy: by,
  hosts: run.hosts.map((host) => stoppedHost(host, now)),
});

export const withHost = (run: UpdateRun, host: UpdatedHost): UpdateRun => ({
  ...run,
  hosts: run.hosts.map((other) => (other.host === host.host ? host : other)),
});

const updatedHosts = ({ hosts }: UpdateRun): number =>
  hosts.filter(({ phase, after }) => phase === "done" && after !== null).length;
