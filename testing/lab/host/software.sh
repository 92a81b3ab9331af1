#!/bin/sh
# Stands in for apt-get, `uname -r` and `reboot` on a lab host, whose root folder may be that of the machine. host/system.sh
# replaces all package managers by links to this script. An "installation" only chooses the Debian release and the kernel
# number of the next boot. Containers have real package managers (host/containers).
#
# Files in /var/lib/lab:
#   waiting    an update per line: NAME INSTALLED AVAILABLE
#   upgrade    Debian release that the host has after the installation and a reboot
#   kernel     number of the newest installed kernel; `running`: of the running one
#   seconds    duration of an installation
#   log        installations and reboots, with the boot ID
lab=/var/lib/lab
name=${0##*/}
all=" $* "

has() { case $all in *" $1 "*) true ;; *) false ;; esac; }
note() { echo "$1 $(cat /proc/sys/kernel/random/boot_id)" >>"$lab/log"; }
refuse() { echo "$name$all is not available on lab hosts" >&2; exit 1; }

install() {
  note install
  [ -s "$lab/waiting" ] || return 0
  sleep "$(cat "$lab/seconds")"
  [ ! -s "$lab/upgrade" ] || mv "$lab/upgrade" "$lab/release"
  kernel=$(($(cat "$lab/kernel") + 1))
  echo "$kernel" >"$lab/kernel"
  touch "/boot/vmlinuz-6.1.0-$kernel-amd64"
  : >"$lab/waiting"
}

case $name in
  uname)
    [ "$*" = -r ] && [ -e "$lab/running" ] || exec uname.distrib "$@"
    echo "6.1.0-$(cat "$lab/running")-amd64"
    ;;
  dpkg) has --audit || refuse ;;
  apt-get)
    if has update || has --download-only; then :
    elif has -s; then while read -r package from to; do echo "Inst $package [$from] ($to Debian [amd64])"; done <"$lab/waiting"
    elif has dist-upgrade; then install
    else refuse; fi
    ;;
  reboot | systemctl)
    [ "$name" = reboot ] || has reboot || refuse
    note reboot
    touch /run/reboot-order
    ;;
  *) refuse ;;
esac
