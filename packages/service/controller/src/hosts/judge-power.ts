/**
 * Determines the power state of a host. Pure. Management controllers can report a wrong state or belong to another
 * host, so contradictions give `unknown`.
 */
import type { HostPower } from "@trunkline/model";
import type { PowerReading } from "@trunkline/ports";
import { whyOtherMachine } from "@trunkline/ports";

export interface LibvirtEvidence {
  readonly answers: boolean;
  readonly hostUuid?: string;
}

export type PowerVerdict =
  | { readonly power: Exclude<HostPower, "unknown">; readonly watts?: number }
  | { readonly power: "unknown"; readonly why: string };

/** @param readings in order of preference. */
export function judgePower(readings: readonly PowerReading[], libvirt: LibvirtEvidence): PowerVerdict {
  const otherMachine = readings
    .map((reading) => whyOtherMachine(reading, libvirt.hostUuid))
    .find((why) => why !== null);
  if (otherMachine !== undefined) return unknown(otherMachine);
  const states = new Set(readings.map(({ state }) => state).filter((state) => state !== "unknown"));
  if (states.size > 1)
    return unknown("the power controls of the host contradict each other: one reports on, another one off");
  if (libvirt.answers && states.has("off"))
    return unknown("the power control reports the host as off, but libvirt on the host answers");
  const watts = readings.find((reading) => reading.watts !== undefined)?.watts;
  const figures = watts === undefined ? {} : { watts };
  if (libvirt.answers || states.has("on")) return { power: "on", ...figures };
  if (states.has("off")) return { power: "off", ...figures };
  const reasons = readings.flatMap(({ why }) => (why === undefined ? [] : [why]));
  return unknown(
    reasons.length === 0
      ? "libvirt on the host does not answer, and no power control reports the state of the host"
      : reasons.join("; "),
  );
}

const unknown = (why: string): PowerVerdict => ({ power: "unknown", why });
