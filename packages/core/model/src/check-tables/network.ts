/** Checks of bridges, VLANs and the migration network. */
import { block, unknown, warn } from "./row.ts";

export const networkTables = {
  network: {
    "bridge-present": [
      block(
        "the target lacks the bridge",
        "`ovs-vsctl add-br BRIDGE` or `ip link add name BRIDGE type bridge`; then connect its uplink",
      ),
      block("the NIC needs a Linux bridge and the target has Open vSwitch, or the reverse", "the same type on both"),
      warn("the NIC uses QEMU's user-mode network, whose sessions end"),
    ],
    "network-present": [
      block(
        "the libvirt network is missing or inactive, or lacks the port group and so the VM's VLAN",
        "`virsh net-define`, `net-start`, `net-edit`",
      ),
    ],
    "network-mapping": [
      block(
        "packets do not show that both networks of `--network OLD=NEW` are the same, or they disprove a name that a host remembers",
        "choose the network that the dry run proposes",
      ),
      unknown("a name that a host remembers could not be tested"),
    ],
    "network-name": [
      block(
        "the VM has no network OLD, the target has no network NEW, or the NIC cannot be connected to NEW with its VLAN tags",
        "correct `--network`, or the names of the host",
      ),
    ],
    "same-network": [
      block("the source's bridge has an uplink, and the target's Linux bridge has none", "connect the target's"),
      block(
        "a libvirt network is of another kind on the target: bridged, behind NAT, routed or isolated",
        "compare `virsh net-dumpxml NETWORK`",
      ),
      block(
        "the libvirt network, its default port group or the NIC's port group sets another VLAN on the target",
        "the same",
      ),
      warn(
        "the uplinks of Linux bridges use different VLAN tags, unless the switch ports put both into the same VLAN",
        "compare them",
      ),
      unknown(
        "the VM's port on the source's Linux bridge is in a VLAN that its definition does not name, as a hook script would set it",
        "name the VLAN in the definition, or install the script on the target",
      ),
    ],
    "isolated-ports": [
      warn(
        "the VM's port is isolated from other VMs on its bridge. On two hosts, they can reach each other. Evacuations keep such VMs together, and load balancing leaves them alone",
        "migrate all of them to one host, or use a private VLAN on the switch",
      ),
      unknown("the same, and the source does not list its ports. Only a person can migrate the VM"),
    ],
    "host-bound-network": [
      warn(
        "the network is local to each host (NAT, routed, isolated, or a bridge without an uplink): port forwards, DHCP leases, routes and neighbours of the source are lost",
        "set them up on the target",
      ),
    ],
    "nic-device": [
      block(
        "the device that a macvtap NIC names is missing",
        "`ip link add … type vlan` for a VLAN; otherwise a libvirt network that names each host's card",
      ),
      block("a card is passed through without a partner", "add a partner while the VM is off"),
      unknown("the card has a partner, but the target may have no free card", "`virsh nodedev-list --cap pci`"),
    ],
    "bridge-mtu": [
      block(
        "bridge, uplink or device on the target have a smaller MTU than the NIC uses on the source. A libvirt network is checked only if it uses an existing bridge of the host",
        "`ip link set dev DEVICE mtu MTU`, `ovs-vsctl set interface BRIDGE mtu_request=MTU`",
      ),
    ],
  },
  "vlan-trunked": {
    "vlan-trunked": [
      block("a port does not carry the VLAN; the message names the port", "the command that adds the VLAN to the port"),
      block(
        "one end of an active uplink tags the VLAN and the other does not, or all uplinks are down",
        "the end that differs from the source",
      ),
      warn("the VLAN is missing only behind a standby uplink", "the command for that port"),
      warn("one of these faults, but the VM is cut off on the source too, and loses no peer", "the same"),
      warn("the VM moves into the main part of its VLAN, and loses only peers that are cut off", "the same"),
      warn(
        "the ports contradict the packets of `vlan-heard`, so a description may be wrong",
        "`trunkline network diff`",
      ),
      unknown(
        "a port could not be read or its VLANs are assumed, a link or the target's switch is not described, or no other member is known",
        "complete the inventory",
      ),
    ],
  },
  "vlan-heard": {
    "network-trial": [
      warn(
        "load balancing or standby has no proof of the target's network. The VM migrates alone, and moves back if it is cut off",
        "tcpdump and sudo on both hosts, or `switch add`",
      ),
      block(
        "the same, but the VM has several NICs or hardly any traffic, or the last trial within a week cut a VM off",
        "tcpdump and sudo on both hosts, or `switch add`",
      ),
    ],
    "vlan-heard": [
      block(
        "frames leave the source and do not arrive, or arrive with another tag than the target's bridge expects",
        "add the VLAN to the switch port or LAG that the message names (from LLDP, if available)",
      ),
      block(
        "test frames through an active cable do not arrive at the source. If all members of a bond lose tagged frames, the test is inconclusive instead",
        "the same tagging on both ends of the cable",
      ),
      warn("only a standby member of the bond loses them", "add the VLAN to its switch port"),
      warn(
        "the VM is already cut off: only the target hears others in its network",
        "add the VLAN at the source, for the VMs that stay",
      ),
      warn(
        "untagged frames are lost, but the guest uses only its own tags, and the source receives no untagged frames either",
        "set a native VLAN if the guest needs one",
      ),
      unknown("a host could not listen, or no frame was sent while it listened", "check the switch port"),
      unknown(
        "the packets prove only one direction, one of several uplinks, or one VLAN of a NIC with a trunk",
        "check the switch ports, or `trunkline network switch add`",
      ),
    ],
  },
  "guest-traffic": {
    "guest-vlan": [
      block(
        "test frames in a VLAN that the guest tags are lost between the hosts, although the guest receives frames in this VLAN or a third host receives the test frames",
        "add the VLAN to the target's switch port",
      ),
      block("the target's bridge, its uplink or a switch port that was read drops the VLAN", "add the VLAN there"),
      warn("test frames are lost, but the source may lack the VLAN too", "compare the switch ports"),
      warn("the VM's port on the source has the VLAN only from a hook script", "name the VLAN in the definition"),
      unknown("a host could not listen or send", "`tcpdump`, and root or sudo"),
    ],
    "frame-size": [
      block(
        "frames of the MTU in the NIC's definition are lost between the hosts, but reach a third host",
        "raise the MTU of the target's switch port",
      ),
      warn(
        "they are lost, but the guest may use a smaller MTU, or the fault may be at the source",
        "compare the switch ports",
      ),
      unknown("an MTU above 1500 bytes could not be tested", "check the switch port"),
    ],
  },
  "bridge-path": {
    "bridge-firewall": [
      block(
        "the target's firewall drops all connections of an address family that the guest uses, and the source's does not. Docker's `FORWARD DROP` is the usual cause",
        "`iptables -I FORWARD -i BRIDGE -o BRIDGE -j ACCEPT`, or the same for `nft`, `firewall-cmd` or `ufw`",
      ),
      warn(
        "the same, but the guest is not known to use the family, a hook script or network filter may add rules, or the VM does not run",
        "the same",
      ),
      warn("the target drops some packets that the source passes", "compare the rules"),
      unknown("bridged packets pass the IP firewall, and its rules cannot be read", "root or sudo"),
    ],
    "connection-tracking": [
      warn(
        "the target's firewall or a network filter passes packets only in connections that it knows, so open connections may hang",
        "conntrackd, or rules without states",
      ),
    ],
    "port-delay": [
      warn(
        "a peer-to-peer migration cannot wait for spanning tree, so the VM may be unreachable meanwhile",
        "omit `--p2p`",
      ),
    ],
    "spanning-tree": [
      warn(
        "the target's bridge runs spanning tree, so the VM's port forwards only after twice the forward delay: by default 30 s. The copy waits for this",
        "turn it off if the bridge has only one uplink. The fix uses `nmcli` or `netplan` if they manage the bridge",
      ),
    ],
  },
  "migration-network": {
    "migration-network": [
      block(
        "neither ping nor a TCP connection gets through, or jumbo frames are lost",
        "check address, VLAN, MTU and links",
      ),
      block(
        "the target's firewall filters the last and the first free one of libvirt's migration ports",
        "open them, by default TCP 49152 to 49215. The fix uses `firewall-cmd` or `ufw` if they are active",
      ),
      block(
        "the inventory names another IPv4 address than `migration_address` in the target's `qemu.conf`",
        "the same address in both",
      ),
      block("a port lacks the migration VLAN, and no packet has proven otherwise", "the command for that port"),
      warn("the same, but packets get through", "correct the description of the port"),
      warn(
        "the target has no migration address, and the fastest common network loses jumbo frames, so another one is used",
        "the same MTU on hosts and switches",
      ),
      warn(
        "the target has no migration address and no common network was found, so the memory goes to its host name",
        "`migration.address` in the [inventory](inventory.md#hosts)",
      ),
      unknown("ping gets through, but libvirt's port could not be tested", "the message names the reason"),
      unknown("neither test was possible", "on the source: `ping -c 3 ADDRESS`"),
      unknown("only TCP gets through, so an MTU above 1500 bytes could not be tested", "allow ping"),
    ],
  },
  "fabric-document": {
    "fabric-document": [
      unknown("the document cannot be read", "`trunkline network check --file FILE` gives the reason"),
    ],
  },
  "evpn-moves": {
    "evpn-moves": [
      block(
        "the next migration would reach the limit, and the fabric would then ignore the VM",
        "wait for the time in the message; batches and load balancing wait automatically",
      ),
      block(
        "a leaf has a static entry for the VM's address, so no other leaf can learn it; warn if the address has moved before",
        "`bridge fdb del MAC dev PORT master` on the switch in the message",
      ),
      block(
        "the fabric ignores the VM already",
        "make sure that no other machine has the address; then `vtysh -c 'clear evpn dup-addr vni VNI mac MAC'` on the switches in the message, in their order",
      ),
      warn(
        "the fabric only reports duplicates, and the next migration would reach the limit or the address is a duplicate already",
        "wait, or clear the duplicate",
      ),
      unknown("a switch did not answer; this result is named `evpn-switch`"),
    ],
  },
};
