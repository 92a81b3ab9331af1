/** Plans which files of a host change, so that the host renews a lease on shared storage. Pure. */
import type { LeaseFileChange } from "@trunkline/model";
import { isKnownWatchdog, softdog } from "../watchdog-time.ts";
import { leaseFiles, wantedFile } from "./host-scripts.ts";
import type { WrittenFile } from "./host-scripts.ts";
import { storageIn, storageObstacle } from "./lease-storage.ts";
import type { LeaseStorage } from "./lease-storage.ts";

export interface LeaseSurvey {
  readonly distribution: string;
  readonly hostname: string;
  readonly programs: ReadonlySet<string>;
  readonly files: ReadonlyMap<string, string>;
  readonly running: ReadonlySet<string>;
  readonly watchdogs: readonly { readonly state: string; readonly module: string; readonly identity: string }[];
  readonly lockspaces: readonly string[];
  readonly vms: readonly string[];
  readonly storage: LeaseStorage;
}

export function leaseSurveyIn(text: string): LeaseSurvey | undefined {
  const parts = new Map(
    text.split(/^== /m).map((part) => {
      const [name = "", ...lines] = part.split("\n");
      return [name, lines.filter((line) => line !== "")] as const;
    }),
  );
  if (!parts.has("end")) return undefined;
  const lines = (name: string): readonly string[] => parts.get(name) ?? [];
  const [distribution = "", hostname = ""] = lines("system");
  return {
    distribution,
    hostname,
    programs: new Set(lines("programs")),
    files: new Map(
      lines("files").map((line) => {
        const [file = "", encoded = ""] = line.split(" ");
        return [file, Buffer.from(encoded, "base64").toString()];
      }),
    ),
    running: new Set(lines("running")),
    watchdogs: lines("watchdogs").map((line) => {
      const [state = "", module = "", ...identity] = line.split(" ");
      return { state, module, identity: identity.join(" ") };
    }),
    lockspaces: lines("lockspaces").map((line) => /^s ([^:]*):/.exec(line)?.[1] ?? ""),
    vms: lines("vms"),
    storage: storageIn(lines("storage"), lines("forbidden")),
  };
}

export interface LeaseRequest {
  readonly number: number;
  readonly path: string;
  /** Timeout of one access to the storage. The lease is renewed twice as rarely. */
  readonly ioTimeoutS: number;
  readonly others: readonly string[];
}

export interface LeasePlan {
  readonly files: readonly WrittenFile[];
  readonly changes: readonly LeaseFileChange[];
  readonly packages: readonly string[];
  readonly createsLeases: boolean;
  readonly obstacles: readonly string[];
  readonly warnings: readonly string[];
}

export function planLease(survey: LeaseSurvey, request: LeaseRequest): LeasePlan {
  const wanted: readonly WrittenFile[] = [
    { file: leaseFiles.names, text: namesText(survey) },
    ...optionsText(survey),
    ...modulesText(survey),
    { file: leaseFiles.lease, text: leaseText(request) },
    { file: leaseFiles.script, text: scriptText },
    { file: leaseFiles.unit, text: unitText(request.path) },
    { file: leaseFiles.watchdogWait, text: watchdogWaitText },
  ];
  const files = wanted.filter(({ file, text }) => survey.files.get(file) !== text);
  const missing = ["sanlock", "sanlk-reset"].filter((name) => !survey.programs.has(name));
  // A prepared host without sanlk-reset has a distribution without it.
  const packages = missing.includes("sanlock") || files.length > 0 ? missing : [];
  return {
    files,
    changes: files.map(({ file, text }) => ({ file, before: survey.files.get(file) ?? null, after: text })),
    packages,
    createsLeases: request.others.length === 0 && survey.storage.content === "empty",
    obstacles: obstaclesOf(survey, request),
    warnings: warningsOf(survey, packages),
  };
}

function obstaclesOf(survey: LeaseSurvey, { path, others, number }: LeaseRequest): readonly string[] {
  const { storage, vms, lockspaces, running, watchdogs, files } = survey;
  const found: string[] = [];
  if (!/^\/[\w./+@-]+$/.test(path)) found.push(`${path} is not an absolute path without special characters`);
  const ofStorage = storageObstacle(storage, path, others);
  if (ofStorage !== undefined) found.push(ofStorage);
  if (number > mostHosts)
    found.push(`the host would get the number ${number}, but the leases have room for ${mostHosts}`);
  if (vms.length > 0) found.push(`a VM uses ${path}: ${vms.join(", ")}`);
  const others_ = lockspaces.filter((name) => name !== "trunkline");
  if (others_.length > 0 && isWithoutWatchdog(files.get(leaseFiles.options)))
    found.push(
      `sanlock runs without a watchdog, and ${others_.join(", ")} use it: empty the host, then restart sanlock with sanlock_opts="" in ${leaseFiles.options}`,
    );
  const active = watchdogs.find(({ state }) => state === "active");
  if (active !== undefined && !running.has("wdmd"))
    found.push(
      `another program uses the watchdog ${active.identity}, such as systemd (RuntimeWatchdogSec), watchdog or sbd`,
    );
  return found;
}

/** 1 MiB with sectors of 4096 bytes (sanlock, `size_to_max_hosts`). */
const mostHosts = 250;

function warningsOf({ watchdogs, programs, storage }: LeaseSurvey, packages: readonly string[]): readonly string[] {
  const found: string[] = [];
  if (watchdogs.length === 0) found.push("no watchdog driver is loaded; the first that works is used");
  else if (watchdogs.every(({ identity }) => identity === softdog)) found.push(softwareWatchdog);
  for (const { identity } of watchdogs.filter((watchdog) => !isKnownWatchdog(watchdog.identity)))
    found.push(
      `with the watchdog ${identity || "without a name"}, the lease is a proof only after --try-watchdog has measured the reset`,
    );
  const withoutReset = "the host cannot be reset through the storage if its network fails";
  if (packages.includes("sanlk-reset"))
    found.push(`sanlk-reset is left out if the distribution lacks it, as RHEL 9 does. Then ${withoutReset}`);
  else if (!programs.has("sanlk-reset")) found.push(`sanlk-reset is not installed, so ${withoutReset}`);
  if (storage.user === undefined && storage.kind === "file")
    found.push("the access of the user sanlock to the file is checked after sanlock is installed");
  return found;
}

export const softwareWatchdog = "the host has only a software watchdog, which does not fire when the kernel hangs";

/** Without a fixed name, sanlock takes a new one at each start, and then waits for its own old lease to end. */
function namesText({ files, hostname }: LeaseSurvey): string {
  const before = files.get(leaseFiles.names) ?? "";
  if (/^\s*our_host_name\s*=/m.test(before)) return before;
  return `${withLineEnd(before)}our_host_name = ${hostname}\n`;
}

function optionsText({ files }: LeaseSurvey): readonly WrittenFile[] {
  const before = files.get(leaseFiles.options);
  if (before === undefined) return [];
  const text = before.replaceAll(/^(\s*sanlock_opts=.*?)\s*-w\s*0\b/gm, "$1");
  return [{ file: leaseFiles.options, text }];
}

/** A driver that was loaded by hand would be missing after the next boot. */
function modulesText({ watchdogs }: LeaseSurvey): readonly WrittenFile[] {
  const modules = new Set(watchdogs.map(({ module, identity }) => (identity === softdog ? "softdog" : module)));
  modules.delete("");
  return modules.size === 0 ? [] : [{ file: leaseFiles.modules, text: `${[...modules].join("\n")}\n` }];
}

const isWithoutWatchdog = (options = ""): boolean => /^\s*sanlock_opts=.*-w\s*0\b/m.test(options);

const leaseText = ({ number, path, ioTimeoutS }: LeaseRequest): string =>
  `LOCKSPACE=trunkline:${number}:${path}:0\nIO_TIMEOUT=${ioTimeoutS}\n`;

export function keptNumber({ files }: LeaseSurvey): number | undefined {
  const [, number] = /^LOCKSPACE=trunkline:(\d+):/m.exec(files.get(leaseFiles.lease) ?? "") ?? [];
  return number === undefined ? undefined : Number(number);
}

const withLineEnd = (text: string): string => (text === "" || text.endsWith("\n") ? text : `${text}\n`);

const scriptText = `# Takes (start) and gives back (stop) the lease of this host, for trunkline-lease.service.
. ${leaseFiles.lease}
vm_runs() { pgrep -f '^[^ ]*qemu[^ ]* -name guest=' >/dev/null; }

if [ "$1" = start ]; then
  # After a reset, the old lease must stay dead until the VMs run on other hosts. The host therefore takes a new lease
  # only when the controller reaches it, or when a VM runs here.
  until [ -e ${wantedFile} ] || vm_runs; do sleep 2; done
  until sanlock client inq_lockspace -s "$LOCKSPACE" >/dev/null; do
    sanlock client add_lockspace -s "$LOCKSPACE" -o "$IO_TIMEOUT" || sleep 10
  done
  sanlock client set_config -s trunkline -u 1 || exit 1
  sanlk-reset reg trunkline
elif ! vm_runs; then
  # While VMs run, the host keeps its lease. Otherwise the watchdog would no longer guard them.
  sanlock client set_config -s trunkline -u 0
  sanlock client rem_lockspace -s "$LOCKSPACE"
fi
exit 0
`;

/** The unit does not delay libvirt at boot. `Before` makes it stop after the VMs. */
const unitText = (path: string): string => `[Unit]
Description=Lease of this host for the automatic failover of Trunkline
Requires=sanlock.service wdmd.service
Wants=sanlk-resetd.service
After=sanlock.service wdmd.service sanlk-resetd.service remote-fs.target
Before=libvirtd.service virtqemud.service libvirt-guests.service
${path.startsWith("/dev/") ? "" : `RequiresMountsFor=${path}\n`}
[Service]
RemainAfterExit=yes
Restart=on-failure
RestartSec=10
ExecStart=/bin/sh ${leaseFiles.script} start
ExecStop=/bin/sh ${leaseFiles.script} stop

[Install]
WantedBy=multi-user.target
`;

/** Restarting wdmd after a failure is no alternative, because that would stop a watchdog that is meant to fire. */
const watchdogWaitText = `[Service]
# The package's own check would load softdog before the driver of the hardware.
ExecStartPre=
# Ubuntu's kernels deny-list the watchdog drivers. systemd-modules-load obeys this list, and modprobe does not.
ExecStartPre=-/bin/sh -c '[ ! -e ${leaseFiles.modules} ] || xargs -r modprobe -a <${leaseFiles.modules}'
# At boot, udev may load the watchdog driver after wdmd has started. wdmd would then fail, and the host take no lease.
ExecStartPre=-/usr/bin/timeout 60 /bin/sh -c 'until [ -e /dev/watchdog ]; do sleep 1; done'
`;
