/** The configuration files of a host with a lease. Pure. */
import { softdog } from "@trunkline/ports";
import type { LeaseFile, LeaseSettings, LeaseSurvey } from "@trunkline/ports";
import { leaseFiles, wantedFile } from "./setup-scripts.ts";

export const leaseFilesFor = (survey: LeaseSurvey, settings: LeaseSettings): readonly LeaseFile[] => [
  { file: leaseFiles.names, text: namesText(survey) },
  ...optionsText(survey),
  ...modulesText(survey),
  { file: leaseFiles.lease, text: leaseText(settings) },
  { file: leaseFiles.script, text: scriptText },
  { file: leaseFiles.unit, text: unitText(settings.path) },
  { file: leaseFiles.watchdogWait, text: watchdogWaitText },
];

/**
 * Returns sanlock's configuration with a fixed host name. Without one, sanlock takes a new name at each start, and then
 * waits for its own old lease to end.
 */
function namesText({ files, hostname }: LeaseSurvey): string {
  const before = files.get(leaseFiles.names) ?? "";
  if (/^\s*our_host_name\s*=/m.test(before)) return before;
  return `${withLineEnd(before)}our_host_name = ${hostname}\n`;
}

function optionsText({ files }: LeaseSurvey): readonly LeaseFile[] {
  const before = files.get(leaseFiles.options);
  if (before === undefined) return [];
  const text = before.replaceAll(/^(\s*sanlock_opts=.*?)\s*-w\s*0\b/gm, "$1");
  return [{ file: leaseFiles.options, text }];
}

/** A driver that was loaded by hand would be missing after the next boot. */
function modulesText({ watchdogs }: LeaseSurvey): readonly LeaseFile[] {
  const modules = new Set(watchdogs.map(({ module, identity }) => (identity === softdog ? "softdog" : module)));
  modules.delete("");
  return modules.size === 0 ? [] : [{ file: leaseFiles.modules, text: `${[...modules].join("\n")}\n` }];
}

export const isWithoutWatchdog = (options = ""): boolean => /^\s*sanlock_opts=.*-w\s*0\b/m.test(options);

const leaseText = ({ number, path, ioTimeoutS }: LeaseSettings): string =>
  `LOCKSPACE=trunkline:${number}:${path}:0\nIO_TIMEOUT=${ioTimeoutS}\n`;

export function configuredNumberIn(lease = ""): number | undefined {
  const [, number] = /^LOCKSPACE=trunkline:(\d+):/m.exec(lease) ?? [];
  return number === undefined ? undefined : Number(number);
}

const withLineEnd = (text: string): string => (text === "" || text.endsWith("\n") ? text : `${text}\n`);

const scriptText = `# Takes (start) and gives back (stop) the lease of this host, for trunkline-lease.service.
. ${leaseFiles.lease}
# The emulator can have any name, such as /usr/bin/kvm, so only libvirt's option identifies a VM.
vm_runs() { pgrep -f ' -name guest=' >/dev/null; }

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
