/**
 * Load of hosts, VMs and links over a month, with lower resolution for older data. Part of the store, with the same duties.
 */
import type { HostName, LoadSample, PastLoad, SpaceHistory, StoredSpan, VmId } from "@trunkline/model";

export type LoadSubject = { readonly host: HostName } | { readonly vm: VmId } | { readonly link: string };

/** Averages over one time slot. Null if the value is unknown for the whole slot. */
export interface LoadAverage extends Omit<LoadSample, "at"> {
  readonly of: LoadSubject;
}

export interface LoadHistory {
  /**
   * Adds the averages of one slot with the finest resolution, computes complete coarser slots, and deletes expired
   * data.
   * @param startMs Start of the slot, in milliseconds since 1970.
   */
  add(startMs: number, averages: readonly LoadAverage[]): Promise<void>;
  of(subject: LoadSubject, span: StoredSpan, nowMs: number): Promise<readonly LoadSample[]>;
  /** Loads of VMs at the same time last week or yesterday. Returns the day with the larger rise. */
  lastTime(nowMs: number, aheadMs: number): Promise<ReadonlyMap<VmId, PastLoad>>;
  spaces(): Promise<readonly SpaceHistory[]>;
  /** Adds a history, or replaces the one of the same file system. */
  putSpace(history: SpaceHistory): Promise<void>;
}
