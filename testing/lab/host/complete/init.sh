#!/bin/bash
# Process 1 of the switch and of the hosts kvm1 and kvm2. Under emulation, systemd would triple the time of a boot.
# The kernel's command line sets $machine. docs/contributors/lab.md shows the network.
export PATH=/usr/sbin:/usr/bin

start_switch() {
  modprobe nfsd
  {
    echo "link add br0 up type bridge vlan_filtering 1 vlan_default_pvid 0"
    echo "link set eth0 name swp0 master br0 up"
    for host in 1 2 3; do
      echo "link add lag$host up master br0 type bond mode 802.3ad miimon 100"
      for card in 0 1 2 3 4; do echo "link set eth$((5 * host + card - 4)) name swp$host$card"; done
      for card in 0 1; do echo "link set swp$host$card master lag$host"; done
      for card in 2 3 4; do echo "link set swp$host$card master br0 up"; done
    done
    for vlan in 10 30 110 120 130; do add_address $vlan 254; done
  } | ip -batch -
  {
    echo "vlan add vid 10 dev swp0 pvid untagged"
    printf 'vlan add vid %s dev br0 self\n' 10 30 110 120 130
    for host in 1 2 3; do
      printf "vlan add vid %s dev lag$host\n" 10 20 30 110
      printf 'vlan add vid %s dev %s\n' 120 swp${host}2 130 swp${host}3 130 swp${host}4
    done
  } | bridge -batch -
  echo 1 >/proc/sys/net/ipv4/ip_forward
  echo '/srv/export 10.91.30.0/24(rw,root_squash,no_subtree_check)' >/etc/exports
  mount -t nfsd nfsd /proc/fs/nfsd
  exportfs -r
  rpc.mountd --no-nfs-version 3
  rpc.nfsd --no-nfs-version 3 --grace-time 10 4
  # VM networks carry broadcasts. No machine has this address.
  for vlan in 110 120 130; do arping -q -i 2 -I br0.$vlan 10.91.$vlan.253 & done
}

start_host() {
  number=${machine#kvm}
  printf '%032d\n' "91$number" >/etc/machine-id
  modprobe --all tun nfsv4
  if grep -qw svm /proc/cpuinfo; then
    modprobe --all kvm-amd vhost_net
    # Debian's rules for udev do this.
    chgrp kvm /dev/kvm && chmod 660 /dev/kvm
  fi
  {
    echo "link add br0 up type bridge vlan_filtering 1"
    echo "link add bond0 up master br0 type bond mode 802.3ad miimon 100"
    printf 'link set %s master bond0\n' eth0 eth1
    for vlan in 10 20 30; do add_address $vlan "1$number"; done
    echo "route add default via 10.91.10.254"
    echo "link set eth2 up"
    echo "link add br120 up type bridge"
    echo "link add eth2.120 link eth2 up master br120 type vlan id 120"
    echo "link add br1 up type bridge vlan_filtering 1"
    echo "link add bond1 up master br1 type bond mode active-backup miimon 100"
    printf 'link set %s master bond1\n' eth3 eth4
  } | ip -batch -
  {
    printf 'vlan add vid %s dev br0 self\n' 10 20 30
    printf 'vlan add vid %s dev bond0\n' 10 20 30 110
    echo "vlan add vid 130 dev bond1"
  } | bridge -batch -
  apparmor_parser --add /etc/apparmor.d/usr.*libvirt*
  # polkit needs systemd, so the group of the socket decides who may use libvirt.
  printf '%s\n' 'unix_sock_group = "libvirt"' 'unix_sock_rw_perms = "0770"' 'auth_unix_'{ro,rw}' = "none"' >/etc/libvirt/libvirtd.conf
  # The switch boots at the same time. The lab gives up if this takes too long.
  until mount -o retry=0 /srv/vms; do sleep 1; done
  virtlogd --daemon
  libvirtd --daemon
}

add_address() {
  echo "link add br0.$1 link br0 up type vlan id $1"
  echo "address add 10.91.$1.$2/24 dev br0.$1"
}

mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs dev /dev
mount -t tmpfs -o mode=755 run /run
mkdir -p /dev/{pts,shm} /run/{sshd,lldpd,lock}
ln -s /proc/self/fd /dev/fd
ln -s fd/0 /dev/stdin
ln -s fd/1 /dev/stdout
ln -s fd/2 /dev/stderr
mount -t devpts devpts /dev/pts
mount -t securityfs securityfs /sys/kernel/security
mount -t cgroup2 cgroup /sys/fs/cgroup
echo "${machine:?}" | tee /etc/hostname >/proc/sys/kernel/hostname
modprobe --all virtio_net virtio_rng bridge 8021q
modprobe bonding max_bonds=0
ip link set lo up
if [[ $machine = sw ]]; then start_switch; else start_host; fi
/usr/sbin/sshd
lldpd
echo LAB-READY
# bash collects orphaned processes while it waits.
while :; do sleep infinity; done
