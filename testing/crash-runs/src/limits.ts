export const limits = {
  simulatedMoves: 100,
  /** Maximum lifetime of a simulated controller whose planned end event never occurs. */
  simulatedLifeMs: 150_000,
  simulatedPauseMs: 20_000,
  simulatedFaultsMs: 30_000,
  simulatedFaultMs: 40_000,
  simulatedSettleMs: 1_800_000,
  simulatedAskMs: 1_000,
  /** Poll interval for simulated hosts. Events report most changes, and each poll slows the run. */
  simulatedObserveMs: 10_000,
} as const;
