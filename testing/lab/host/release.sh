#!/bin/sh
# release.sh RELEASE FOLDER MIRROR PACKAGE...: creates a root folder of a Debian release with these packages.
#
# Run this in new PID and mount namespaces, so that no processes and mounts remain if it is killed.
set -e
release=$1 folder=$2 mirror=$3
shift 3
export DEBIAN_FRONTEND=noninteractive LC_ALL=C
inside() { chroot "$folder" "$@"; }

# Unfinished folders are deleted, so dpkg can work without fsync.
mkdir -p "$folder/etc/dpkg/dpkg.cfg.d"
echo force-unsafe-io >"$folder/etc/dpkg/dpkg.cfg.d/trunkline"

# For newer releases debootstrap fails on systemd's dependencies. apt-get installs them below.
debootstrap --variant=minbase "$release" "$folder" "$mirror" || [ -x "$folder/usr/bin/apt-get" ]

# Exit code 101 tells invoke-rc.d not to start services.
printf '#!/bin/sh\nexit 101\n' >"$folder/usr/sbin/policy-rc.d"
chmod 755 "$folder/usr/sbin/policy-rc.d"
mountpoint -q "$folder/proc" || mount -t proc proc "$folder/proc"
inside apt-get -y --fix-broken install
inside apt-get -y --no-install-recommends install "$@"
inside apt-get clean
umount "$folder/proc"
