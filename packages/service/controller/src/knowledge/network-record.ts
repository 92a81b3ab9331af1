/** The one record of which network reaches which host. `reachOf` answers from it, and `withObservation` changes it. */
import { lossesAmong, newestOf, reachOf, withObservation } from "@trunkline/migration";
import type {
  EarlierChecks,
  KeptTest,
  Observation,
  ObservedNetworks,
  ReachQuestion,
  RecordedObservation,
} from "@trunkline/migration";
import { remembered, isBefore } from "@trunkline/model";
import type { HostName, VmId, Moment, Timeline } from "@trunkline/model";
import { Signal } from "../concurrency/signal.ts";

const limits = {
  /** Observations of one network at one host. The oldest that is no loss goes first. */
  observations: 500,
} as const;

/** The checks of one VM on one host. */
export interface CheckedVm {
  readonly host: HostName;
  readonly vm: VmId;
  readonly purpose: string;
  readonly networks: readonly string[];
}

/** Holds the blocks of a VM without a network. */
const noNetwork = "";

export class NetworkRecord implements ObservedNetworks {
  /** Emits when a network goes missing at a host, or comes back. */
  readonly changed = new Signal<void>();
  readonly #hosts = new Map<HostName, Map<string, readonly RecordedObservation[]>>();
  readonly timeline: Timeline;
  readonly #startedAt: string;
  #version = 0;

  constructor({ at, timeline }: Moment) {
    [this.timeline, this.#startedAt] = [timeline, at];
  }

  /** Counts the changes. Results that depend on the record are outdated by each one. */
  get version(): number {
    return this.#version;
  }

  reach(network: string, host: HostName, question?: ReachQuestion): Observation | undefined {
    return reachOf(this.#cell(host, network), question);
  }

  /** Returns the newest test that fits, unless newer evidence has replaced it. */
  lastTest(
    network: string,
    host: HostName,
    fits: (test: KeptTest, of: Observation) => boolean,
  ): Observation | undefined {
    return newestOf(this.#cell(host, network).filter((one) => one.test !== undefined && fits(one.test, one)));
  }

  add(observations: readonly Observation[]): void {
    this.#change(
      observations.map((news) => [news.host, news.network, (cell) => withObservation(cell, this.#recorded(news))]),
    );
  }

  /** Forgets networks that nobody tests any more, because their losses could never end. */
  forgetUnused(host: HostName, used: ReadonlySet<string>, before: string): void {
    const stays = ({ by, testedAt }: Observation): boolean =>
      by === "check" || ((by === "vm" || by === "hosts") && !isBefore(this.timeline, testedAt, before));
    const unused = [...(this.#hosts.get(host)?.keys() ?? [])].filter((network) => !used.has(network));
    this.#change(unused.map((network) => [host, network, (cell) => cell.filter(stays)]));
  }

  forgetHost(host: HostName): void {
    this.#hosts.delete(host);
  }

  blocksOf(checked: CheckedVm): EarlierChecks {
    const found = [...checked.networks, noNetwork].flatMap((network) =>
      this.#cell(checked.host, network).filter((one) => isOf(checked, one)),
    );
    const checks = new Set(found.flatMap(({ check }) => (check === undefined ? [] : [JSON.stringify(check.result)])));
    return {
      at: newestOf(found)?.testedAt ?? "",
      checks: found.flatMap(({ check }) =>
        check && checks.delete(JSON.stringify(check.result)) ? [check.result] : [],
      ),
    };
  }

  replaceBlocks(checked: CheckedVm, { at: testedAt, checks }: EarlierChecks): void {
    const { host, vm, purpose, networks } = checked;
    const about = { host, vm, testedAt, by: "check", state: "missing", peers: [], isOnlyForVm: true } as const;
    this.#change(
      [...networks, noNetwork].map((network, at) => {
        const own = network === noNetwork && at > 0 ? [] : checks;
        const blocks = own.map((result) =>
          this.#recorded({ ...about, network, message: "", check: { purpose, result } }),
        );
        return [host, network, (cell) => [...cell.filter((one) => !isOf(checked, one)), ...blocks]];
      }),
    );
  }

  /** Returns what the next process must know. The readings of switches are stored as they are. */
  lossesAt(host: HostName): readonly Observation[] {
    return [...(this.#hosts.get(host)?.values() ?? [])]
      .flatMap((cell) =>
        cell.filter(({ state, by, tag }) => state === "missing" && by !== "ports" && tag === undefined),
      )
      .map(({ test: _test, order: _order, ...loss }) => loss);
  }

  #recorded(observation: Observation): RecordedObservation {
    return { ...observation, order: this.timeline.msBetween(this.#startedAt, observation.testedAt) };
  }

  #cell(host: HostName, network: string): readonly RecordedObservation[] {
    return this.#hosts.get(host)?.get(network) ?? [];
  }

  #change(changes: readonly (readonly [HostName, string, CellChange])[]): void {
    let hasChanged = false;
    for (const [host, network, change] of changes) {
      const before = this.#cell(host, network);
      const after = bounded(change(before));
      const cells = remembered(this.#hosts, host, () => new Map<string, readonly RecordedObservation[]>());
      if (after.length === 0) cells.delete(network);
      else cells.set(network, after);
      hasChanged ||= after !== before && gapsText(after) !== gapsText(before);
    }
    if (!hasChanged) return;
    this.#version += 1;
    this.changed.emit();
  }
}

type CellChange = (cell: readonly RecordedObservation[]) => readonly RecordedObservation[];

const isOf = ({ vm, purpose }: CheckedVm, one: Observation): boolean => one.vm === vm && one.check?.purpose === purpose;

function bounded(cell: readonly RecordedObservation[]): readonly RecordedObservation[] {
  if (cell.length <= limits.observations) return cell;
  const oldest = cell.find(({ state }) => state !== "missing") ?? cell.find(({ by }) => by === "check");
  return cell.filter((one) => one !== oldest);
}

/** A further witness of a known gap changes no decision, unless it is certain where the fault lies. */
function gapsText(cell: readonly RecordedObservation[]): string {
  const gaps = lossesAmong(cell)
    .filter(({ by, tag }) => by !== "check" && tag === undefined)
    .flatMap(({ bytes, isOnlyForVm, vm, isCertain }) => {
      const gap = `${bytes} ${isOnlyForVm === true ? vm : "all"}`;
      return isCertain === true ? [gap, `${gap} certain`] : [gap];
    });
  return [...new Set(gaps)].toSorted().join();
}
