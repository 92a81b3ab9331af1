/**
 * What the search works on: VMs and hosts as indexes, and a score that moves change. The implementation defines the
 * terms of the score and the constraints. It keeps sums for each host, so that evaluating a move takes the same time in
 * any cluster.
 */
export interface ScoreTable {
  readonly vmCount: number;
  readonly hostCount: number;
  /** Absent: the score of a VM does not depend on how far other VMs are. */
  readonly affinities?: Affinities | undefined;
  hostOf(vm: number): number;
  score(): number;
  /** @param below may return infinity if the score is not below this value, which saves checks. */
  scoreAfter(vm: number, target: number, below?: number): number;
  /** Upper bound for the gain of any move of this VM, which can save evaluating all targets. Infinite if unknown. */
  mostGain(vm: number): number;
  /** How attractive the host is as a target for any VM; higher is better. Absent: every host is evaluated each time. */
  preference?(host: number): number;
  /**
   * Score after two VMs on different hosts have swapped places, including the room that they make for each other.
   * Infinite if a constraint forbids it. Absent: the search tries no swaps.
   */
  scoreAfterSwap?(vm: number, other: number): number;
  place(vm: number, host: number): void;
}

export interface Affinities {
  /** Points that the VM loses on this host for the distance to its peers. */
  at(vm: number, host: number): number;
  /** The VMs that attract this one most. */
  peersOf(vm: number): readonly number[];
  /** The hosts that attract the VM most. */
  closeHosts(vm: number): readonly number[];
  /** Returns the same list for all hosts at one switch. */
  hostsBeside(host: number): readonly number[];
}
