#!/bin/bash
# guest-hosts-image.sh ROOT IMAGE: builds the folder IMAGE with disk, kernel, initramfs and ssh keys of a Debian 12 host
# that runs as a QEMU guest. A folder that starts with ROOT keeps the installed packages for the next build. `disk` has
# sanlock only in a package repository, so that `trunkline failover prepare` can install it without a network. `disk-sanlock` has it
# installed, which saves minutes.
#
# Run this in new PID and mount namespaces, so that no processes and mounts remain if it is killed.
set -euo pipefail
names='systemd-sysv udev dbus kmod procps iproute2 iputils-ping openssh-server netcat-openbsd nfs-kernel-server
  libvirt-daemon-system libvirt-daemon-driver-qemu libvirt-clients qemu-system-x86 qemu-utils'
packages=$1-packages-$(sha256sum <<<"$names" | cut -c-8) image=$2
work=$image.new root=$image.new/root
export DEBIAN_FRONTEND=noninteractive LC_ALL=C
inside() { chroot "$root" "$@"; }

if [[ ! -e $packages ]]; then
  rm -rf "$packages.new"
  sh "$(dirname "$0")/../../../lab/host/release.sh" bookworm "$packages.new" http://deb.debian.org/debian $names
  mv "$packages.new" "$packages"
fi
rm -rf "$work"
mkdir -p "$root" "$work/changes" "$work/overlay"
chmod 700 "$work"
chmod 755 "$work/changes"
mount -t overlay trunkline -o "lowerdir=$packages,upperdir=$work/changes,workdir=$work/overlay" "$root"

# The kernel for clouds has no driver for the watchdog.
kernel=$(inside apt-cache depends linux-image-amd64 | sed -n 's/^ *Depends: //p')
version=${kernel#linux-image-}
inside sh -c "cd /tmp && apt-get download $kernel"
dpkg-deb --extract "$root"/tmp/linux-image-*.deb "$work/kernel"
rm "$root"/tmp/linux-image-*.deb
mv "$work/kernel/boot/vmlinuz-$version" "$work/vmlinuz"
depmod --basedir "$work/kernel" "$version"
modules() {
  modprobe --dirname "$work/kernel" --set-version "$version" --show-depends --all "$@" | awk '$1 == "insmod" && !seen[$2]++ { print $2 }'
}
for module in $(modules virtio_pci virtio_net virtio_scsi sd_mod i6300esb lpc_ich iTCO_wdt tun nfsd nfsv4); do
  install -D -m 644 "$module" "$root/usr${module#"$work/kernel"}"
done
cp "$work/kernel/lib/modules/$version"/modules.{order,builtin,builtin.modinfo} "$root/usr/lib/modules/$version"
inside depmod "$version"

mkdir -p "$work/first"/{dev,root}
cp /bin/busybox "$work/first"
{
  echo '#!/busybox sh'
  for module in $(modules virtio_pci virtio_blk crc32c_generic ext4); do
    cp "$module" "$work/first"
    echo "/busybox insmod /${module##*/}"
  done
  echo '/busybox mount -t devtmpfs dev /dev && /busybox mount -t ext4 /dev/vda /root && exec /busybox switch_root /root /sbin/init'
} >"$work/first/init"
chmod 755 "$work/first/init"
(cd "$work/first" && find . | cpio --quiet --create --format=newc) >"$work/initramfs"

mkdir -p "$root/srv/packages/partial"
inside apt-get -y --download-only --no-install-recommends -o Dir::Cache::archives=/srv/packages install sanlock sanlk-reset
for file in "$root"/srv/packages/*.deb; do
  dpkg-deb --field "$file"
  printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "${file##*/}" "$(stat -c %s "$file")" "$(sha256sum <"$file" | cut -c-64)"
done >"$root/srv/packages/Packages"
echo 'deb [trusted=yes] file:/srv/packages ./' >"$root/etc/apt/sources.list"
rm -rf "$root"/var/lib/apt/lists/* "$root"/var/cache/apt/*.bin "$root/usr/sbin/policy-rc.d"

ssh-keygen -q -t ed25519 -N '' -C '' -f "$work/key"
install -D -m 600 "$work/key.pub" "$root/root/.ssh/authorized_keys"
echo "* $(cut -d' ' -f1,2 "$root/etc/ssh/ssh_host_ed25519_key.pub")" >"$work/known_hosts"

for number in 1 2; do
  printf '[Match]\nMACAddress=52:54:00:83:00:0%s\n[Network]\nAddress=10.83.0.%s/24\n' $number $number >"$root/etc/systemd/network/h$number.network"
done
printf '127.0.0.1 localhost\n10.83.0.1 h1\n10.83.0.2 h2\n' >"$root/etc/hosts"
# The kernel's command line gives each host its name and ID.
rm -f "$root/etc/hostname" "$root/var/lib/dbus/machine-id"
: >"$root/etc/machine-id"
: >"$root/etc/resolv.conf"
systemctl --root="$root" --quiet enable systemd-networkd
# Emulated hosts are slow, so they run only what the tests need.
systemctl --root="$root" --quiet mask systemd-networkd-wait-online.service getty.target e2scrub_reap.service timers.target \
  systemd-logind.service ldconfig.service systemd-journal-catalog-update.service systemd-sysusers.service apparmor.service
systemctl --root="$root" --quiet disable nfs-server nfs-client.target nfs-blkmap rpcbind.service rpcbind.socket
# As on Ubuntu, the drivers of the watchdogs load only by name.
printf 'blacklist %s\n' i6300esb iTCO_wdt >"$root/etc/modprobe.d/watchdogs.conf"
echo 'UsePAM no' >"$root/etc/ssh/sshd_config.d/emulated.conf"

rm "$root/usr/bin/qemu-system-i386"

mke2fs -q -t ext4 -d "$root" "$work/disk" 2G
inside sh -c 'dpkg --install /srv/packages/*.deb'
mke2fs -q -t ext4 -d "$root" "$work/disk-sanlock" 2G
umount "$root"
rm -r "$root" "$work"/{changes,overlay,kernel,first}
mv "$work" "$image"
