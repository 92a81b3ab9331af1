/** Reads sanlock's leases on a host. The lockspace `trunkline` has one lease for each host. */
import type { HostLease, HostName } from "@trunkline/model";
import type { HostShell } from "@trunkline/ports";
import { isOverdue } from "@trunkline/scheduler";
import type { LeaseObservation } from "@trunkline/scheduler";
import { errorOutputOf, sharedLimits } from "@trunkline/ports";
import { leaseFiles, listWatchdogs, trialFile, wantedFile } from "./lease-setup/host-scripts.ts";
import { softwareWatchdog } from "./lease-setup/plan-lease.ts";
import { activeWatchdogsIn, resetTimeOf, softdog, trialIn } from "./watchdog-time.ts";
import type { Watchdog } from "./watchdog-time.ts";

export interface LeaseReading {
  readonly own: HostLease;
  /** `waiting`: the host has booted, and takes its lease when the controller asks it to. `missing`: it was asked. */
  readonly state: "held" | "waiting" | "missing";
  readonly renewedAgoS: number;
  /** Leases of all hosts by their numbers, as this host sees them. Empty while this host cannot renew its own lease. */
  readonly seen: ReadonlyMap<number, LeaseObservation>;
}

export async function readLease(
  host: HostName,
  shell: HostShell,
  signal: AbortSignal,
): Promise<LeaseReading | undefined> {
  const answer = await shell.run(leaseQuestion, { timeoutMs: sharedLimits.shellMs, signal });
  // A connection that breaks must not look like a host without a lease.
  if (answer.status !== 0) throw new Error(errorOutputOf(answer));
  return leaseReadingIn(host, answer.stdout);
}

const asRoot = `PATH="$PATH:/usr/sbin:/sbin"; command -v sanlock >/dev/null || exit 0
root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo -n "$@"; fi; }
ask() { root sanlock client "$@"; }
`;

const leaseQuestion: readonly string[] = [
  "sh",
  "-c",
  `${asRoot}echo "== status"; ask status -D; echo "== states"; ask gets -h 1; echo "== hosts"; ask host_status -D
echo "== renewals"; ask renewal -s trunkline | tail -n 30
echo "== setup"; root grep -s . ${leaseFiles.lease}; [ -e ${wantedFile} ] && echo wanted
[ -e /etc/systemd/system/multi-user.target.wants/trunkline-lease.service ] && echo enabled
pidof sanlk-resetd >/dev/null && echo resettable
echo "== trial"; grep -as . ${trialFile}
echo "== boot"; cat /proc/sys/kernel/random/boot_id
echo "== softdog"; grep -rhs "^[^#]*soft_noboot=[^0]" /etc/modprobe.d /proc/cmdline
echo "== watchdogs"; cd /sys/class/watchdog 2>/dev/null && ${listWatchdogs}; exit 0`,
  "trunkline-lease",
];

/** Afterwards, a lease that ends does not reset the host. */
export const releaseCommand: readonly string[] = [
  "sh",
  "-c",
  `${asRoot}ask set_config -s trunkline -u 0`,
  "trunkline-lease-release",
];

export const useCommand: readonly string[] = [
  "sh",
  "-c",
  `${asRoot}ask set_config -s trunkline -u 1 && { root sanlk-reset reg trunkline >/dev/null 2>&1; true; }`,
  "trunkline-lease-use",
];

/** Lets the unit of a host that has booted take the lease. */
export const takeCommand: readonly string[] = ["sh", "-c", `${asRoot}root touch ${wantedFile}`, "trunkline-lease-take"];

/**
 * Asks another host to reset itself. sanlk-reset passes the request to sanlock at once and then waits for minutes, so the
 * timeout (status 124) means success.
 */
export const resetCommand = ({ number, generation }: HostLease): readonly string[] => [
  "sh",
  "-c",
  `${asRoot}root timeout 5 sanlk-reset reset -g "$2" "trunkline:$1" || [ $? = 124 ]`,
  "trunkline-lease-reset",
  String(number),
  String(generation),
];

/** Joining takes 20 s or longer, so it continues in the background. */
export const joinCommand = (space: string, ioTimeoutS: number): readonly string[] => [
  "sh",
  "-c",
  `${asRoot}ask add_lockspace -s "$1" -o "$2" >/dev/null 2>&1 </dev/null &`,
  "trunkline-lease-join",
  space,
  String(ioTimeoutS),
];

type Fields = ReadonlyMap<string, string>;

export function leaseReadingIn(host: HostName, text: string): LeaseReading | undefined {
  const parts = new Map(
    text.split(/^== /m).map((part) => {
      const [name = "", ...lines] = part.split("\n");
      return [name, lines] as const;
    }),
  );
  const status = blocksIn(parts.get("status") ?? []);
  const space = [...status].find(([name]) => lockspace.test(name));
  const daemon = [...status].find(([name]) => name.startsWith("daemon "))?.[1];
  const setup = parts.get("setup") ?? [];
  const fireS = Number(daemon?.get("watchdog_fire_timeout") ?? usualFireS);
  const owner = daemon?.get("our_host_name") ?? "";
  if (space === undefined || daemon === undefined) return notHeld({ host, owner }, setup, fireS);
  const [name, own] = space;
  const [, digits, path] = lockspace.exec(name) ?? [];
  const renewS = 2 * numberIn(own, "io_timeout");
  const watchdogs = activeWatchdogsIn(parts.get("watchdogs") ?? []);
  const reset = watchdogTimeIn(host, parts, watchdogs, fireS);
  const lease: HostLease = {
    host,
    number: Number(digits),
    generation: numberIn(own, "host_generation"),
    owner,
    renewS,
    deadAfterS: 4 * renewS + Math.max(fireS, typeof reset === "number" ? reset : 0),
    problem: whyNoProof(daemon, own) ?? (typeof reset === "string" ? reset : null),
    ...(path === undefined ? {} : { path }),
    acceptsReset: setup.includes("resettable"),
    warnings: warningsOf(setup, watchdogs, parts.get("renewals") ?? [], renewS),
  };
  const renewedAgoS = numberIn(daemon, "monotime") - numberIn(own, "renewal_last_success");
  // sanlock reports its own lease as LIVE even without storage, and then reports the leases of healthy hosts as DEAD.
  if (isOverdue(lease, renewedAgoS))
    return { own: { ...lease, isOverdue: true }, state: "held", renewedAgoS, seen: new Map() };
  return { own: lease, state: "held", renewedAgoS, seen: leasesIn(host, parts, numberIn(daemon, "monotime")) };
}

/** Returns undefined unless the host was prepared. Its record then keeps its number from being given to another host. */
function notHeld(
  known: Pick<HostLease, "host" | "owner">,
  setup: readonly string[],
  fireS: number,
): LeaseReading | undefined {
  const [, number, path, ioTimeoutS] =
    /^LOCKSPACE=trunkline:(\d+):(.*):0\nIO_TIMEOUT=(\d+)$/m.exec(setup.join("\n")) ?? [];
  if (path === undefined) return undefined;
  const renewS = 2 * Number(ioTimeoutS);
  const problem =
    "the host has not taken its lease. If this lasts, run there: journalctl -u trunkline-lease -u sanlock";
  return {
    own: { ...known, number: Number(number), generation: 0, renewS, deadAfterS: 4 * renewS + fireS, problem, path },
    state: setup.includes("wanted") ? "missing" : "waiting",
    renewedAgoS: 0,
    seen: new Map(),
  };
}

function warningsOf(
  setup: readonly string[],
  watchdogs: readonly Watchdog[],
  renewals: readonly string[],
  renewS: number,
): readonly string[] {
  const found: string[] = [];
  if (watchdogs.some(({ identity }) => identity === softdog)) found.push(softwareWatchdog);
  if (!setup.includes("enabled"))
    found.push("the host will not take its lease after its next boot. Run there: systemctl enable trunkline-lease");
  if (!setup.includes("resettable"))
    found.push("sanlk-resetd does not run, so the host cannot be reset through the storage if its network fails");
  const halfTimeoutS = renewS / 4;
  const accessesMs = [...renewals.join(" ").matchAll(/(?:read|write)_ms=(\d+)/g)].map(([, ms]) => Number(ms));
  if (accessesMs.some((ms) => ms > halfTimeoutS * 1_000))
    found.push(`the storage took over ${halfTimeoutS} s for a recent renewal, and renewals fail after twice that time`);
  return found;
}

const lockspace = /^s trunkline:(\d+):(.*):\d+\s*$/;
/** Before sanlock 3.9 the time is fixed. */
const usualFireS = 60;

function whyNoProof(daemon: Fields, own: Fields): string | null {
  if (daemon.get("use_watchdog") !== "1") return "sanlock runs without a watchdog (option -w 0)";
  if (own.get("external_used") !== "1") return "the lease is not marked as used, so its end does not reset the host";
  return null;
}

/** Returns the seconds until the watchdog resets the host, or why the watchdog proves nothing. */
function watchdogTimeIn(
  host: HostName,
  parts: ReadonlyMap<string, readonly string[]>,
  active: readonly Watchdog[],
  fireS: number,
): number | string {
  if (active.length === 0) return "no watchdog device is active";
  if (!active.every(({ timeoutS }) => timeoutS <= fireS))
    return `it is not known that its watchdog fires within ${fireS} s`;
  if (active.some(({ identity }) => identity === softdog) && parts.get("softdog")?.some((line) => line !== "") === true)
    return "its software watchdog has the option soft_noboot, so it does not reset the host";
  const trial = trialIn(parts.get("trial") ?? [], parts.get("boot")?.[0]);
  const reset = resetTimeOf(active, trial);
  if (typeof reset === "number" || trial?.outcome === "running") return reset;
  return `${reset}. To measure it, run in maintenance: trunkline ha prepare --try-watchdog ${host}`;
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

function leasesIn(
  by: HostName,
  parts: ReadonlyMap<string, readonly string[]>,
  nowS: number,
): ReadonlyMap<number, LeaseObservation> {
  const states = new Map(
    linesAfter(parts.get("states") ?? [], lockspace, /^s /).flatMap((line) => {
      const [, number, generation, state] = /^h (\d+) gen (\d+) timestamp \d+ (\w+)/.exec(line) ?? [];
      return isState(state) ? [[Number(number), { generation: Number(generation), state }] as const] : [];
    }),
  );
  const hosts = blocksIn(linesAfter(parts.get("hosts") ?? [], /^lockspace trunkline\s*$/, /^lockspace /));
  return new Map(
    [...hosts.values()].flatMap((fields) => {
      const number = numberIn(fields, "owner_id");
      const found = states.get(number);
      if (found === undefined) return [];
      const renewedAgoS = nowS - numberIn(fields, "last_live");
      const unchangedS = numberIn(fields, "last_check") - numberIn(fields, "last_live");
      return [[number, { by, ...found, owner: fields.get("owner_name") ?? "", renewedAgoS, unchangedS }] as const];
    }),
  );
}

/** Returns the lines of our lockspace, because hosts may have others, such as libvirt's. */
function linesAfter(lines: readonly string[], start: RegExp, anyStart: RegExp): readonly string[] {
  const from = lines.findIndex((line) => start.test(line));
  if (from === -1) return [];
  const rest = lines.slice(from + 1);
  const end = rest.findIndex((line) => anyStart.test(line));
  return end === -1 ? rest : rest.slice(0, end);
}

const isState = (text: string | undefined): text is LeaseObservation["state"] =>
  text === "LIVE" || text === "FAIL" || text === "DEAD" || text === "FREE" || text === "UNKNOWN";

const numberIn = (fields: Fields, name: string): number => Number(fields.get(name) ?? Number.NaN);
