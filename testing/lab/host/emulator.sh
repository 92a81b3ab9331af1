#!/bin/sh
# Starts QEMU with a RAM block that is 8 KiB smaller than requested.
#
# QEMU before 9.0 loses guest writes in live migrations with TCG: the fast path of the dirty bitmap synchronisation
# does not reset the TCG TLB. QEMU uses this path only if the RAM block is a multiple of 256 KiB. libvirt rounds
# memory to whole MiB, so this script lowers the size in -m and in the memory backend. The slow path has a rare
# race instead: see flush_tlb in guest/patrol.h.
previous=
for argument do
  shift
  case $previous in
  -m)
    size=${argument#size=}
    case $size in
    *[!0-9k]* | *k?*) ;;
    *k) argument="size=$((${size%k} - 8))k" ;;
    *) argument="size=$((size * 1024 - 8))k" ;;
    esac
    ;;
  -object)
    case $argument in
    *'"qom-type":"memory-backend-ram"'*'"size":'*)
      head=${argument%%'"size":'*} rest=${argument#*'"size":'}
      bytes=${rest%%[!0-9]*}
      argument="$head\"size\":$((bytes - 8192))${rest#"$bytes"}"
      ;;
    esac
    ;;
  esac
  set -- "$@" "$argument"
  previous=$argument
done
exec /usr/bin/qemu-system-x86_64 "$@"
