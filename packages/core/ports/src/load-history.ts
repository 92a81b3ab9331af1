/**
 * Load of hosts, VMs and links over a month, with lower resolution for older data. Part of the store, with the same duties.
 */
import type {
  HostName,
  LinkCurve,
  MoveId,
  PastLoad,
  SlotLoad,
  SpaceHistory,
  StoredSpan,
  TimedLoad,
  VmId,
} from "@trunkline/model";

export type LoadSubject = { readonly host: HostName } | { readonly vm: VmId } | { readonly link: string };

/** Averages and peaks of one time slot. Null if the value is unknown for the whole slot. */
export interface LoadAverage extends SlotLoad {
  readonly of: LoadSubject;
}

export interface LoadHistory {
  /**
   * Adds the averages of one slot with the finest resolution, updates the coarser slots, and deletes expired data.
   * A second part of a slot is joined with the first.
   * @param startMs Start of the slot, in milliseconds since 1970.
   */
  add(startMs: number, averages: readonly LoadAverage[]): Promise<void>;
  of(subject: LoadSubject, span: StoredSpan, nowMs: number): Promise<readonly TimedLoad[]>;
  /** Stores the load of a migration's links during its copy. It expires with the details of the migration. */
  putCurves(move: MoveId, curves: readonly LinkCurve[]): Promise<void>;
  curvesOf(move: MoveId): Promise<readonly LinkCurve[] | undefined>;
  /** Loads of VMs at the same time last week or yesterday. Returns the day with the larger rise. */
  lastTime(nowMs: number, aheadMs: number): Promise<ReadonlyMap<VmId, PastLoad>>;
  spaces(): Promise<readonly SpaceHistory[]>;
  /** Adds a history, or replaces the one of the same file system. */
  putSpace(history: SpaceHistory): Promise<void>;
}
