#!/bin/sh
# distribution.sh rhel|ubuntu [BRIDGE PORT]...: gives a lab host the defaults of another distribution, and starts its services.
#
# Run this inside the host (system.sh). The bridges are those that the distribution's own tool manages.
set -e
[ -e /.lab-system ] || { echo "this is no lab host" >&2; exit 1; }
[ ! -e /.lab-distribution ] || exit 0
kind=$1
shift

start() { setsid "$@" >>/var/log/lab-services.log 2>&1 </dev/null & }
await() {
  for _ in $(seq 120); do "$@" >/dev/null 2>&1 && return; sleep 1; done
  cat /var/log/lab-services.log >&2
  "$@"
}

rhel() {
  ln -sf bash /usr/bin/sh
  rm -f /usr/bin/perl /usr/bin/nc /usr/bin/nc.openbsd
  [ -e /usr/sbin/tcpdump ] || mv /usr/bin/tcpdump /usr/sbin/
  chmod 700 /etc/libvirt /var/log/libvirt
  mkdir -p /run/dbus
  start dbus-daemon --system --nofork --nopidfile
  await test -S /run/dbus/system_bus_socket
  start firewalld --nofork --nopid --log-target console
  printf '[main]\nno-auto-default=*\ndns=none\nhostname-mode=none\n[keyfile]\nunmanaged-devices=*%s\n' \
    "$(printf ',except:interface-name:%s' "$@")" >/etc/NetworkManager/NetworkManager.conf
  await firewall-cmd --state
  # With a read-only /sys, NetworkManager does not wait for udev.
  start unshare --mount sh -c 'mount -o remount,bind,ro /sys && exec NetworkManager --debug'
  await nmcli connection show
  while [ $# -gt 0 ]; do
    ip link delete "$1"
    nmcli connection add type bridge ifname "$1" con-name "$1" ipv4.method disabled ipv6.method disabled
    nmcli connection add type ethernet ifname "$2" con-name "$2" master "$1"
    nmcli connection up "$2"
    shift 2
  done
}

# Ubuntu keeps cp, mv and rm of GNU, and has the other GNU programs with a prefix. Unlike Ubuntu's, the timeout of
# Debian's uutils passes no signal on, so it is not used.
ubuntu() {
  for file in /usr/lib/cargo/bin/coreutils/*; do
    name=${file##*/}
    case $name in timeout | cp | mv | rm | uname | hostname | kill | more | uptime) continue ;; esac
    [ -e "/usr/bin/$name" ] || continue
    cp -n "/usr/bin/$name" "/usr/bin/gnu$name"
    cp -sf --remove-destination "$file" /usr/bin/
  done
  chmod 4755 /usr/lib/cargo/bin/sudo
  ln -sf /usr/lib/cargo/bin/sudo /usr/bin/sudo
  # netplan turns spanning tree on for a bridge that has any parameters. No networkd runs, so ip applies them.
  while [ $# -gt 0 ]; do
    netplan set "network={ethernets: {$2: {dhcp4: false}}, bridges: {$1: {interfaces: [$2], parameters: {forward-delay: 4}}}}"
    ip link set "$1" type bridge forward_delay 400 stp_state 1
    shift 2
  done
  /usr/libexec/netplan/generate
}

echo "admin ALL=(root) NOPASSWD: ALL" >/etc/sudoers.d/admin
chmod 440 /etc/sudoers.d/admin
# Neither distribution loads br_netfilter, which the machine's kernel may have.
sysctl -qe net.bridge.bridge-nf-call-iptables=0 net.bridge.bridge-nf-call-ip6tables=0
"$kind" "$@"
touch /.lab-distribution
