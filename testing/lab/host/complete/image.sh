#!/bin/bash
# image.sh ROOT IMAGE: fills the folder IMAGE with the disk that all complete hosts and their switch share, with its kernel, a
# small initramfs, and the administrator's ssh key. ROOT is the root folder of complete hosts, and stays unchanged.
#
# The disk boots in two ways. With the kernel from IMAGE it runs init.sh. Through its own GRUB it is kvm3, with systemd.
# Run this in new PID and mount namespaces, so that no processes and mounts remain if it is killed.
set -euo pipefail
lower=$1 image=$2 root=$2/root here=$(dirname "$0")
export DEBIAN_FRONTEND=noninteractive LC_ALL=C
inside() { chroot "$root" "$@"; }
write() { install -D -m "${2:-644}" /dev/stdin "$root$1"; }

mkdir -m 700 "$image"
mkdir -p "$root" "$image"/{changes,overlay,first/dev,first/root}
mount -t overlay trunkline -o "lowerdir=$lower,upperdir=$image/changes,workdir=$image/overlay" "$root"
mount -t proc proc "$root/proc"

echo "installing the kernel"
# The archive keeps the kernel of an earlier point release. That one is installed, and the current one waits as an update.
inside apt-get -qq update
mapfile -t kernels < <(inside apt-cache pkgnames linux-image- | sed -nE 's/^linux-image-([0-9].*-cloud-amd64)$/\1/p' | sort -V | tail -2)
[[ ${#kernels[@]} = 2 ]] || { echo "the archive has only one kernel for clouds, but a kernel update needs two" >&2; exit 1; }
kernel=${kernels[0]}
# An emulated host needs many minutes to build an initramfs with the usual drivers.
printf 'MODULES=list\nCOMPRESSLEVEL=1\nRESUME=none\n' | write /etc/initramfs-tools/conf.d/emulated
echo virtio_blk | write /etc/initramfs-tools/modules
write /tmp/meta/DEBIAN/control <<END
Package: linux-image-cloud-amd64
Version: ${kernel%%+*}-0
Architecture: amd64
Maintainer: Trunkline lab
Depends: linux-image-$kernel
Description: the earlier kernel
END
inside dpkg-deb --build /tmp/meta /tmp/meta.deb
inside apt-get -y --no-install-recommends install /tmp/meta.deb
mkdir "$root/srv/packages"
inside sh -c "cd /srv/packages && apt-get download linux-image-cloud-amd64 linux-image-${kernels[1]}"
for deb in "$root"/srv/packages/*.deb; do
  dpkg-deb --field "$deb"
  echo "Filename: ./${deb##*/}"$'\n'"Size: $(stat -c %s "$deb")"$'\n'"SHA256: $(sha256sum "$deb" | cut -d' ' -f1)"$'\n'
done >"$root/srv/packages/Packages"
echo 'deb [trusted=yes] file:/srv/packages ./' | write /etc/apt/sources.list
inside apt-get clean
rm -rf "$root"/{tmp/*,var/lib/apt/lists/*,usr/sbin/policy-rc.d}

cp "$root/boot/vmlinuz-$kernel" "$image/vmlinuz"
cp /bin/busybox "$image/first"
{
  echo '#!/busybox sh'
  inside modprobe --set-version "$kernel" --show-depends --all virtio_pci virtio_blk ext4 | awk '$1 == "insmod" && !seen[$2]++ { print $2 }' |
    while read -r module; do
      name=$(basename "$module" .xz)
      xz --decompress --force --stdout "$root$module" >"$image/first/$name"
      echo "/busybox insmod /$name"
    done
  echo '/busybox mount -t devtmpfs dev /dev; /busybox mount -t ext4 /dev/vda1 /root; exec /busybox switch_root /root /usr/lib/lab-init'
} | install /dev/stdin "$image/first/init"
(cd "$image/first" && find . | cpio --quiet --create --format=newc) >"$image/initramfs"
write /usr/lib/lab-init 755 <"$here/init.sh"

echo "configuring the system"
ssh-keygen -q -t ed25519 -N '' -C '' -f "$image/key"
echo "* $(cut -d' ' -f1,2 "$root/etc/ssh/ssh_host_ed25519_key.pub")" >"$image/known_hosts"
inside useradd --create-home --shell /bin/bash --password '*' --groups libvirt admin
for user in root admin; do write "$(inside getent passwd "$user" | cut -d: -f6)/.ssh/authorized_keys" <"$image/key.pub"; done
echo 'admin ALL=(ALL) NOPASSWD: ALL' | write /etc/sudoers.d/admin 440
echo 'UsePAM no' | write /etc/ssh/sshd_config.d/emulated.conf
printf '%s\n' '127.0.0.1 localhost' '10.91.10.9 adm' '10.91.10.254 sw' 10.91.10.1{'1 kvm1','2 kvm2','3 kvm3'} | tee "$image/hosts" | write /etc/hosts
write /etc/resolv.conf </dev/null
mkdir -p "$root/srv/vms"
# In Debian 12, this is an absolute link.
inside cat /usr/lib/ipxe/ipxe.lkrn | write /srv/export/ipxe.lkrn
inside chown -R libvirt-qemu: /srv/export
# libvirt probes each emulator, and AppArmor compiles each profile. Both are slow under emulation.
rm -f "$root"/usr/bin/qemu-system-i386 "$root"/etc/libvirt/{qemu/networks/autostart,nwfilter}/* "$root/var/lib/dbus/machine-id"
find "$root/etc/apparmor.d" -maxdepth 1 -type f ! -name '*libvirt*' -delete

# The rest concerns only kvm3.
echo kvm3 | write /etc/hostname
printf '%032d\n' 913 | write /etc/machine-id
printf '/dev/vda1 / ext4 defaults 0 0\n10.91.30.254:/srv/export /srv/vms nfs vers=4.2,_netdev 0 0\n' | write /etc/fstab
write /etc/network/interfaces <"$here/interfaces"
printf '%s\n' virtio_net virtio_rng bonding 8021q bridge | write /etc/modules
write /etc/systemd/system/lab-ready.service <<END
[Unit]
After=ssh.service libvirtd.service remote-fs.target
[Service]
ExecStart=/bin/sh -c 'echo LAB-READY >/dev/console'
[Install]
WantedBy=multi-user.target
END
systemctl --root="$root" --quiet enable lab-ready.service
# On a busy machine, udev needs longer for all devices than ifupdown waits. /etc/modules loads the drivers instead.
systemctl --root="$root" --quiet mask systemd-udev-trigger.service ifupdown-pre.service timers.target getty.target \
  e2scrub_reap.service ldconfig.service nfs-{server,blkmap}.service rpcbind.{service,socket}
touch "$root"/{etc,var}/.updated
# With random addresses, QEMU translates a program again at each start, which triples the time of shell scripts.
options="console=ttyS0 quiet net.ifnames=0 norandmaps mitigations=off nowatchdog cryptomgr.notests init_on_alloc=0"
echo "$options" >"$image/options"
options+=" systemd.ssh_auto=no systemd.service_watchdogs=0 systemd.default_timeout_start_sec=900 systemd.default_device_timeout_sec=900"
printf 'GRUB_TIMEOUT=0\nGRUB_TERMINAL=console\nGRUB_DISABLE_LINUX_UUID=true\nGRUB_CMDLINE_LINUX="%s"\n' "$options" | write /etc/default/grub.d/emulated.cfg
# update-grub needs the real disk, so the first menu is written here. Kernel updates replace it.
printf 'linux /boot/vmlinuz-%s root=/dev/vda1 %s\ninitrd /boot/initrd.img-%s\nboot\n' "$kernel" "$options" "$kernel" | write /boot/grub/grub.cfg
cp -r "$root/usr/lib/grub/i386-pc" "$root/boot/grub"

echo "writing the disk"
umount "$root/proc"
truncate --size 4097M "$image/disk"
mke2fs -q -t ext4 -E offset=$((1 << 20)) -d "$root" "$image/disk" 4G
patch() { dd of="$image/disk" bs=512 seek="$1" oflag=seek_bytes conv=notrunc status=none; }
head -c 440 "$root/usr/lib/grub/i386-pc/boot.img" | patch 0
# The partition table has one active Linux partition: 4 GiB from sector 2048.
printf '\x80\x00\x00\x00\x83\x00\x00\x00\x00\x08\x00\x00\x00\x00\x80\x00' | patch 446
printf '\x55\xaa' | patch 510
inside grub-mkimage --format i386-pc --prefix '(hd0,msdos1)/boot/grub' --output /tmp/core.img biosdisk part_msdos ext2
patch 512 <"$root/tmp/core.img"
umount "$root"
rm -r "$root" "$image"/{changes,overlay,first}
