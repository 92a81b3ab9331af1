/**
 * Steps of a host's record. Pure.
 *
 * INVARIANTS
 * - Each owner adds and removes only its own holds.
 * - Power management and failover hold the host exactly while their states require it.
 * - A host is evacuated only while a maintenance hold exists.
 */
import type { ClusterEvent, EvacuatedVm, HostRecord, NetworkLoss } from "@trunkline/model";
import { beginEvacuation } from "../evacuation/steps.ts";
import type { EvacuationOptions } from "../evacuation/steps.ts";
import {
  failoverHold,
  hostStateOf,
  maintenanceHold,
  networkActor,
  networkHold,
  powerHold,
  quarantineIn,
  updateHold,
  withHold,
  withoutHold,
} from "./record.ts";
import { failoverTaskId, endsMaintenance, calendar } from "@trunkline/model";

export type RecordPart =
  | "evacuation"
  | "standby"
  | "failure"
  | "powerTrust"
  | "lease"
  | "networkLoss"
  | "away"
  | "boot"
  | "addresses"
  | "witnesses"
  | "diskPauses"
  | "starters"
  | "otherMark";

/** Replaces a part of the record, and the hold that depends on the part. */
export function withPart<Part extends RecordPart>(
  record: HostRecord,
  part: Part,
  value: HostRecord[Part] | undefined,
): HostRecord {
  const isHeld = record.holds.some(({ kind }) => kind === "maintenance");
  if (part === "evacuation" && !isHeld) return record;
  const changed: HostRecord = { ...record, [part]: value };
  if (part === "standby") {
    const hold = changed.standby && powerHold(changed.standby);
    return hold === undefined ? withoutHold(changed, "power", "maintenance") : withHold(changed, hold);
  }
  if (part === "networkLoss") {
    const { networkLoss } = changed;
    return networkLoss === undefined
      ? withoutHold(changed, "network", "maintenance")
      : withHold(changed, networkHold(networkLoss));
  }
  if (part === "failure") {
    const hold = changed.failure && failoverHold(changed.failure);
    return hold === undefined ? withoutHold(changed, "failover", "quarantine") : withHold(changed, hold);
  }
  return changed;
}

/**
 * Starts or repeats the evacuation for an operator. A pending standby is cancelled.
 * @param hasActiveVms other tools can start VMs on the host after its evacuation is done.
 */
export function enterMaintenance(
  record: HostRecord,
  actor: string,
  at: string,
  options: EvacuationOptions = {},
  hasActiveVms = false,
): HostRecord {
  const isHeld = record.holds.some(({ by, kind }) => by === "operator" && kind === "maintenance");
  const closed = isHeld ? record : withHold(record, maintenanceHold(record.host, actor, at));
  const isRefilled = hasActiveVms && record.evacuation?.state === "done";
  const held = (isRefilled ? withNewEvacuation : withEvacuation)(closed, actor, at, options);
  const { standby } = held;
  if (standby === undefined || standby.phase === "awake") return held;
  const phase = standby.phase === "emptying" ? "awake" : standby.phase;
  return withPart(held, "standby", { ...standby, phase, staysInMaintenance: true });
}

/** Keeps an evacuation that is running or done, unless this request may move more VMs. */
export function withEvacuation(
  record: HostRecord,
  actor: string,
  at: string,
  options: EvacuationOptions = {},
): HostRecord {
  const { evacuation } = record;
  const movesMore =
    (options.movesStopped === true && evacuation?.movesStopped !== true) ||
    (options.copiesDisks === true && evacuation?.copiesDisks !== true) ||
    (options.shutDown ?? []).some((vm) => evacuation?.shutDown?.includes(vm) !== true);
  if (evacuation !== undefined && evacuation.state !== "stuck" && !movesMore) return record;
  return withNewEvacuation(record, actor, at, options);
}

/** Empties the host again if VMs were started there since its last evacuation. */
export type UpdateEvacuation = Pick<EvacuationOptions, "lastChoices" | "parent" | "stopsLast">;

export function withUpdateHold(
  record: HostRecord,
  actor: string,
  at: string,
  { lastChoices = [], parent, stopsLast }: UpdateEvacuation = {},
): HostRecord {
  const held = withHold(record, updateHold(actor, at));
  if (held.evacuation?.state !== "running" || held.evacuation.isOptional === true)
    return withNewEvacuation(held, actor, at, {
      copiesDisks: true,
      lastChoices,
      parent,
      ...(stopsLast && { stopsLast }),
    });
  return stopsLast === undefined ? held : withPart(held, "evacuation", { ...held.evacuation, stopsLast });
}

export function withCutOff(record: HostRecord, loss: NetworkLoss, at: string): HostRecord {
  const held = withPart(record, "networkLoss", loss);
  const isOnlyForStandby = held.evacuation?.isOptional === true && held.evacuation.state !== "done";
  return held.evacuation === undefined || isOnlyForStandby
    ? withNewEvacuation(held, networkActor, at, { copiesDisks: true })
    : held;
}

function withNewEvacuation(record: HostRecord, actor: string, at: string, options: EvacuationOptions): HostRecord {
  // Keeps the VMs of the earlier evacuation, so that migrated VMs can return and VMs that were shut down start again.
  const vms = (record.evacuation?.vms ?? []).flatMap((vm): readonly EvacuatedVm[] => {
    if (vm.state === "moved" || vm.state === "moving") return [vm];
    return vm.shutDownAt === undefined ? [] : [{ ...vm, state: "waiting", attempts: 0, refusedBy: undefined }];
  });
  return withPart(record, "evacuation", { ...beginEvacuation(record.host, actor, at, options), vms });
}

/**
 * Returns the events that tell users about a change.
 * @param by user who ended maintenance or quarantine.
 */
/** @param by user who ends a hold. Default: the one who requested the hold. */
export function recordEvents(before: HostRecord, after: HostRecord, at: string, by?: string): readonly ClusterEvent[] {
  const { host, standby, evacuation, failure } = after;
  const events: ClusterEvent[] = [];
  if (standby !== undefined && standby.phase !== (before.standby?.phase ?? "awake"))
    events.push({ kind: "standby", host, phase: standby.phase, why: standby.why });
  if (evacuation !== undefined && evacuation !== before.evacuation) events.push({ kind: "evacuation", evacuation });
  // Only a quarantine ends with time.
  const now = { at, timeline: calendar };
  const { maintenance } = hostStateOf(after, now);
  if (maintenance !== hostStateOf(before, now).maintenance)
    events.push({
      kind: "maintenance",
      host,
      maintenance,
      ...(maintenance === "no" ? { by: endsMaintenance(before, by) } : {}),
    });
  // Clients that wait for the evacuation expect the end of maintenance first.
  if (evacuation === undefined && before.evacuation?.state === "running")
    events.push({ kind: "evacuation", evacuation: { ...before.evacuation, state: "cancelled" } });
  const [quarantine, lastQuarantine] = [after, before].map(({ holds }) =>
    quarantineIn(
      host,
      holds.filter(({ by }) => by !== "failover"),
    ),
  );
  if (JSON.stringify(quarantine) !== JSON.stringify(lastQuarantine))
    events.push(
      quarantine === undefined
        ? { kind: "quarantine", host, quarantine: null, by }
        : { kind: "quarantine", host, quarantine },
    );
  // Silent hosts often answer again before anything happens.
  if (failure !== undefined && failure.phase !== before.failure?.phase && failure.phase !== "silent")
    events.push({
      kind: "host-failure",
      host,
      phase: failure.phase,
      why: failure.why,
      stepOf: failoverTaskId(failure),
    });
  return events;
}
