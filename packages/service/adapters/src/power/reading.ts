import { TrunklineError, messageOf } from "@trunkline/model";
import type { CheckResult, HostName, PowerLogin, PowerMethod } from "@trunkline/model";
import type { PowerReading } from "@trunkline/ports";
import { isSameMachine, unidentifiedText, whyOtherMachine } from "@trunkline/ports";

/** Returns the state "unknown" on any error. Throws only if the caller aborts. */
export async function readingFrom(ask: () => Promise<PowerReading>, signal: AbortSignal): Promise<PowerReading> {
  try {
    return await ask();
  } catch (error) {
    if (signal.aborted) throw error;
    return { state: "unknown", why: messageOf(error) };
  }
}

/**
 * Adds the machine that a management controller belongs to. If the inventory declares `machineUuid`, the controller must report that one.
 * @param reported text in which the controller reports the UUID, if it does.
 */
export function withMachine(
  reading: PowerReading,
  reported: string | undefined,
  { machineUuid: declared }: PowerLogin,
): PowerReading {
  const uuid = reported === undefined ? undefined : uuidOf(reported);
  if (declared === undefined)
    return { ...reading, ...(uuid === undefined ? { isUnidentified: true } : { machineUuid: uuid }) };
  if (uuid !== undefined && isSameMachine(uuid, declared)) return reading;
  return {
    state: "unknown",
    why: `the management controller reports the machine UUID ${uuid ?? "none"}, but the inventory has ${declared}`,
  };
}

/** Returns undefined for text without a UUID, and for values that boards without a UUID report. */
function uuidOf(text: string): string | undefined {
  const hex = /(?<![0-9a-f])[0-9a-f]{8}(-?)[0-9a-f]{4}\1[0-9a-f]{4}\1[0-9a-f]{4}\1[0-9a-f]{12}(?![0-9a-f])/i.exec(
    text,
  )?.[0];
  const uuid = hex
    ?.replaceAll("-", "")
    .toLowerCase()
    .replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, "$1-$2-$3-$4-$5");
  return uuid === undefined || isPlaceholder(uuid) ? undefined : uuid;
}

/** libvirt ignores UUIDs of one repeated digit too (virUUIDIsValid). The other one is AMI's default, which many boards keep. */
const isPlaceholder = (uuid: string): boolean =>
  /^(.)\1*$/.test(uuid.replaceAll("-", "")) || isSameMachine(uuid, "03000200-0400-0500-0006-000700080009");

/**
 * Tests the answer of a power control whose host is on: any other state means that the control is unreliable.
 * @param hostUuid UUID that the host's libvirt reports, if known.
 */
export async function checksOfAnswer(
  host: HostName,
  method: PowerMethod,
  ask: Promise<PowerReading>,
  hostUuid?: string,
): Promise<readonly CheckResult[]> {
  const answers = { rule: "power-answers", subject: host } as const;
  const identity = { rule: "power-identity", subject: host } as const;
  let reading: PowerReading;
  try {
    reading = await ask;
  } catch (error) {
    const isSilent = error instanceof TrunklineError && error.code === "power.unreachable";
    const fix = error instanceof TrunklineError ? error.hint : "read the log of the management controller";
    return [{ ...answers, severity: isSilent ? "unknown" : "block", message: messageOf(error), fix }];
  }
  const otherMachine = whyOtherMachine(reading, hostUuid);
  if (otherMachine !== null) {
    const fix =
      "correct the address of the management controller in the inventory; if the address is right, set machineUuid";
    return [
      { ...identity, severity: "block", message: `${method} controls the power of another host: ${otherMachine}`, fix },
    ];
  }
  if (reading.state !== "on") {
    const why = reading.why === undefined ? "" : `: ${reading.why}`;
    const fix = "check that the management controller belongs to this host, and update its firmware";
    const message = `${method} reports the power state "${reading.state}", but ${host} is running${why}`;
    return [{ ...answers, severity: "block", message, fix }];
  }
  const isIdentified = reading.machineUuid !== undefined && hostUuid !== undefined;
  const message = `${method} reports that ${host} is on${isIdentified ? ", and the machine's UUID matches" : ""}`;
  const pass: CheckResult = { ...answers, severity: "pass", message };
  if (reading.isUnidentified !== true) return [pass];
  return [pass, { ...identity, severity: "warn", message: unidentifiedText(host, method), fix: unidentifiedFix }];
}

const unidentifiedFix = "compare the address in the inventory with the output of ipmitool lan print on the host";

export const without = (secret: string, output: string): string =>
  secret === "" ? output : output.replaceAll(secret, "(password)");
