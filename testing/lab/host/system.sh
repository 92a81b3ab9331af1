#!/bin/sh
# system.sh LAB NODE LOWER ROLE [PATH...]: creates the operating system of a node, and keeps it until this process ends.
#
# Run this in the node's network namespace and in new mount and UTS namespaces. The root folder is LOWER (the machine's own, or a
# release's) below a layer in memory, so changes affect only this node and disappear with this process. ROLE is "server" (accepts
# SSH logins), "client" (an administrator machine) or "none". Each PATH of the machine is mounted directly, so that recent changes
# are visible.
set -e
lab=$1 node=$2 lower=$3 role=$4
shift 4
folder=$lab/$node
programs=$(dirname "$0")
hostname "$node"
mount --make-rprivate /

mount -t tmpfs -o mode=755 lab "$folder/own"
cd "$folder/own"
mkdir upper work root
mount -t overlay -o "lowerdir=$lower,upperdir=upper,workdir=work" overlay root
cd root
for pseudo in dev proc sys; do mount --rbind "/$pseudo" "$pseudo"; done

# The host must never update or reboot the machine: no real program for this is left in its root folder. chroot keeps links of the
# root folder from leading out of it.
cp "$programs/software.sh" usr/lib/lab-software
chroot . sh -ec '
  cp -a /usr/bin/uname /usr/bin/uname.distrib
  for program do
    for bin in /usr/local/sbin /usr/local/bin /usr/sbin /usr/bin /sbin /bin; do rm -f "$bin/$program"; done
    ln -s /usr/lib/lab-software "/usr/bin/$program"
  done
' replace uname apt apt-get aptitude dpkg dnf yum zypper apk rpm reboot shutdown poweroff halt telinit init systemctl systemd-run

# Hide the machine's home folders, keys and labs.
mkdir -p etc/ssh home root tmp var/lib/trunkline srv
for private in etc/ssh home srv var/lib/trunkline; do mount -t tmpfs -o mode=755 lab "$private"; done
mount -t tmpfs -o mode=700 lab root
mount -t tmpfs -o mode=1777 lab tmp

# Folders of the node that the lab uses from outside.
while read -r own system; do
  [ -d "$folder/$own" ] || continue
  mkdir -p "$system"
  mount --bind "$folder/$own" "$system"
done <<FOLDERS
run run
lib var/lib/libvirt
etc etc/libvirt
log var/log/libvirt
cache var/cache/libvirt
ovs run/openvswitch
software var/lib/lab
FOLDERS
mkdir -p run/lab run/sshd
mount --bind "$lab/host" run/lab
if [ "$role" != client ]; then
  mkdir -p srv/vms boot
  mount --bind "$lab/shared" srv/vms
  # Hosts that can reboot. The others show that they share a kernel, which proves that their files are the same.
  if [ -d "$folder-bmc" ]; then
    cat /proc/sys/kernel/random/uuid >"$folder/own/boot_id"
    mount --bind "$folder/own/boot_id" proc/sys/kernel/random/boot_id
  fi
  mount -t tmpfs -o mode=755 lab boot
  cp var/lib/lab/kernel var/lib/lab/running
  touch "boot/vmlinuz-6.1.0-$(cat var/lib/lab/kernel)-amd64"
fi
for path do
  mkdir -p ".$path"
  mount --rbind "$path" ".$path"
done

cp -a "$folder/files/." .
if [ "$role" = server ]; then
  # "*" disables the password without locking the account. sshd rejects keys of locked accounts (sshd(8)).
  chroot . usermod -p '*' root
  chroot . id admin >/dev/null 2>&1 || chroot . useradd -m -N -s /bin/bash -p '*' admin
  chroot . getent group libvirt >/dev/null || chroot . groupadd -r libvirt
  chroot . usermod -aG libvirt admin
  mkdir -p home/admin/.ssh
  cp root/.ssh/authorized_keys home/admin/.ssh/
  chroot . chown -R admin home/admin
fi
touch .lab-system
echo $$ >"$folder/keeper.pid"
pivot_root . .
umount -l .
cd /
exec sleep infinity
