/** Lost points per VM as defined in docs/contributors/decisions.md. This independent implementation verifies the planner. */

export const pointsOfVm = (cpuRatio: number, memoryRatio: number): number =>
  Math.max(lost(cpuRatio, 0.5, 20), lost(memoryRatio, 0.85, 5));

/** No loss up to `knee`, a quadratic increase up to full usage, then in proportion to the missing capacity. */
function lost(ratio: number, knee: number, full: number): number {
  if (ratio <= knee) return 0;
  return ratio <= 1 ? full * ((ratio - knee) / (1 - knee)) ** 2 : full + (100 - full) * (ratio - 1);
}
