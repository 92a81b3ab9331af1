#!/bin/sh
# ceph-cluster.sh ADDRESS: starts a Ceph cluster on a machine of a lab: a monitor, a manager, and an OSD that keeps its data
# in memory. The pools "vms" and "fast" belong to the user "libvirt". The daemons end with the lab.
# The steps follow "Manual Deployment" in Ceph's documentation.
set -eu
[ -e /.lab-system ] || { echo "ceph-cluster.sh runs only on a machine of a lab" >&2 && exit 1; }
address=$1
home=/srv/ceph
export CEPH_CONF=$home/ceph.conf
mkdir -p $home/mon $home/mgr $home/osd
cat >"$CEPH_CONF" <<SETTINGS
[global]
fsid = $(cat /proc/sys/kernel/random/uuid)
mon_host = $address
public_addr = $address
keyring = $home/keys
run_dir = $home
log_file = /dev/null
pid_file = $home/\$type.pid
mon_data = $home/mon
mgr_data = $home/mgr
osd_data = $home/osd
mon_cluster_log_to_file = false
mon_data_avail_crit = 0
mgr_initial_modules = iostat
osd_objectstore = memstore
memstore_device_bytes = 4G
osd_pool_default_size = 1
osd_pool_default_pg_autoscale_mode = off
osd_crush_chooseleaf_type = 0
# If the read lease of the only OSD expires during a stall, its placement groups can stay "laggy" and block all reads.
osd_pool_default_read_lease_ratio = 100
SETTINGS

add_key() {
  name=$1
  shift
  ceph-authtool $home/keys --name "$name" --gen-key "$@"
}
add_key mon. --create-keyring --cap mon 'allow *'
for name in client.admin mgr.a osd.0; do add_key $name --cap mon 'allow *' --cap mgr 'allow *' --cap osd 'allow *'; done
add_key client.libvirt --cap mon 'profile rbd' --cap mgr 'profile rbd' --cap osd 'profile rbd'

ceph-mon --id a --mkfs
ceph-mon --id a
ceph-mgr --id a
osd=$(cat /proc/sys/kernel/random/uuid)
ceph osd new "$osd"
ceph-osd --id 0 --osd-uuid "$osd" --mkfs
ceph-osd --id 0
for pool in vms fast; do
  ceph osd pool create $pool 4
  rbd pool init $pool
done
