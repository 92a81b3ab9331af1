#!/bin/sh
# A stand-in for sanlock and pidof on lab hosts, which share one kernel and so cannot have a watchdog. It prints the state
# in the folder LAB_LEASE, which src/world/leases.ts keeps, in the formats of sanlock 3.8.5.
#
#   sanlock.sh enter FOLDER COMMAND...   runs COMMAND; commands about leases get the stand-in and the files in FOLDER
case ${0##*/}:$1 in
  sanlock.sh:enter)
    export LAB_LEASE="$2"
    shift 2
    case "$*" in *trunkline-lease*) ;; *) exec "$@" ;; esac
    PATH=$LAB_LEASE/bin:$PATH exec unshare --mount sh -ec '
      mount -t overlay leases -o "lowerdir=$LAB_LEASE/etc:/etc" /etc
      mount --bind "$LAB_LEASE/class" /sys/class
      exec "$@"' sh "$@"
    ;;
  sanlock:client) ;;
  # sanlk-resetd does not run.
  *) exit 1 ;;
esac

read -r used <"$LAB_LEASE/used"
case $2 in
  status) sed "s/@USED@/$used/" "$LAB_LEASE/status" ;;
  gets | host_status) cat "$LAB_LEASE/$2" ;;
  set_config) echo "$6" >"$LAB_LEASE/used.new" && mv "$LAB_LEASE/used.new" "$LAB_LEASE/used" ;;
  add_lockspace) : >"$LAB_LEASE/join" ;;
  renewal) ;;
  *) echo "the stand-in has no command $2" >&2 && exit 1 ;;
esac
