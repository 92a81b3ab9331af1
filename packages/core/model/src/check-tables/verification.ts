/** Checks of a migration that has ended. */
import { block, pass, unknown, warn } from "./row.ts";

export const verificationTables = {
  verification: {
    "runs-once": [
      pass("the target has the VM, and the source has no copy"),
      warn(
        "the VM ran before the migration, but is paused on the target, for example after a disk error",
        "remove the cause, then `trunkline vm resume`",
      ),
      block(
        "the migration broke after the target was told to run the VM. The target no longer has it, and nothing proves that it never ran there",
        "do not resume the paused copy on the source; start the VM from its disk with the printed commands",
      ),
    ],
    "split-brain": [block("both hosts have run the VM", "check the VM's file systems")],
    reached: [
      warn(
        "the VM [cannot be reached](../tasks/migrate.md#is-it-reached) on the target",
        "the command that migrates it back",
      ),
    ],
    "session-answered": [
      warn(
        "a session that a [probe](inventory.md#probes) opened before the migration gets no answer",
        "check the VM's address, VLAN and routes on the target",
      ),
    ],
    "client-silence": [warn("the client outage had not ended when the probe stopped")],
    announced: [
      warn(
        "a probe in the VM's network received no reverse ARP from the VM",
        "check the probe's VLAN, and that it has `tcpdump`",
      ),
    ],
    "switch-learned": [
      warn("a switch has not learned the VM's new port within 3 s", "`announce_self` in QEMU's monitor"),
    ],
    "guest-addresses": [
      warn(
        "the target could not announce [further MAC addresses or VLANs](checks-network.md#what-the-guest-sends) of the guest",
        "send a packet from each address",
      ),
    ],
    "announced-again": [
      warn(
        "the VM did not answer as before, or a switch had not learned its port, within 3 s, so the target was asked to announce it again",
      ),
    ],
    "frames-handed-over": [
      warn("the [hand-over of frames](../contributors/client-outage.md#handing-frames-over) did not work"),
    ],
    "stream-encrypted": [
      warn(
        "TLS is `opportunistic`, and the memory was sent unencrypted",
        "[a shell with `python3`](../tasks/security.md#encrypt-migrations) on both hosts",
      ),
    ],
    transport: [warn("the memory was sent without the planned transport")],
    autostart: [
      warn("the VM had autostart on the source, and it could not be enabled on the target", "`virsh autostart`"),
    ],
    "stored-definition": [
      warn(
        "the [definition for the next start](../contributors/state-machine.md#stored-definition) changed during the migration",
        "`virsh edit`",
      ),
    ],
    snapshots: [
      warn(
        "the VM's host does not list some snapshots yet. Their data is unchanged, and Trunkline tries again",
        "`virsh snapshot-list --tree`",
      ),
    ],
    checkpoints: [
      warn("checkpoints could not be restored, so the next incremental backup will fail", "make a full backup"),
    ],
    "disk-copy": [
      warn(
        "an incomplete copy of a disk may remain on the target",
        "`trunkline disk leftovers` lists the file if the migration created it",
      ),
    ],
    witness: [unknown("the verification itself failed")],
  },
  evpn: {
    "evpn-new-leaf": [warn("the target's leaf does not have the VM behind one of its ports")],
    "evpn-old-leaf": [warn("another leaf does not send the VM's frames to the target's leaf")],
    "evpn-sequence": [warn("the fabric has not counted exactly one more change")],
    "evpn-host-route": [
      warn(
        "the fabric has routes to single VMs, but another leaf or border has none to this VM through the target's leaf",
      ),
    ],
    "evpn-frozen": [warn("the fabric takes the migration for a duplicate address, and ignores the VM")],
    "evpn-switch": [unknown("a switch did not answer")],
  },
};
