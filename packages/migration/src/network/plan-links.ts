/** Predicts the load of the links before, during and after several migrations. */
import { indexFabric, loadOverTime } from "@trunkline/fabric";
import type { Endpoint, Fabric, FabricIndex, LinkView, TimedMove } from "@trunkline/fabric";
import type { PlannedLink, PlannedMove, VmObservation } from "@trunkline/model";

export type ScheduledMove = Pick<PlannedMove, "vm" | "name" | "target" | "predicted"> &
  Pick<TimedMove, "startMs" | "wave">;

type MovedVm = Pick<VmObservation, "id" | "name" | "host" | "power" | "txBps" | "rxBps">;

/** Returns each direction of a link whose load changes, the busiest first. */
export function planLinks(
  fabric: Fabric,
  observed: readonly MovedVm[],
  moves: readonly ScheduledMove[],
): readonly PlannedLink[] {
  const targets = new Map(moves.map(({ vm, target }) => [vm, target]));
  const vms = observed.filter(({ id, host }) => targets.has(id) && targets.get(id) !== host);
  const index = indexFabric(withEndpoints(fabric, vms));
  const timed = moves.flatMap(({ name, target, predicted: { bytes, totalMs }, startMs, wave }): readonly TimedMove[] =>
    bytes > 0 && totalMs > 0
      ? [{ endpoint: name, target, bytes, maxRateBps: (bytes * 8_000) / totalMs, startMs, wave }]
      : [],
  );
  const simulated = new Map(loadOverTime(index, { moves: timed }).links.map((one) => [keyOf(one.link, one.from), one]));
  const running = vms.filter(({ power }) => power === "running");
  const shifts = uplinkShifts(index, running, (vm) => targets.get(vm.id) ?? vm.host);
  const withFlows = new Set(fabric.flows.flatMap(({ from, to }) => [from, to]));
  // Beyond the uplinks, only described flows tell where the traffic of a VM goes.
  const isDescribed = running.every(({ name, txBps, rxBps }) => withFlows.has(name) || (txBps === 0 && rxBps === 0));
  const links = fabric.devices.flatMap(({ name }) =>
    index.linksOf(name).flatMap((view): readonly PlannedLink[] => {
      const key = keyOf(view.id, name);
      const [load, shiftBps, measuredBps] = [simulated.get(key), shifts.get(key), measuredOf(view)];
      if (load === undefined && (measuredBps === null || (shiftBps ?? 0) === 0)) return [];
      const beforeBps = measuredBps ?? (fabric.flows.length > 0 ? (load?.baseBps ?? null) : null);
      const ofFlows = beforeBps === null || !isDescribed ? null : (load?.afterBps ?? beforeBps);
      const afterBps =
        measuredBps !== null && typeof shiftBps === "number" ? Math.max(0, measuredBps + shiftBps) : ofFlows;
      const peakBps = Math.max(load?.peakBps ?? 0, beforeBps ?? 0, afterBps ?? 0);
      const capacityBps = view.capacityBps ?? null;
      return [{ link: view.id, from: name, to: view.far.device, capacityBps, beforeBps, peakBps, afterBps }];
    }),
  );
  const ratioOf = ({ peakBps, capacityBps }: PlannedLink): number => peakBps / (capacityBps ?? Infinity);
  return links.toSorted((one, other) => ratioOf(other) - ratioOf(one) || other.peakBps - one.peakBps);
}

const keyOf = (link: string, from: string): string => `${link} ${from}`;

const measuredOf = ({ link: { a, measured }, near }: LinkView): number | null =>
  (near.device === a.device ? measured?.fromABps : measured?.fromBBps) ?? null;

/** The path of a migration depends only on the hosts, so VMs that the fabric lacks need no NICs. */
function withEndpoints(fabric: Fabric, vms: readonly MovedVm[]): Fabric {
  const known = new Set(fabric.endpoints.map(({ name }) => name));
  const missing = vms
    .filter(({ name }) => !known.has(name))
    .map(({ name, host }): Endpoint => ({ name, kind: "vm", device: host, nics: [] }));
  return missing.length === 0 ? fabric : { ...fabric, endpoints: [...fabric.endpoints, ...missing] };
}

/**
 * Returns how the measured traffic of the VMs changes the load of their hosts' uplinks, assuming that all uplinks of a
 * host share it evenly. null: the traffic of a VM is unknown.
 */
function uplinkShifts(
  index: FabricIndex,
  vms: readonly MovedVm[],
  targetOf: (vm: MovedVm) => string,
): ReadonlyMap<string, number | null> {
  const shifts = new Map<string, number | null>();
  const add = (key: string, bps: number | null, factor: number): void => {
    const known = shifts.get(key);
    shifts.set(key, bps === null || known === null ? null : (known ?? 0) + bps * factor);
  };
  const shift = ({ txBps, rxBps }: MovedVm, host: string, sign: 1 | -1): void => {
    const uplinks = index.linksOf(host).filter(({ link }) => link.isUp !== false);
    for (const { id, far } of uplinks) {
      add(keyOf(id, host), txBps, sign / uplinks.length);
      add(keyOf(id, far.device), rxBps, sign / uplinks.length);
    }
  };
  for (const vm of vms) {
    shift(vm, vm.host, -1);
    shift(vm, targetOf(vm), 1);
  }
  return shifts;
}
