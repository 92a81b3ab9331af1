/** Parses what sanlock and the watchdog drivers of a host report. */
import type { HeldLease, LeaseSettings, LeaseStatus, StoredLease, Watchdog, WatchdogTrial } from "@trunkline/ports";
import { sectionsOf } from "../../shell/sections.ts";

type Fields = ReadonlyMap<string, string>;

const lockspace = /^s trunkline:(\d+):(.*):\d+\s*$/;
/** Before sanlock 3.9 the time until the watchdog fires is fixed. */
const usualFireS = 60;

export function leaseStatusIn(text: string): LeaseStatus {
  const sections = sectionsOf(text);
  const lines = (name: string): readonly string[] => sections.get(name) ?? [];
  const status = [...blocksIn(lines("status"))];
  const space = status.find(([name]) => lockspace.test(name));
  const daemon = status.find(([name]) => name.startsWith("daemon "))?.[1];
  const setup = lines("setup");
  const renewals = lines("renewals").join(" ");
  return {
    owner: daemon?.get("our_host_name") ?? "",
    usesWatchdog: daemon?.get("use_watchdog") === "1",
    watchdogFireS: Number(daemon?.get("watchdog_fire_timeout") ?? usualFireS),
    held: space && daemon && heldLeaseIn(space, numberIn(daemon, "monotime")),
    configured: settingsIn(setup),
    isWanted: setup.includes("wanted"),
    startsAtBoot: setup.includes("enabled"),
    acceptsReset: setup.includes("resettable"),
    watchdogs: activeWatchdogsIn(lines("watchdogs")),
    isSoftResetDisabled: lines("softdog").length > 0,
    trial: trialIn(lines("trial"), lines("boot")[0]),
    accessesMs: [...renewals.matchAll(/(?:read|write)_ms=(\d+)/g)].map(([, ms]) => Number(ms)),
    stored: daemon === undefined ? [] : storedLeasesIn(lines("states"), lines("hosts"), numberIn(daemon, "monotime")),
  };
}

function heldLeaseIn([name, fields]: readonly [string, Fields], nowS: number): HeldLease {
  const [, number, path = ""] = lockspace.exec(name) ?? [];
  return {
    number: Number(number),
    path,
    ioTimeoutS: numberIn(fields, "io_timeout"),
    generation: numberIn(fields, "host_generation"),
    isUsed: fields.get("external_used") === "1",
    renewedAgoS: nowS - numberIn(fields, "renewal_last_success"),
  };
}

function settingsIn(setup: readonly string[]): LeaseSettings | undefined {
  const [, number, path, ioTimeoutS] =
    /^LOCKSPACE=trunkline:(\d+):(.*):0\nIO_TIMEOUT=(\d+)$/m.exec(setup.join("\n")) ?? [];
  return path === undefined ? undefined : { number: Number(number), path, ioTimeoutS: Number(ioTimeoutS) };
}

/** Lines without indentation start a block. The others are `key=value`. */
function blocksIn(lines: readonly string[]): ReadonlyMap<string, Fields> {
  const blocks = new Map<string, Map<string, string>>();
  let current = new Map<string, string>();
  for (const line of lines) {
    const [, key = "", value = ""] = /^\s+([^=]+)=(.*)$/.exec(line) ?? [];
    if (key !== "") current.set(key, value);
    else if (line.trim() !== "") blocks.set(line, (current = new Map()));
  }
  return blocks;
}

function storedLeasesIn(
  stateLines: readonly string[],
  hostLines: readonly string[],
  nowS: number,
): readonly StoredLease[] {
  const states = new Map(
    linesAfter(stateLines, lockspace, /^s /).flatMap((line) => {
      const [, number, generation, state] = /^h (\d+) gen (\d+) timestamp \d+ (\w+)/.exec(line) ?? [];
      return isState(state) ? [[Number(number), { generation: Number(generation), state }] as const] : [];
    }),
  );
  const hosts = blocksIn(linesAfter(hostLines, /^lockspace trunkline\s*$/, /^lockspace /));
  return [...hosts.values()].flatMap((fields) => {
    const number = numberIn(fields, "owner_id");
    const found = states.get(number);
    if (found === undefined) return [];
    const renewedAgoS = nowS - numberIn(fields, "last_live");
    const unchangedS = numberIn(fields, "last_check") - numberIn(fields, "last_live");
    return [{ number, ...found, owner: fields.get("owner_name") ?? "", renewedAgoS, unchangedS }];
  });
}

/** Returns the lines of our lockspace, because hosts may have others, such as libvirt's. */
function linesAfter(lines: readonly string[], start: RegExp, anyStart: RegExp): readonly string[] {
  const from = lines.findIndex((line) => start.test(line));
  if (from === -1) return [];
  const rest = lines.slice(from + 1);
  const end = rest.findIndex((line) => anyStart.test(line));
  return end === -1 ? rest : rest.slice(0, end);
}

const isState = (text: string | undefined): text is StoredLease["state"] =>
  text === "LIVE" || text === "FAIL" || text === "DEAD" || text === "FREE" || text === "UNKNOWN";

const numberIn = (fields: Fields, name: string): number => Number(fields.get(name) ?? Number.NaN);

/** Parses lines such as `watchdog0/timeout:60`. */
function activeWatchdogsIn(lines: readonly string[]): readonly Watchdog[] {
  const devices = new Map<string, Map<string, string>>();
  for (const line of lines) {
    const [, device = "", key = "", value = ""] = /^([^/]+)\/(\w+):(.*)$/.exec(line) ?? [];
    devices.set(device, (devices.get(device) ?? new Map<string, string>()).set(key, value));
  }
  return [...devices.values()]
    .filter((fields) => fields.get("state") === "active")
    .map((fields) => ({ identity: fields.get("identity") ?? "", timeoutS: Number(fields.get("timeout") ?? NaN) }));
}

function trialIn(lines: readonly string[], bootId: string | undefined): WatchdogTrial | undefined {
  if (!lines.some((line) => line.startsWith("boot:"))) return undefined;
  const aliveS = Math.max(0, ...lines.map((line) => Number(/^alive:(\d+)$/.exec(line)?.[1] ?? 0)));
  const isOver = bootId !== undefined && !lines.includes(`boot:${bootId}`);
  const outcome = lines.includes("failed") ? "failed" : isOver ? "reset" : "running";
  return { watchdogs: activeWatchdogsIn(lines), outcome, aliveS };
}
