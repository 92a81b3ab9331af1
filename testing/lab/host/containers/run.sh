#!/bin/sh
# run.sh FOLDER LOWER CGROUP: boots a container with systemd, and boots it again whenever its systemd ends.
#
# Run this in the network namespace that has the bridges `mgmt` and `vms`. The root folder is FOLDER/changes over the
# read-only folders LOWER. CGROUP is the path of a control group for this container alone.
#
# The container cannot update, reboot or configure the machine. Its capabilities hold only in its own user namespace,
# which cannot undo the read-only mounts made here (mount_namespaces(7), "Restrictions"). It sees none of the machine's
# files, disks, processes or networks.
set -e
folder=$1 lower=$2 cgroup=$3
name=$(basename "$folder")
cd "$folder"

if [ "$4" = boot ]; then
  mount -t overlay -o "lowerdir=$lower,upperdir=changes,workdir=work" overlay root
  cd root
  mount -t tmpfs -o mode=755 lab dev
  mkdir dev/pts dev/shm dev/net
  cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty dev
  cp -a /dev/net/tun dev/net
  ln -s pts/ptmx dev/ptmx
  mount -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 lab dev/pts
  mount -t proc proc proc
  # Settings of the network belong to the container's own namespace, and stay writable.
  mount --bind proc/sys/net proc/sys/net
  for shared in sys sysrq-trigger irq bus fs acpi mtrr scsi driver; do
    [ -e "proc/$shared" ] || continue
    mount --rbind "proc/$shared" "proc/$shared"
    mount -o remount,bind,ro "proc/$shared"
  done
  cat /proc/sys/kernel/random/uuid >../boot_id
  mount --bind ../boot_id proc/sys/kernel/random/boot_id
  mount -t sysfs sysfs sys
  mount -o remount,bind,ro sys
  pivot_root . .
  umount -l .
  cd /
  exec env -i container=other PATH=/usr/sbin:/usr/bin \
    unshare --map-users 0:0:65536 --map-groups 0:0:65536 --mount --net --uts --ipc --cgroup sh -ec '
      # The kernel requires "ro" in the first call, which only mount(2) has.
      LIBMOUNT_FORCE_MOUNT2=always mount -t sysfs -o ro sysfs /sys
      mount -t cgroup2 cgroup2 /sys/fs/cgroup
      [ -e /.lab-container ] || sh -e /root/first-boot.sh
      for _ in $(seq 600); do [ -e /sys/class/net/eth1 ] && exec /usr/lib/systemd/systemd; sleep 0.1; done'
fi

mkdir -p changes work root "$cgroup"
own=$(readlink /proc/self/ns/net)
for _ in $(seq 100); do
  for cable in mgmt vms; do ip link delete "$name-$cable" 2>/dev/null || true; done
  find "$cgroup" -mindepth 1 -depth -type d -exec rmdir {} + || true
  sh -c 'echo $$ >"$0/cgroup.procs" && exec "$@"' "$cgroup" \
    unshare --mount --pid --fork --kill-child sh "$0" "$folder" "$lower" "$cgroup" boot &
  while [ -e "/proc/$!/ns/net" ]; do
    init=$(pgrep -P $!) && [ "$(readlink "/proc/$init/ns/net")" != "$own" ] && break
    sleep 0.1
  done
  # A container that cannot be created would fail again.
  ip link add "$name-mgmt" up master mgmt type veth peer name eth0 netns "$init"
  ip link add "$name-vms" up master vms type veth peer name eth1 netns "$init"
  echo "$init" >init.pid
  wait $! || true
  rm init.pid
  sleep 3
done
