import { blockJobType } from "@trunkline/libvirt";
import type { Connection, EventKind, LibvirtEvent, LifecycleEvent, LifecycleEventName } from "@trunkline/libvirt";
import type { HypervisorEvent } from "@trunkline/ports";
import { vmId } from "@trunkline/model";
import { remoteCodeOf } from "./errors.ts";
import { figuresOf } from "./figures.ts";
import { StopReasons } from "./stop-reasons.ts";

/**
 * Converts libvirt's events. Events that can change cached data of a VM (definition, hardware, existence) become
 * "changed". Events without a use are dropped.
 */
function hypervisorEventOf(event: LibvirtEvent, stops: StopReasons): HypervisorEvent | undefined {
  switch (event.kind) {
    case "lifecycle":
      return lifecycleEventOf(event, stops);
    case "migration-iteration":
      return { kind: "round", vm: vmId(event.dom.uuid), round: event.iteration };
    case "job-completed":
      return { kind: "transfer-completed", vm: vmId(event.dom.uuid), figures: figuresOf(event.params) };
    case "block-job-2":
      return blockJobEventOf(event);
    case "device-added":
    case "device-removed":
      return { kind: "changed", vm: vmId(event.dom.uuid) };
    default:
      return undefined;
  }
}

function lifecycleEventOf({ event, detail, dom }: LifecycleEvent, stops: StopReasons): HypervisorEvent {
  const vm = vmId(dom.uuid);
  stops.record(vm, event, detail);
  switch (event) {
    case "started":
    case "suspended":
    case "resumed":
      return { kind: event, vm, byMigration: byMigration.get(event) === detail };
    case "stopped":
      return { kind: event, vm, byMigration: byMigration.get(event) === detail, reason: stops.take(vm, detail) };
    // A guest that shuts down still runs, and a crashed guest may remain. So the host must be queried for the state.
    case "shutdown":
    case "crashed":
    case "pmsuspended":
    case "defined":
    case "undefined":
      return { kind: "changed", vm };
    default:
      return event satisfies never;
  }
}

/** A completed block copy or commit replaces a disk image. A backup changes nothing. */
function blockJobEventOf({
  dom,
  device,
  type,
}: Extract<LibvirtEvent, { kind: "block-job-2" }>): HypervisorEvent | undefined {
  if (type === blockJobType.backup) return undefined;
  return { kind: "disks-changed", vm: vmId(dom.uuid), why: `its disk ${device} was copied or committed` };
}

/** Event details that mean "by a migration" (virDomainEventStartedDetailType and similar types). */
const byMigration: ReadonlyMap<LifecycleEventName, number> = new Map([
  ["started", 1],
  ["suspended", 1],
  ["resumed", 1],
  ["stopped", 3],
]);

export async function watchEvents(
  connection: Connection,
  listener: (event: HypervisorEvent) => void,
  signal: AbortSignal,
): Promise<() => void> {
  let isWatching = true;
  const stops = new StopReasons();
  const stop = connection.onEvent((event: LibvirtEvent) => {
    const translated = hypervisorEventOf(event, stops);
    if (translated !== undefined) listener(translated);
  });
  await connection.registerEvents(["lifecycle"], { signal });
  await Promise.all(optionalEvents.map(async (kind) => await registerIfKnown(connection, kind, signal)));
  void connection.closed.then((reason) => {
    if (isWatching) listener({ kind: "connection-lost", why: reason.message });
  });
  return () => {
    isWatching = false;
    stop();
  };
}

/** Events that old versions of libvirt may not support. Other events still work without them. */
const optionalEvents = [
  "migration-iteration",
  "job-completed",
  "block-job-2",
  "device-added",
  "device-removed",
] as const;

async function registerIfKnown(connection: Connection, kind: EventKind, signal: AbortSignal): Promise<void> {
  try {
    await connection.registerEvents([kind], { signal });
  } catch (error) {
    if (remoteCodeOf(error) === undefined) throw error;
  }
}
