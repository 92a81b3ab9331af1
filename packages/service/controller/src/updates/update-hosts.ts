/** Chooses the hosts of an update run, and decides which of them may be away at the same time. */
import { neededHosts, updateOrder, whyHeld } from "@trunkline/scheduler";
import { TrunklineError, currentHostsOf } from "@trunkline/model";
import type { HostName, HostObservation, Snapshot, UpdateRun } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import type { CurrentIntents } from "../state/current-intents.ts";
import type { MaintenanceController } from "../maintenance/maintenance-controller.ts";
import type { StandbyController } from "../power/standby-controller.ts";
import { ownHostOf } from "./own-host.ts";

interface ChoiceOptions {
  readonly world: World;
  readonly intents: CurrentIntents;
  readonly snapshot: () => Snapshot;
  readonly maintenance: MaintenanceController;
  readonly standby: Pick<StandbyController, "phaseOf">;
}

export interface ChosenHosts extends Pick<UpdateRun, "leftOut"> {
  /** In their order. */
  readonly hosts: readonly HostName[];
  /** The host on which the controller runs. */
  readonly own: HostName | undefined;
}

/** True if the host accepts no VMs for another reason than standby. */
function isOutOfService({ intents, standby }: ChoiceOptions, host: HostName): boolean {
  const isAsleep = standby.phaseOf(host) === "asleep";
  return intents.stateOf(host).holds.some(({ by }) => by !== "power" || !isAsleep);
}

/**
 * The controller's own host comes last, because it reboots with the controller.
 * @param named empty: all hosts that can take part.
 * @throws host.unknown, update.refused if a named host cannot take part.
 */
export async function chooseHosts(
  options: ChoiceOptions,
  named: readonly HostName[],
  signal: AbortSignal,
): Promise<ChosenHosts> {
  const { world, standby } = options;
  for (const host of named) world.hypervisor(host);
  const snapshot = options.snapshot();
  const isAsleep = (host: HostName): boolean => standby.phaseOf(host) === "asleep";
  const obstacles = snapshot.hosts.flatMap((host) => {
    const obstacle = obstacleOf(options, host);
    return obstacle === undefined ? [] : [{ host: host.name, ...obstacle }];
  });
  const refused = obstacles.find(({ host }) => named.includes(host));
  if (refused !== undefined) throw new TrunklineError("update.refused", refused.message, { hint: refused.fix });
  const leftOut = named.length > 0 ? [] : obstacles.map(({ host, message }) => ({ host, why: message }));
  const chosen =
    named.length > 0
      ? [...new Set(named)]
      : updateOrder(snapshot, isAsleep).filter((host) => !leftOut.some((one) => one.host === host));
  const awake = chosen.filter((host) => !isAsleep(host));
  const own = await ownHostOf(world, awake, signal);
  const hosts = chosen.toSorted((one, other) => Number(one === own) - Number(other === own));
  return { hosts, own, ...(leftOut.length > 0 && { leftOut }) };
}

function obstacleOf(
  options: ChoiceOptions,
  host: HostObservation,
): { readonly message: string; readonly fix?: string } | undefined {
  const { name, reach } = host;
  if (options.world.inventory.hosts.some((one) => one.name === name && one.software === "none"))
    return {
      message: `the inventory excludes ${name} from updates (software: none)`,
      fix: "Name other hosts, or change the inventory.",
    };
  if (isOutOfService(options, name))
    return whyHeld(host) ?? { message: `${name} accepts no VMs`, fix: "See the reason with: trunkline host list" };
  if (reach.kind === "up" || options.standby.phaseOf(name) === "asleep") return undefined;
  return { message: `${name} does not answer`, fix: "Find the cause with: trunkline doctor" };
}

/** True if the host may be updated beside the current hosts of the run. */
export async function mayJoin(
  { world, maintenance, intents, standby }: ChoiceOptions,
  run: UpdateRun,
  host: HostName,
  signal: AbortSignal,
): Promise<boolean> {
  const current = currentHostsOf(run);
  const away = current.map((one) => one.host);
  const domainOf = (name: HostName): string | undefined =>
    world.inventory.hosts.find((one) => one.name === name)?.domain;
  // Rules that separate VMs by domain count on the other domains.
  if (away.some((one) => domainOf(one) !== domainOf(host))) return false;
  // A host could not return to standby while others are away, because the cluster would need it.
  if (standby.phaseOf(host) === "asleep") return current.every(({ wasAsleep }) => wasAsleep === true);
  // A host accepts VMs for a moment before it returns to standby. These would move twice, and not return.
  if (current.some(({ wasAsleep }) => wasAsleep === true)) return false;
  const guests = away.flatMap((one) => intents.evacuations.get(one)?.vms ?? []);
  if (guests.some(({ target }) => target === host)) return false;
  const fabric = await world.fabricDocument();
  if (fabric !== undefined && neededHosts(fabric, new Set(away)).has(host)) return false;
  if ((await ownHostOf(world, [host], signal)) !== undefined) return false;
  return (await maintenance.preview(host, {}, signal)).blocked.length === 0;
}
