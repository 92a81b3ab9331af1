/** The measured load of a link over time, with the migrations that concerned the link. */
import { endName, linkId } from "@trunkline/fabric";
import { TrunklineError } from "@trunkline/model";
import type { LinkHistory, LoadSpan } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { Clock, Store } from "@trunkline/ports";
import type { ControlPlane } from "../plane/control-plane.ts";

export interface HistorySources {
  readonly plane: Pick<ControlPlane, "cluster" | "loads" | "moves">;
  readonly store: Pick<Store, "loads">;
  readonly clock: Pick<Clock, "timestamp">;
}

/** @throws fabric.unknown. */
export async function linkHistory(
  { plane, store, clock }: HistorySources,
  { port, span }: { readonly port: string; readonly span: LoadSpan },
): Promise<LinkHistory> {
  const found = plane.cluster.snapshot().links?.find(({ a, b }) => endName(a) === port || endName(b) === port);
  if (found === undefined)
    throw new TrunklineError("fabric.unknown", `no working link ends at ${port}`, {
      hint: "Write DEVICE/PORT. This lists the links: trunkline network load --all --verbose",
    });
  const link = linkId(found);
  const [near, far] = endName(found.a) === port ? [found.a, found.b] : [found.b, found.a];
  const isFirst = endName(near) < endName(far);
  const samples =
    span === "hour" ? plane.loads.ofLink(link) : await store.loads.of({ link }, span, Date.parse(clock.timestamp()));
  const since = samples[0]?.at ?? clock.timestamp();
  const moves = await plane.moves.page({ isOver: true, limit: sharedLimits.journalRows });
  const migrations = moves.flatMap(({ request: { id, vmName, source, target }, changedAt, report }) => {
    const { links = [], loads = [] } = report?.network ?? {};
    const isConcerned = report?.outcome !== "refused" && [...links, ...loads].some((one) => one.link === link);
    return isConcerned && changedAt >= since ? [{ id, vm: vmName, source, target, endedAt: changedAt }] : [];
  });
  return {
    link,
    from: near.device,
    to: far.device,
    capacityBps: found.capacityBps ?? null,
    items: samples.map(({ at, txBps, rxBps }) => ({
      at,
      forwardBps: isFirst ? txBps : rxBps,
      reverseBps: isFirst ? rxBps : txBps,
    })),
    migrations: migrations.toSorted((one, other) => Date.parse(one.endedAt) - Date.parse(other.endedAt)),
  };
}
