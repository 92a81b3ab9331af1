#!/bin/sh
# One host's part in the copy of a stopped VM's image. Runs as root in the background, in a folder of its own.
#
# Arguments: QEMU_USER ROLE LEASE OLD NEW BYTES WORD...
#   QEMU_USER  a script that runs its arguments as the user of QEMU
#   ROLE       copy, send: the WORDs are the arguments of `qemu-img convert`
#              receive: they are an address, the first and the last port to try, and options of qemu-nbd
#              hold: only locks OLD
#   LEASE      seconds without the file `asked` after which the job ends; empty: never
#   OLD, NEW   the images; empty if the image is on the other host
#   BYTES      length of a file that is copied byte for byte; `same`: that of OLD; empty: the image is converted
#
# The job writes the files `progress`, `port` and `ready`, and ends when it finds the file `end`.
trap 'kill 0' EXIT
[ ! -e end ] || exit
qemu_user=$1 role=$2 lease=$3 old=$4 new=$5 bytes=$6
shift 6
holders=
asked_at=
exec 3<>input

fail() {
  echo "$1" >&2
  exit 1
}

# On NFS with root_squash, only the user of QEMU may write to the images.
if [ -w "${old:-$new}" ] && [ -w "${new:-$old}" ]; then
  as() { "$@"; }
else
  as() { sh -c "$qemu_user" qemu-user "$@"; }
fi

renew_lease() {
  IFS=. read -r now _ </proc/uptime
  if [ -z "$asked_at" ] || [ -e asked ]; then
    rm -f asked
    asked_at=$now
  fi
  [ $((now - asked_at)) -lt "$lease" ] || fail "Trunkline has not asked for the copy for $lease s"
}

pause() {
  sleep "$1"
  [ ! -e end ] || exit
  [ -z "$lease" ] || renew_lease
  for pid in $holders; do
    kill -0 "$pid" 2>/dev/null || fail "an image could not be locked"
  done
}

await() {
  while kill -0 "$1" 2>/dev/null; do pause 0.1; done
  wait "$1" || exit
}

# qemu-io takes QEMU's own locks, so a start of the VM fails. It prints its prompt when it has them, and ends when the
# job closes the pipe `input`.
lock() {
  (exec 3>&- && as qemu-io -f raw "$1" <input >"$2") &
  holders="$holders $!"
  until [ -s "$2" ]; do pause 0.05; done
}

# Finds writers that ignore the locks. A device has no time of change, but Linux counts its written and discarded
# sectors (Documentation/block/stat.rst).
version() {
  if [ -b "$old" ]; then
    as sync "$old"
    device=$(stat -Lc %t:%T "$old")
    awk '{ print $7, $14 }' "/sys/dev/block/$((0x${device%:*})):$((0x${device#*:}))/stat" 2>/dev/null
  else
    as stat -Lc '%i %s %y' "$old"
  fi
}

require_unchanged() {
  [ -z "$old" ] || [ "$(version)" = "$before" ] || fail "another program has changed $old"
}

# qemu-img and qemu-nbd round a file up to whole sectors.
complete_new() {
  [ -z "$bytes" ] || as truncate -s "$bytes" "$new" || exit
  as sync "$new" || exit
  as sync "${new%/*}" 2>/dev/null || sync
}

# qemu-nbd writes its process ID when it listens, and ends when its only client has disconnected.
receive() {
  address=$1 port=$2 last=$3
  shift 3
  if [ -n "$bytes" ]; then
    as truncate -s 0 "$new" && as truncate -s $(((bytes + 511) / 512 * 512)) "$new" || exit
  fi
  while :; do
    (exec 3>&- && as qemu-nbd --pid-file "$PWD/server" --bind "$address" --port "$port" "$@" "$new" 2>refusal) &
    server=$!
    while [ ! -s server ] && kill -0 "$server" 2>/dev/null; do pause 0.05; done
    [ ! -s server ] || break
    grep -q 'already in use' refusal || fail "$(cat refusal)"
    [ "$port" != "$last" ] || fail "all migration ports are in use"
    port=$((port < last ? port + 1 : port - 1))
  done
  echo "$port" >port
  while kill -0 "$server" 2>/dev/null; do pause 0.1; done
  wait "$server" || fail "$(cat refusal)"
}

if [ -n "$old" ]; then
  lock "$old" old-lock
  before=$(version)
  length=$(as stat -Lc %s "$old")
  [ "$bytes" != same ] || bytes=$length
  [ -z "$bytes" ] || [ "$bytes" = "$length" ] || fail "another program has changed $old"
fi
case $role in
  copy | send)
    (exec 3>&- && as qemu-img convert -p -U "$@" >progress) &
    await $!
    ;;
  receive) receive "$@" ;;
esac
if [ -n "$new" ]; then
  (exec 3>&- && complete_new) &
  await $!
  lock "$new" new-lock
fi
require_unchanged
: >ready
while :; do
  pause 0.2
  require_unchanged
done
