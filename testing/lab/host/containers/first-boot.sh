# Configures a container before its first boot. Runs inside the container.
rm -rf /usr/sbin/policy-rc.d /var/lib/apt/lists/* /etc/libvirt/qemu/networks/autostart/*
: >/etc/fstab
useradd -m -s /bin/bash -p '*' -G libvirt admin
install -D -o admin -m 600 /root/.ssh/authorized_keys ~admin/.ssh/authorized_keys
echo 'admin ALL=(root) NOPASSWD: ALL' >/etc/sudoers.d/admin
# Debian's package linux-sysctl-defaults allows ping for all groups, but a user namespace has fewer.
echo 'net.ipv4.ping_group_range = 0 65535' >/etc/sysctl.d/ping.conf
echo 'host_uuid_source = "machine-id"' >>/etc/libvirt/libvirtd.conf
# These need privileges on the machine's kernel.
printf '%s\n' 'security_driver = "none"' 'namespaces = []' 'cgroup_controllers = []' 'remember_owner = 0' 'max_core = 0' >>/etc/libvirt/qemu.conf
for unit in getty.target ifupdown-pre.service nfs-client.target nfs-server.service rpcbind.service rpcbind.socket \
  grub-common.service ldconfig.service lldpd.service e2scrub_reap.service timers.target sys-kernel-debug.mount sys-kernel-tracing.mount; do
  ln -sf /dev/null "/etc/systemd/system/$unit"
done
touch /.lab-container
