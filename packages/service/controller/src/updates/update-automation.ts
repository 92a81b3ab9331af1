/** Starts an update run by itself if hosts have updates. Each of these runs waits for an operator after its first host. */
import { isWithinHours } from "@trunkline/scheduler";
import { messageOf } from "@trunkline/model";
import type { Snapshot, UpdateOptions } from "@trunkline/model";
import { repeat, msSince } from "@trunkline/ports";
import type { ServiceLog, World } from "@trunkline/ports";
import type { UpdateConfig } from "./update-config.ts";
import type { UpdatePlane } from "../plane/update-plane.ts";

const limits = {
  pollMs: 1_800_000,
  /** A run that changed nothing is not repeated in the same night. */
  restMs: 72_000_000,
} as const;

const options: UpdateOptions = { pause: "first", return: "home", reboot: "needed" };

export interface UpdateAutomationOptions {
  readonly world: World;
  readonly snapshot: () => Snapshot;
  readonly settings: UpdateConfig;
  readonly updates: UpdatePlane;
  readonly log: ServiceLog;
}

export async function watchUpdates(given: UpdateAutomationOptions, signal: AbortSignal): Promise<void> {
  const { world, settings, log } = given;
  if (settings.automation !== "automatic") return;
  const onError = (error: unknown): void => log.warn(`could not look for host updates: ${messageOf(error)}`);
  const poll = async (): Promise<void> => await startUpdates(given, signal);
  await repeat(poll, { clock: world.clock, signal, pauseMs: limits.pollMs, isLater: true, onError });
}

async function startUpdates(
  { world, snapshot, settings, updates, log }: UpdateAutomationOptions,
  signal: AbortSignal,
): Promise<void> {
  const at = world.clock.timestamp();
  if (snapshot().automation.paused || !isWithinHours(settings.hours, settings.timeZone, at)) return;
  const [last] = await updates.list(1);
  const isRecent =
    last !== undefined && last.options.install !== false && msSince(world.clock, last.requestedAt) < limits.restMs;
  // An operator decides about runs that were paused or stopped.
  if (isRecent || (last !== undefined && last.state !== "completed")) return;
  const plan = await updates.preview({ hosts: [], options }, signal);
  // Hosts with an update command are always due, so they would reboot in every window.
  const byCommand = world.inventory.hosts.flatMap(({ name, software }) => (typeof software === "object" ? [name] : []));
  const due = plan.hosts
    .filter(({ host, isDue, problems }) => isDue && problems.length === 0 && !byCommand.includes(host))
    .map(({ host }) => host);
  if (due.length === 0) return;
  log.info(`starting the updates of ${due.join(", ")}`);
  await updates.begin({ hosts: due, options }, "trunkline");
}
