/**
 * Scripts that read and change the lease configuration of a host. They run as root, or with sudo if it needs no
 * password, and refuse hosts that share the watchdog with another machine, such as containers and lab hosts.
 *
 * The first argument is the root folder, which is empty except in tests.
 */
import { watchdogTrialS } from "@trunkline/ports";
import type { LeaseFile } from "@trunkline/ports";
import { scriptAsRoot } from "../../shell/privileges.ts";

export const leaseFiles = {
  names: "/etc/sanlock/sanlock.conf",
  options: "/etc/default/sanlock",
  modules: "/etc/modules-load.d/trunkline-watchdog.conf",
  lease: "/etc/trunkline/lease",
  script: "/etc/trunkline/lease.sh",
  unit: "/etc/systemd/system/trunkline-lease.service",
  watchdogWait: "/etc/systemd/system/wdmd.service.d/trunkline.conf",
} as const;

/** Exists if the controller has reached the host since its boot. */
export const wantedFile = "/run/trunkline-lease";

/** The watchdogs and the boot ID at the start of the last trial, then a line for each second that the host was alive. */
export const trialFile = "/etc/trunkline/watchdog-trial";

/** Runs in /sys/class/watchdog. */
export const listWatchdogs = "grep -s . */state */timeout */identity";

const backup = "/etc/trunkline/before-lease";

const asRoot = (root: string, script: string, ...words: readonly string[]): readonly string[] =>
  scriptAsRoot(
    "trunkline-ha",
    `export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"; root=$1; shift\n${guard}\n${script}`,
    root,
    ...words,
  );

const guard = `refuse() { echo "$1" >&2; exit 3; }
[ -d "$root/run/systemd/system" ] || refuse "the host does not run systemd"
for space in mnt net pid; do
  [ "$(readlink "/proc/1/ns/$space")" = "$(readlink "/proc/self/ns/$space")" ] ||
    refuse "the host is a container, or a lab host, which shares the watchdog of its machine"
done`;

/** `load_watchdog` leaves the name of the first driver that works in `driver`. */
const watchdogFunctions = `
has_watchdog() { ls "$root"/sys/class/watchdog/watchdog* >/dev/null 2>&1; }
load_watchdog() {
  for driver in iTCO_wdt sp5100_tco i6300esb softdog; do
    modprobe "$driver" 2>/dev/null
    has_watchdog && return
    modprobe -r "$driver" 2>/dev/null
  done
  return 1
}`;

export const surveyCommand = (root: string, path: string): readonly string[] =>
  asRoot(root, `${survey}\n`, path, Object.values(leaseFiles).join(" "));

/** sanlock's daemon opens the storage as its own user. On NFS with root_squash, root may have fewer rights than this user. */
const storageFunctions = `
as_sanlock() { setpriv --reuid sanlock --regid sanlock --init-groups "$@"; }
as_either() { as_sanlock "$@" 2>/dev/null || env "$@" 2>/dev/null; }`;

/** \`dd\` reads past the page cache, which may have outdated data of another host's disk. */
const survey = String.raw`${storageFunctions}
path=$1
echo "== system"; . "$root/etc/os-release"; echo "$ID"; uname -n
echo "== programs"; for name in sanlock wdmd sanlk-reset; do command -v "$name" >/dev/null && echo "$name"; done
echo "== files"
for file in $2; do [ -e "$root$file" ] && echo "$file $(base64 <"$root$file" | tr -d '\n')"; done
echo "== running"; for name in wdmd sanlock; do pidof "$name" >/dev/null && echo "$name"; done
echo "== watchdogs"
for device in "$root"/sys/class/watchdog/*; do
  [ -e "$device" ] || continue
  module=$(readlink "$device/device/driver/module")
  echo "$(cat "$device/state" 2>/dev/null || echo unknown) $(basename "$module") $(cat "$device/identity" 2>/dev/null)"
done
echo "== lockspaces"; sanlock client status 2>/dev/null | grep "^s "
echo "== vms"; grep -lsF -e "'$path'" "$root"/etc/libvirt/qemu/*.xml "$root"/run/libvirt/qemu/*.xml
echo "== forbidden"
if grep -qs 1 "$root/sys/fs/selinux/enforce"; then
  for name in sanlock_use_nfs sanlock_use_fusefs; do grep -qs "^0" "$root/sys/fs/selinux/booleans/$name" && echo "$name"; done
fi
echo "== storage"
if [ -n "$path" ]; then
  folder=$(dirname "$path")
  kind=absent
  as_either test -f "$path" && kind=file
  as_either test -b "$path" && kind=block
  as_either test -d "$path" && kind=folder
  [ $kind != absent ] || as_either test -d "$folder" || kind=no-folder
  at=$path; [ $kind != absent ] || at=$folder
  echo "kind $kind"
  echo "fileSystem $(as_either findmnt -n -o FSTYPE -T "$at" | tail -n 1)"
  echo "user $(getent passwd sanlock | cut -d: -f3,4)"
  as_either stat -L --printf 'owner %u:%g\nmode %a\n' "$at"
  as_sanlock test -r "$at" -a -w "$at" 2>/dev/null && echo "writer sanlock"
  env test -w "$at" && echo "rootWrites yes"
  [ $kind != block ] || echo "bytes $(blockdev --getsize64 "$path")"
  start() { as_either dd if="$path" bs=1M count=1 iflag=direct || as_either dd if="$path" bs=1M count=1; }
  if [ $kind = file ] || [ $kind = block ]; then
    if ! start >/dev/null; then echo "content unreadable"
    elif [ "$(start | od -An -tx4 -N4 | tr -d ' ')" = 12212010 ] && start | head -c 512 | grep -aq trunkline; then echo "content lease"
    elif [ "$(start | tr -d '\0' | head -c 1 | wc -c)" = 0 ]; then echo "content empty"
    else echo "content data"; fi
  fi
fi
echo "== end"`;

export const installCommand = (root: string, packages: readonly string[]): readonly string[] =>
  asRoot(root, install, ...packages);

/**
 * Installs each package alone, because dnf installs nothing if one name is unknown, and only sanlock is required.
 * needrestart would restart other services. The package may start wdmd, which takes softdog if no driver is loaded.
 */
const install = `${watchdogFunctions}
has_watchdog || load_watchdog
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
. "$root/etc/os-release"
case " $ID $ID_LIKE " in
  *" debian "*)
    apt-get -q update >&2
    add() { apt-get -y -o DPkg::Lock::Timeout=120 --no-remove --no-install-recommends install "$1"; } ;;
  *" fedora "* | *" rhel "*) add() { dnf -y install "$1"; } ;;
  *suse*) add() { zypper -n install "$1"; } ;;
  *) add() { echo "install $1 on $ID first"; return 3; } ;;
esac
for name; do add "$name" >&2 || [ "$name" != sanlock ] || exit; done`;

/** Keeps the original files for \`undoCommand\`. */
export const writeCommand = (root: string, files: readonly LeaseFile[]): readonly string[] =>
  asRoot(root, write, ...files.flatMap(({ file, text }) => [file, Buffer.from(text).toString("base64")]));

const write = String.raw`
backup=$root${backup}
if [ ! -d "$backup" ]; then
  mkdir -p "$backup" || exit 1
  for unit in wdmd sanlock sanlk-resetd; do systemctl -q is-active "$unit" && echo "$unit"; done >"$backup/active"
fi
while [ $# -gt 0 ]; do
  file=$root$1
  if [ ! -e "$backup/files$1" ] && ! grep -qsxF -e "$1" "$backup/created"; then
    if [ -e "$file" ]; then mkdir -p "$backup/files$(dirname "$1")" && cp -a "$file" "$backup/files$1" || exit 1
    else echo "$1" >>"$backup/created" || exit 1; fi
  fi
  [ -d "$(dirname "$file")" ] || { mkdir "$(dirname "$file")" && dirname "$1" >>"$backup/folders"; } || exit 1
  echo "$2" | base64 -d >"$file.trunkline-new" || exit 1
  chmod 644 "$file.trunkline-new"
  mv "$file.trunkline-new" "$file" || exit 1
  mkdir -p "$backup/written$(dirname "$1")" && cp "$file" "$backup/written$1"
  shift 2
done`;

/**
 * Starts the daemons with their new options, and joins. sanlock restarts only if it holds no lease, because VMs of other
 * programs may depend on it.
 *
 * @param isFirst true if this host creates the leases.
 */
export const joinCommand = (root: string, path: string, renewal: string, isFirst: boolean): readonly string[] =>
  asRoot(root, join, path, renewal, isFirst ? "first" : "");

const join = String.raw`${storageFunctions}${watchdogFunctions}
path=$1
if ! has_watchdog; then
  load_watchdog || refuse "no watchdog driver works on this host"
  [ -e "$root${leaseFiles.modules}" ] || echo "${leaseFiles.modules}" >>"$root${backup}/created"
  echo "$driver" >"$root${leaseFiles.modules}"
  mkdir -p "$root${backup}/written/etc/modules-load.d"
  cp "$root${leaseFiles.modules}" "$root${backup}/written${leaseFiles.modules}"
fi
systemctl daemon-reload
systemctl -q is-active wdmd || systemctl start wdmd || refuse "wdmd did not start: journalctl -u wdmd"
if ! sanlock client status -D 2>/dev/null | grep -q -e "^s " -e "use_watchdog=1"; then
  systemctl restart sanlock || refuse "sanlock did not start: journalctl -u sanlock"
  for second in 1 2 3 4 5 6 7 8 9 10; do sanlock client status >/dev/null 2>&1 && break; sleep 1; done
fi
if ! as_either test -e "$path"; then
  create='umask 117; new=$1.trunkline-new
    head -c 1048576 /dev/zero >"$new" && chown sanlock:sanlock "$new" && ln "$new" "$1"; status=$?; rm -f "$new"; exit $status'
  as_either sh -c "$create" sh "$path" ||
    refuse "neither root nor the user sanlock can create $path with the owner sanlock. On NFS with root_squash, create it on the server"
fi
if [ "$3" = first ]; then
  # Without both sizes, sanlock writes 8 MiB to storage with sectors of 4096 bytes. Such storage refuses smaller direct reads.
  sector=512
  as_either dd if="$path" of=/dev/null bs=512 count=1 iflag=direct || sector=4096
  sanlock client init -s "trunkline:0:$path:0" -o "$2" -Z $sector -A 1M >&2 ||
    refuse "sanlock cannot write $path: $(sanlock client log_dump | tr -d '\0' | grep -aF -e "$path" | tail -n 1)"
fi
touch "$root${wantedFile}"
systemctl enable -q trunkline-lease
if sanlock client status 2>/dev/null | grep -q "^s trunkline:.*[0-9] *$"; then
  sanlock client set_config -s trunkline -u 1 >&2
  systemctl start trunkline-lease
else
  systemctl restart trunkline-lease
fi`;

export const undoCommand = (root: string, dryRun: boolean): readonly string[] =>
  asRoot(root, undo, dryRun ? "dry-run" : "");

/**
 * Prints each file with its content before and after, in base64. If an administrator has edited a file, the script
 * keeps a copy with the suffix `.before-undo`.
 */
const undo = String.raw`
backup=$root${backup}
[ -d "$backup" ] || refuse "the host was not prepared"
encoded() { base64 <"$1" | tr -d '\n'; }
restored=$(cd "$backup/files" 2>/dev/null && find . -type f | sed 's/^\.//')
for file in $(cat "$backup/created" 2>/dev/null); do [ -e "$root$file" ] && echo "$file $(encoded "$root$file")"; done
for file in $restored; do echo "$file $(encoded "$root$file") $(encoded "$backup/files$file")"; done
[ -z "$1" ] || exit 0

systemctl stop trunkline-lease 2>/dev/null
space=$(sanlock client status 2>/dev/null | sed -n 's/^s \(trunkline:[^ ]*\).*/\1/p')
if [ -n "$space" ]; then
  sanlock client set_config -s trunkline -u 0 >&2
  sanlk-reset end trunkline >/dev/null 2>&1
  timeout 60 sanlock client rem_lockspace -s "$space" >&2 || refuse "sanlock did not give the lease back"
fi
systemctl disable -q trunkline-lease 2>/dev/null
rm -f "$root${wantedFile}" "$root${trialFile}"
for file in $(cat "$backup/created" 2>/dev/null) $restored; do
  [ ! -e "$root$file" ] || cmp -s "$root$file" "$backup/written$file" || cp -a "$root$file" "$root$file.before-undo"
  if [ -e "$backup/files$file" ]; then cp -a "$backup/files$file" "$root$file" || exit 1; else rm -f "$root$file"; fi
done
systemctl daemon-reload
for unit in sanlk-resetd sanlock wdmd; do
  if ! grep -qx "$unit" "$backup/active"; then systemctl stop "$unit" 2>/dev/null
  elif [ "$unit" = sanlock ] && ! sanlock client status 2>/dev/null | grep -q "^s "; then systemctl restart sanlock; fi
done
folders=$(cat "$backup/folders" 2>/dev/null)
rm -r "$backup"
for folder in $folders /etc/trunkline; do rmdir "$root$folder" 2>/dev/null; done
exit 0`;

export const tryWatchdogCommand = (root: string): readonly string[] => asRoot(root, tryWatchdog);

/**
 * The host measures the time itself, because a host that does not answer may be only slow. A trial that ends in any other
 * way than by a reset has failed.
 */
const tryWatchdog = String.raw`
for file in "$root"/run/libvirt/qemu/*.xml; do [ ! -e "$file" ] || refuse "a VM runs on the host"; done
pidof wdmd >/dev/null || refuse "wdmd does not run"
cat >"$root/run/trunkline-watchdog-trial.sh" <<'END'
trial=$1${trialFile}
now() { cut -d. -f1 /proc/uptime; }
trap 'echo failed >>"$trial"; sync "$trial"' EXIT
trap exit TERM
{ echo "boot:$(cat /proc/sys/kernel/random/boot_id)"; cd "$1/sys/class/watchdog" && ${listWatchdogs}; } >"$trial"
sync
began=$(now)
kill -KILL $(pidof wdmd)
while sleep 1 && alive=$(($(now) - began)) && [ $alive -lt ${watchdogTrialS} ] && ! pidof wdmd >/dev/null; do
  echo "alive:$alive" >>"$trial" && sync "$trial" || exit
done
END
systemd-run --quiet --collect --unit trunkline-watchdog-trial /bin/sh "$root/run/trunkline-watchdog-trial.sh" "$root"`;
