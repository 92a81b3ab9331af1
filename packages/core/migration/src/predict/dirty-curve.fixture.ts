import type { DirtyCurve } from "./dirty-curve.ts";

/** A guest that writes nothing. */
export const restingGuest: DirtyCurve = { corners: [] };
