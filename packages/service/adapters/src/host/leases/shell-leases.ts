import { TrunklineError } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { LeaseManager } from "@trunkline/ports";
import { errorOutputOf } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { rootFunction } from "../../shell/privileges.ts";
import { leaseStatusIn } from "./lease-status.ts";
import { leaseFiles, listWatchdogs, trialFile, wantedFile } from "./setup-scripts.ts";

export function shellLeases(shell: HostShell): LeaseManager {
  const run = async (command: readonly string[], signal: AbortSignal): Promise<string> => {
    const answer = await shell.run(command, { timeoutMs: sharedLimits.shellMs, signal });
    // A connection that breaks must not look like a host without a lease.
    if (answer.status !== 0) throw new TrunklineError("host.failed", errorOutputOf(answer));
    return answer.stdout;
  };
  return {
    status: async (signal) => leaseStatusIn(await run(leaseQuestion, signal)),
    take: async (signal) => {
      await run(takeCommand, signal);
    },
    release: async (signal) => {
      await run(releaseCommand, signal);
    },
    use: async (signal) => {
      await run(useCommand, signal);
    },
    rejoin: async ({ number, path, ioTimeoutS }, signal) => {
      await run(joinCommand(`trunkline:${number}:${path}:0`, ioTimeoutS), signal);
    },
    requestReset: async ({ number, generation }, signal) => {
      await run(resetCommand(number, generation), signal);
    },
  };
}

const prelude = `PATH="$PATH:/usr/sbin:/sbin"; command -v sanlock >/dev/null || exit 0
${rootFunction}
ask() { root sanlock client "$@"; }
`;

const leaseQuestion: readonly string[] = [
  "sh",
  "-c",
  `${prelude}echo "== status"; ask status -D; echo "== states"; ask gets -h 1; echo "== hosts"; ask host_status -D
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

const releaseCommand: readonly string[] = [
  "sh",
  "-c",
  `${prelude}ask set_config -s trunkline -u 0`,
  "trunkline-lease-release",
];

const useCommand: readonly string[] = [
  "sh",
  "-c",
  `${prelude}ask set_config -s trunkline -u 1 && { root sanlk-reset reg trunkline >/dev/null 2>&1; true; }`,
  "trunkline-lease-use",
];

/** Lets the unit of a host that has booted take the lease. */
const takeCommand: readonly string[] = ["sh", "-c", `${prelude}root touch ${wantedFile}`, "trunkline-lease-take"];

/**
 * Asks another host to reset itself. sanlk-reset passes the request to sanlock at once and then waits for minutes, so the
 * timeout (status 124) means success.
 */
const resetCommand = (number: number, generation: number): readonly string[] => [
  "sh",
  "-c",
  `${prelude}root timeout 5 sanlk-reset reset -g "$2" "trunkline:$1" || [ $? = 124 ]`,
  "trunkline-lease-reset",
  String(number),
  String(generation),
];

/** Joining takes 20 s or longer, so it continues in the background. */
const joinCommand = (space: string, ioTimeoutS: number): readonly string[] => [
  "sh",
  "-c",
  `${prelude}ask add_lockspace -s "$1" -o "$2" >/dev/null 2>&1 </dev/null &`,
  "trunkline-lease-join",
  space,
  String(ioTimeoutS),
];
