import type { EnergyFigures } from "../records/standby.ts";
import { durationText } from "./duration-text.ts";

/** A restart of the controller leaves a gap of this length, which changes no figure noticeably. */
const noticeableMs = 900_000;

/** Returns undefined if the energy was counted all the time. */
export const energyGapText = ({ gapMs = 0 }: EnergyFigures): string | undefined =>
  gapMs < noticeableMs ? undefined : `${durationText(gapMs)} without readings, not counted`;
