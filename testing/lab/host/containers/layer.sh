#!/bin/sh
# layer.sh ROOT FOLDER PACKAGE...: installs packages into FOLDER/layer, an overlay layer for the root folder ROOT.
#
# Run this in new PID and mount namespaces, so that no processes and mounts remain if it is killed.
set -e
root=$1 folder=$2
shift 2
export DEBIAN_FRONTEND=noninteractive LC_ALL=C
mkdir -p "$folder"
cd "$folder"
mkdir layer work merged
mount -t overlay -o "lowerdir=$root,upperdir=layer,workdir=work" overlay merged
mount -t proc proc merged/proc
chroot merged sh -ec 'apt-get update; apt-get -y --no-install-recommends install "$@"; apt-get clean' layer "$@"
umount merged/proc merged
rm -rf work merged
