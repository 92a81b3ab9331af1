# shellcheck shell=sh
# Installation steps for all kinds of packages. The build inserts this file into the package scripts, at `# @STEPS@`.

# useradd and groupadd exist on Debian, Red Hat and SUSE.
add_account() {
  getent group trunkline >/dev/null || groupadd --system trunkline
  getent passwd trunkline >/dev/null ||
    useradd --system --gid trunkline --home-dir /var/lib/trunkline --no-create-home --shell /usr/sbin/nologin trunkline
}

# set_owners first|upgrade: sets the owners of the state folder and the configuration. An upgrade keeps changes by the
# administrator, so it only creates a missing state folder.
set_owners() {
  [ -d /var/lib/trunkline ] || install -d -m 0700 -o trunkline -g trunkline /var/lib/trunkline
  [ "$1" = first ] || return 0
  # This folder also contains keys and passwords.
  chgrp trunkline /etc/trunkline && chmod 0750 /etc/trunkline
  if [ -e /etc/trunkline/trunkline.yaml ]; then
    chgrp trunkline /etc/trunkline/trunkline.yaml && chmod 0640 /etc/trunkline/trunkline.yaml
  fi
}

# Restarts the service if it is running. The old process waits for running migrations, and the new process continues with
# the queue. A failed restart does not make the installation fail.
restart_service() {
  [ -d /run/systemd/system ] || return 0
  systemctl daemon-reload
  systemctl try-restart trunkline.service ||
    echo "trunkline: the service did not restart. To see the reason, run: journalctl -u trunkline" >&2
}

# Stops the service before its files are deleted.
remove_service() {
  [ -d /run/systemd/system ] || return 0
  systemctl disable --now trunkline.service
}

# Deletes the store and the configuration, including keys and passwords. Keeps the files of the lease if this machine is
# also a host: trunkline-lease.service needs them, and a controller on another machine may rely on the lease.
delete_data() {
  rm -rf /var/lib/trunkline
  [ -d /etc/trunkline ] || return 0
  find /etc/trunkline/ -mindepth 1 -maxdepth 1 \
    ! -name lease ! -name lease.sh ! -name before-lease ! -name watchdog-trial -exec rm -rf {} +
  [ -n "$(ls -A /etc/trunkline)" ] || rm -rf /etc/trunkline
}
