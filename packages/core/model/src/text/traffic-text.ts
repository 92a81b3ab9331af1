/** Sentences about traffic that commands and pages share. */
import { countText } from "./count-text.ts";
import { unreadSwitches } from "../network.ts";
import { rateText, ratioText } from "./rate-text.ts";
import type { NetworkReport } from "../records/move-report.ts";
import type { FoundGateway, LinkEffect, PlannedLink, VmSampling } from "../records/traffic.ts";

/** For example "adds 420 Mbit/s between the sites (sw1 and sw2)". */
export function effectText({
  between,
  isBetweenSites,
  predictedBps,
  measuredBps,
  otherMigrations = 0,
}: LinkEffect): string {
  const ends = between.filter((device) => device !== unreadSwitches);
  const names = ends.join(" and ");
  const where = isBetweenSites
    ? `between the sites (${names})`
    : ends.length === 1
      ? `on the uplinks of ${names}`
      : `between ${names}`;
  const predicted = `${predictedBps < 0 ? "removes" : "adds"} ${rateText(Math.abs(predictedBps))} ${where}`;
  if (measuredBps === undefined) return predicted;
  const others = otherMigrations === 0 ? "" : `, together with ${countText(otherMigrations, "other migration")}`;
  return `${predicted}; measured: ${rateText(Math.abs(measuredBps))} ${measuredBps < 0 ? "less" : "more"}${others}`;
}

/** Returns undefined for a report that has no loads. */
export function lastingEffectText({ effect, effectUnknown, loads = [] }: NetworkReport): string | undefined {
  if (effect !== undefined)
    return `${effectText(effect)}${effectUnknown === undefined ? "" : `; beyond that, ${effectUnknown}`}`;
  if (loads.length === 0) return undefined;
  return effectUnknown ?? "no notable change on any link";
}

export function busiestLinkText([busiest]: readonly PlannedLink[] = []): string | undefined {
  if (busiest === undefined) return undefined;
  const { from, to, capacityBps, beforeBps, peakBps } = busiest;
  const share = capacityBps === null ? "" : `, ${ratioText(peakBps / capacityBps)} of its capacity`;
  const before = beforeBps === null ? "other traffic is not measured" : `${rateText(beforeBps)} before`;
  return `${from} to ${to}, up to ${rateText(peakBps)}${share}; ${before}`;
}

export function samplingText({ notMeasured, explainedRatio }: Omit<VmSampling, "measuredAt">): string {
  if (notMeasured !== null) return `not measured: ${notMeasured}`;
  return explainedRatio === null
    ? "measured; there is hardly any traffic"
    : `measured; the peers explain ${ratioText(explainedRatio)} of the counted traffic`;
}

export const protocolText = ({ protocol, group }: FoundGateway): string =>
  protocol === null ? "no hellos" : `${protocol.toUpperCase()} group ${group}`;
