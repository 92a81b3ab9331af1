/**
 * Commands for a host's package manager. All run as root, or with sudo if it needs no password.
 *
 * The answer to a question has sections that start with `== NAME`. A list that was read completely ends with `ok`.
 */
import { shellWord } from "@trunkline/model";
import type { PackageManager, UpdateCommand } from "@trunkline/model";
import type { InstallConsent } from "@trunkline/ports";
import { scriptAsRoot } from "../shell/privileges.ts";

export type Manager = PackageManager | UpdateCommand | "auto";

const nameOf = (manager: Manager): string => (typeof manager === "string" ? manager : "command");

/** Waiting updates, reasons to reboot, and VMs on an old QEMU. Refreshes the package lists and changes nothing else. */
export const updateCommand = (manager: Manager, folder: string): readonly string[] =>
  asRoot(`${findManager}${suse}${askReboot}${askObstacles}${askUpdates}${askVms}`, nameOf(manager), folder);

export const rebootReasonsCommand = (manager: Manager, folder: string): readonly string[] =>
  asRoot(`${findManager}${askReboot}\necho "== end"`, nameOf(manager), folder);

export const obstaclesCommand = (manager: Manager): readonly string[] =>
  asRoot(`${findManager}${askObstacles}\necho "== end"`, nameOf(manager));

/** Repeated calls continue an interrupted download. */
export const downloadCommand = (manager: Manager): readonly string[] =>
  asRoot(`${findManager}${suse}${download}`, nameOf(manager));

export const systemCommand = (): readonly string[] => ["sh", "-c", askSystem];

export interface InstallPlace {
  readonly run: string;
  /** Parent of the folder that shows whether a run was started. It must be empty after a boot. */
  readonly folder: string;
}

export const beginCommand = (
  manager: Manager,
  { run, folder }: InstallPlace,
  bootId: string,
  consent: InstallConsent,
): readonly string[] =>
  asRoot(`${findManager}${beginInstallation}`, nameOf(manager), run, folder, bootId, install(manager, consent));

export const logFileOf = ({ run, folder }: InstallPlace): string => `${folder}/update-${run}/log`;

export const progressCommand = ({ run, folder }: InstallPlace): readonly string[] => asRoot(askProgress, run, folder);

export const rebootCommand = (bootId: string): readonly string[] => asRoot(reboot, bootId);

const asRoot = (script: string, ...words: readonly string[]): readonly string[] =>
  scriptAsRoot("updates", `export LC_ALL=C; PATH="$PATH:/usr/sbin:/sbin"\n${script}`, ...words);

const findManager = `
manager=$1
if [ "$manager" = auto ]; then
  . /etc/os-release
  case " $ID $ID_LIKE " in
    *" debian "*) manager=apt ;;
    *" fedora "* | *" rhel "*) manager=dnf ;;
    *suse*) manager=zypper ;;
    *" alpine "*) manager=apk ;;
    *) echo "the package manager of $ID is not supported" >&2; exit 1 ;;
  esac
fi
echo "== manager"; echo "$manager"`;

/**
 * zypper ends with 102 if a reboot is due, and with 103 if it updates itself and must run again. It does so also if it
 * only downloads (zypper(8), "Exit codes").
 */
const suse = `
suse() {
  case $(. /etc/os-release; echo "$ID") in
    *tumbleweed*) zypper -n dup "$@" ;;
    *) zypper -n --non-interactive-include-reboot-patches patch --with-update "$@" ;;
  esac
}
suse_status() { case $1 in 102 | 103) return 0 ;; *) return "$1" ;; esac; }`;

/**
 * Script that finds reasons to reboot. It ignores deleted files on the devices 00:01 and 00:02 (shared memory and the
 * initramfs), because every boot has some.
 */
const askReboot = String.raw`
echo "== reboot"
case $manager in
  apt) [ -e /run/reboot-required ] && echo "the distribution asks for it" ;;
  dnf) dnf needs-restarting -r 2>/dev/null | grep -q "Reboot is required" && echo "the distribution asks for it" ;;
  zypper) zypper needs-rebooting >/dev/null 2>&1; [ $? = 102 ] && echo "the distribution asks for it" ;;
  apk) [ -d "/lib/modules/$(uname -r)" ] || echo "the modules of the running kernel were removed" ;;
  command) ls "$2"/update-*/status >/dev/null 2>&1 && echo "the update command has run since the last boot" ;;
esac
echo "== kernels"; uname -r; ls /boot/vmlinuz-* 2>/dev/null
echo "== replaced"
for maps in $(grep -sHE "\.so([.;][^/]*)? \(deleted\)" /proc/[0-9]*/maps | grep -v " 00:0[12] " | cut -d: -f1 | uniq); do cat "${"$"}{maps%maps}comm"; done 2>/dev/null | sort -u`;

/**
 * Packages are also half installed while another apt-get works, so its lock is reported instead. An interrupted dnf
 * leaves two versions of a package. Before version 257, systemctl ignores inhibitors if it has no terminal.
 */
const askObstacles = `
echo "== broken"
case $manager in
  apt)
    audit=$(dpkg --audit) || [ -n "$audit" ] || exit 1
    [ -z "$audit" ] || ! apt-get -qq check 2>&1 | grep "Could not get lock" >&2 || exit 1
    echo "$audit" ;;
  dnf) audit=$(dnf -q check --duplicates) || { [ -n "$audit" ] || exit 1; echo "$audit"; } ;;
esac
echo "== inhibitors"
[ ! -d /run/systemd/system ] || COLUMNS=1000 systemd-inhibit --list --no-pager 2>/dev/null`;

/**
 * apt-get ends with 0 after a failed download unless `Error-Mode` is set. The section `newer` includes held packages.
 * dnf5 has another option for them. zypper's dry run installs nothing, so its agreement to licenses has no effect.
 */
const askUpdates = `
echo "== updates"
case $manager in
  apt) apt-get -qq -o APT::Update::Error-Mode=any update && apt-get -s dist-upgrade && echo ok ;;
  dnf) dnf -q --refresh check-update; case $? in 0 | 100) echo ok ;; esac ;;
  zypper) zypper -n -q refresh && zypper -n list-updates && echo ok ;;
  apk) apk -q update && apk version -l "<" && echo ok ;;
  command) echo ok ;;
esac
echo "== newer"
case $manager in
  dnf)
    dnf -q --disableexcludes=all --disableplugin=versionlock check-update
    case $? in 0 | 100) ;; *) dnf -q "--setopt=disable_excludes=*" check-update ;; esac ;;
  zypper) zypper -n --no-refresh list-updates --all ;;
esac 2>/dev/null
echo "== plan"
if [ "$manager" = zypper ]; then
  plan=$(suse --dry-run --auto-agree-with-licenses </dev/null 2>&1)
  suse_status $? || { echo "$plan" >&2; exit 1; }
  echo "$plan"
fi`;

const download = `
export DEBIAN_FRONTEND=noninteractive
case $manager in
  apt) apt-get -qq -y --download-only dist-upgrade ;;
  dnf) dnf -q -y upgrade --downloadonly ;;
  zypper) suse --download-only --auto-agree-with-licenses; suse_status $? ;;
  apk) [ ! -d /etc/apk/cache ] || apk -q cache download ;;
esac >&2 </dev/null`;

/** Reads the clock first and last, so that the duration of the script adds no error. */
const askSystem = `
echo "== clock"; date +%s.%N
echo "== mounts"
while read -r _ folder type _; do
  case $type in nfs* | cifs | ceph | fuse.ceph | fuse.glusterfs | glusterfs | ocfs2 | gfs2 | lustre) echo "$folder" ;; esac
done </proc/self/mounts
echo "== microcode"; sed -n "s/^microcode[^:]*: //p" /proc/cpuinfo | head -n 1
echo "== features"; sed -n "s/^flags[^:]*: //p" /proc/cpuinfo | head -n 1
echo "== kvm"; [ ! -c /dev/kvm ] || echo yes
echo "== addresses"; PATH="$PATH:/usr/sbin:/sbin" ip -o address show scope global permanent
echo "== speeds"
for card in /sys/class/net/*; do [ ! -e "$card/device" ] || echo "$(basename "$card") $(cat "$card/speed" 2>/dev/null)"; done
echo "== failed"; [ ! -d /run/systemd/system ] || systemctl --failed --no-legend --plain
echo "== last clock"; date +%s.%N
echo "== end"`;

const askVms = String.raw`
echo "== vms"
for file in /run/libvirt/qemu/*.pid; do
  name=$(basename "$file" .pid)
  program=$(readlink "/proc/$(cat "$file" 2>/dev/null)/exe") || continue
  version=$(grep -o "qemu version: [0-9.]*" "/var/log/libvirt/qemu/$name.log" 2>/dev/null | tail -n 1)
  [ "$name" = driver ] || echo "$program|${"$"}{version#*: }|$name"
done
echo "== end"`;

const readBootId = "cat /proc/sys/kernel/random/boot_id";

/**
 * Script that starts the installation. Creating the folder is atomic, so only one of several requests starts the
 * installation.
 */
const beginInstallation = `
folder=$3/update-$2
[ "$(${readBootId})" = "$4" ] || { echo "the host has restarted since the order" >&2; exit 1; }
mkdir -p "$3" || exit 1
mkdir "$folder" 2>/dev/null || { [ -d "$folder" ]; exit; }
printf '%s' "$5" >"$folder/install"
if [ -d /run/systemd/system ] && command -v systemd-run >/dev/null; then
  systemd-run --quiet --collect --unit="trunkline-update-$2" sh "$folder/install" "$manager" "$folder" 2>"$folder/log" ||
    echo 1 >"$folder/status"
else
  setsid sh "$folder/install" "$manager" "$folder" >/dev/null 2>&1 </dev/null &
fi`;

/**
 * Keeps changed configuration files. needrestart would restart services in the middle, which is useless on an empty
 * host. The package lists may have changed since the operator saw the removals. dnf ends with 0
 * after a failed scriptlet, and zypper with 102 if a reboot is due as well.
 */
const install = (manager: Manager, { removes, acceptsLicenses }: InstallConsent): string => `manager=$1 folder=$2
echo $$ >"$folder/pid"
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin" ZYPP_LOCK_TIMEOUT=600
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 APT_LISTCHANGES_FRONTEND=none${suse}
licenses=${acceptsLicenses === true ? "--auto-agree-with-licenses" : ""}
removal=${removes?.length === 0 ? "--no-remove" : ""}
removes_only() {
  for name in $(apt-get -s dist-upgrade | sed -n 's/^Remv \\([^ ]*\\).*/\\1/p'); do
    case " $* " in *" $name "*) ;; *) echo "E: The updates would now also remove $name"; return 1 ;; esac
  done
}
scriptlets_ran() { ! grep -q "scriptlet failed" "$folder/log"; }
upgrade() {
  case $manager in
    apt)
      ${removes === undefined || removes.length === 0 ? "true" : ["removes_only", ...removes].map(shellWord).join(" ")} &&
        apt-get -y $removal -o DPkg::Lock::Timeout=600 -o Dpkg::Use-Pty=0 \\
          -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold dist-upgrade ;;
    dnf) dnf -y upgrade && scriptlets_ran ;;
    zypper) suse $licenses; code=$?; [ $code != 103 ] || { suse $licenses; code=$?; }; case $code in 0 | 102) scriptlets_ran ;; *) return $code ;; esac ;;
    apk) apk --wait 600 upgrade ;;
    command) (${typeof manager === "string" ? "false" : manager.run.map(shellWord).join(" ")}) ;;
  esac
}
upgrade >"$folder/log" 2>&1 </dev/null
echo $? >"$folder/status.new"
mv "$folder/status.new" "$folder/status"
`;

/**
 * Script that reports the progress of an installation. The status is read again after the process has ended, because it
 * may have been written in between.
 */
const askProgress = `
folder=$2/update-$1
[ -d "$folder" ] || { echo unknown; exit; }
ended() { [ -e "$folder/status" ] && { cat "$folder/status"; tail -c 200000 "$folder/log"; exit; }; }
ended
pid=$(cat "$folder/pid" 2>/dev/null)
[ -z "$pid" ] || [ -e "/proc/$pid" ] || { ended; echo lost; exit; }
echo running
tail -n 3 "$folder/log" 2>/dev/null || true`;

/** Unlike \`reboot\`, systemctl is not covered by molly-guard, which would ask a question. */
const reboot = `
[ "$(${readBootId})" = "$1" ] || exit 0
if [ -d /run/systemd/system ]; then systemctl reboot; else reboot; fi`;
