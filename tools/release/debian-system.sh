# shellcheck shell=bash
# Boots a new Debian with systemd in its own namespaces. stop_system removes the system.
#
# The calling script must run in its own mount namespace and set these variables:
#   root    folder of the checkout
#   work    empty folder
#   limit   timeout of each command, in seconds

# root_folder RELEASE: prints the path of a root folder with a minimal Debian. Creates the folder if it is missing. Systems
# only read the folder, so that later runs can use it again.
root_folder() {
  local kept=${TRUNKLINE_RELEASES:-/var/cache/trunkline/releases}/$1-systemd
  if [[ ! -e $kept ]]; then
    mkdir -p "$(dirname "$kept")"
    rm -rf "$kept.new"
    timeout "$limit" unshare --mount --pid --fork --kill-child --mount-proc sh "$root/testing/lab/host/release.sh" "$1" "$kept.new" \
      http://deb.debian.org/debian systemd-sysv >"$work/log" 2>&1 || {
      tail "$work/log" >&2
      echo "Debian $1 could not be installed, or it took more than $limit s" >&2
      exit 1
    }
    # release.sh creates this file to prevent the start of services. A system that boots must start them.
    rm "$kept.new/usr/sbin/policy-rc.d"
    mv "$kept.new" "$kept"
  fi
  echo "$kept"
}

# boot_system RELEASE NETWORK: boots Debian in the network namespace NETWORK. Sets `system` to the root folder, and `first`
# to the PID of systemd.
boot_system() {
  local kept device tries
  kept=$(root_folder "$1")
  folder=$work/$1
  mkdir "$folder" "$work/groups"
  mount -t tmpfs trunkline "$folder"
  mkdir "$folder/changes" "$folder/work" "$folder/root"
  system=$folder/root
  mount -t overlay trunkline -o "lowerdir=$kept,upperdir=$folder/changes,workdir=$folder/work" "$system"
  cp /etc/resolv.conf "$system/etc/resolv.conf"
  echo "$1" >"$system/etc/hostname"
  printf '127.0.0.1 localhost\n127.0.1.1 %s\n' "$1" >"$system/etc/hosts"

  mount -t tmpfs -o mode=755 trunkline "$system/dev"
  mkdir "$system/dev/pts" "$system/dev/shm"
  for device in null zero full random urandom tty; do
    touch "$system/dev/$device"
    mount --bind "/dev/$device" "$system/dev/$device"
  done
  ln -s /proc/self/fd "$system/dev/fd"
  ln -s pts/ptmx "$system/dev/ptmx"

  # systemd needs its own control group.
  mount -t cgroup2 trunkline "$work/groups"
  group=$work/groups/trunkline-try-$$
  mkdir "$group"
  (
    echo "$BASHPID" >"$group/cgroup.procs"
    exec nsenter --net="$2" -- unshare --mount --pid --uts --ipc --cgroup --fork --kill-child \
      sh -ec "$FIRST_STEPS" sh "$system" >"$work/console" 2>&1 </dev/null
  ) &
  outer=$!
  for ((tries = 0; tries < 300; tries += 1)); do
    first=$(pgrep -P "$outer" || true)
    if [[ -n $first && $(inside systemctl is-system-running 2>/dev/null) =~ running|degraded ]]; then return; fi
    sleep 0.2
  done
  tail "$work/console" >&2
  echo "Debian $1 did not boot" >&2
  exit 1
}

# Mounts the kernel settings read-only, because this machine shares them.
readonly FIRST_STEPS='
cd "$1"
mount -t proc proc proc
mount --bind proc/sys proc/sys
mount -o remount,bind,ro proc/sys
mount -t sysfs sysfs sys
mount -o remount,bind,ro sys
mount -t cgroup2 cgroup sys/fs/cgroup
mount -t devpts -o newinstance,ptmxmode=0666,mode=620 devpts dev/pts
mount -t tmpfs -o mode=755 run run
pivot_root . mnt
exec env -i container=trunkline PATH=/usr/sbin:/usr/bin chroot . sh -c "umount -l /mnt; exec /lib/systemd/systemd"
'

readonly ENVIRONMENT=(env -i HOME=/root LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin)

# inside COMMAND...: runs COMMAND as root in the system.
inside() {
  timeout "$limit" nsenter -t "$first" --all -- "${ENVIRONMENT[@]}" "$@"
}

# online COMMAND...: runs COMMAND as root in the system, but with the network of this machine, for downloads.
online() {
  timeout "$limit" nsenter -t "$first" --mount --pid --uts --ipc --cgroup -- "${ENVIRONMENT[@]}" "$@"
}

stop_system() {
  [[ -n ${first:-} ]] || return 0
  kill -KILL "$first" || true
  wait "$outer" 2>/dev/null || true
  find "$group" -depth -type d -exec rmdir {} + || true
  umount --recursive --lazy "$folder" "$work/groups"
  first=
}

# add_package_version VERSION: copies the Debian package `package` to /opt/other.deb in the system, with another version.
add_package_version() {
  dpkg-deb -R "$package" "$work/other"
  sed -i "s/^Version: .*/Version: $1/" "$work/other/DEBIAN/control"
  sed -i "s/ gt \"[^\"]*\"/ gt \"$1\"/" "$work/other/DEBIAN/preinst"
  dpkg-deb --root-owner-group -Znone --build "$work/other" "$system/opt/other.deb" >/dev/null
  rm -r "$work/other"
}
