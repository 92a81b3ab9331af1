/** Tells the known network, the known storage and the list of problems what has changed. */
import type { ClusterEvent, HostName } from "@trunkline/model";
import type { EventLog, HypervisorEvent } from "@trunkline/ports";
import type { Parts } from "./components.ts";
import type { Signal } from "./concurrency/signal.ts";
import type { InformedWorld } from "./knowledge/knowledge.ts";
import { sentBytes } from "./moves/copy/sent-bytes.ts";
import type { MoveEvents } from "./state/move-events.ts";
import type { UnfinishedMoves } from "./state/unfinished-moves.ts";

export interface ViewParts extends Pick<
  Parts,
  "fabric" | "storage" | "problems" | "network" | "readiness" | "failover" | "managed"
> {
  readonly world: InformedWorld;
  readonly events: Pick<EventLog, "onAppend">;
  readonly hostEvents: Signal<{ readonly host: HostName; readonly event: HypervisorEvent }>;
  readonly moveEvents: MoveEvents;
  readonly unfinished: UnfinishedMoves;
}

/** These events report progress, or follow from the list of problems. */
const withoutProblems: ReadonlySet<ClusterEvent["kind"]> = new Set([
  "move",
  "move-checked",
  "move-remark",
  "batch",
  "bulk-task",
  "alarm",
  "problems",
]);

export function keepViews(parts: ViewParts): void {
  const { world, fabric, storage, problems, network, readiness, failover, unfinished } = parts;
  const { known } = fabric;
  const renew = (): void => {
    fabric.outdate();
    problems.check();
  };
  const outdate = (hosts: readonly HostName[]): void => {
    known.outdate(hosts);
    storage.known.outdate(hosts);
  };
  network.observed.listen((switches) => known.poll(switches));
  for (const signal of [known.wasRead, readiness.tested]) signal.listen(renew);
  for (const signal of [failover.planned, failover.audits.worsened]) signal.listen(() => problems.check());
  parts.managed.changed.listen(renew);
  world.knowledge.networks.changed.listen(() => {
    // A check that has found a gap may have read newer ports.
    known.outdate();
    renew();
  });
  parts.hostEvents.listen(({ host, event }) => {
    if (event.kind === "changed") known.descriptions.outdate(event.vm);
    if (event.kind === "changed" || event.kind === "disks-changed") storage.known.outdate([host]);
  });
  parts.events.onAppend(({ event }) => {
    if (event.kind === "vm" || event.kind === "host") outdate([event.host]);
    else if (event.kind === "host-reach" && event.reach.kind === "up") outdate([event.host]);
    else if (event.kind === "disk-move" && event.phase === "completed") storage.known.outdateSpace(event.host);
    else if (event.kind === "disk-move") storage.known.outdate([event.host]);
    else if (event.kind === "action") known.outdate();
    if (!withoutProblems.has(event.kind)) renew();
  });
  parts.moveEvents.progress.listen(({ move, progress }) => {
    const request = unfinished.running.get(move)?.request;
    if (request !== undefined) network.noteProgress(request, sentBytes(progress), progress.elapsedMs);
  });
}
