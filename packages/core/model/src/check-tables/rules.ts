/** Declares every check, and what its results mean. Decisions ask this table, and keep no lists of names. */
import type { DescribedRule } from "./tables.ts";

export interface RuleProperties {
  /**
   * `network`: whether the VM stays reachable; a warning or an unknown result makes a host the second choice. `data`:
   * whether the target has the VM's data. `paths`: the paths of its traffic.
   */
  readonly topics: readonly ("network" | "data" | "paths")[];
  /**
   * Whether a user can accept a block and continue.
   * - `acceptable`: yes.
   * - `held`: yes. The block stays in force while a host cannot be read.
   * - `binding`: no. The VM could run twice, stay paused or lose data, or the host takes no VMs.
   */
  readonly block: "acceptable" | "binding" | "held";
  /**
   * What an `unknown` result does. `blocks`: an error would destroy data, so the work needs a proof. `passes`: an error
   * makes the work fail, or costs at most a connection or a restart.
   */
  readonly unknown: "blocks" | "passes";
  /** The results that change the guest's devices or its protection. Only a person who names the VM may pass them. */
  readonly needsPerson?: readonly ("unknown" | "warn")[];
  /**
   * `live`: only to live migrations. `running`: to a VM that will run, so the move of a stopped VM only warns.
   * `planned`: not to restarts after a failure.
   */
  readonly applies: "always" | "live" | "running" | "planned";
  /** The result which means that the VM might crash, or lose its disks or connections. It blocks optional migrations. */
  readonly risk: "unknown" | "warn" | null;
  /**
   * `vm`: no other host would pass. `room`, `neighbours`: memory or rules of the other VMs, which a plan judges for all
   * its VMs together. `local-disk`: a copy of the disk removes the block.
   */
  readonly cause: "host" | "vm" | "room" | "neighbours" | "local-disk";
  /** A block means that the VM has no network at all. */
  readonly cutsOff?: true;
  /** A block means that only large frames are lost. */
  readonly limitsFrames?: true;
  /** The question of `networkFacts` that the check answers. `detour`: traffic arrives, but on a longer path. */
  readonly answers?: "vlan" | "uplink" | "gateway" | "detour";
  /** A block explains why QEMU itself refuses the migration. */
  readonly stopsQemu?: true;
}

const other: RuleProperties = {
  topics: [],
  block: "acceptable",
  unknown: "passes",
  applies: "always",
  risk: null,
  cause: "host",
};
const network: RuleProperties = { ...other, topics: ["network"] };
const data: RuleProperties = { ...other, topics: ["data"], unknown: "blocks", risk: "unknown" };
/** Checks that guard data, but do not say whether the target has it. */
const guard: RuleProperties = { ...other, unknown: "blocks" };
const paths: RuleProperties = { ...other, topics: ["paths"] };

const rules = {
  addressing: other,
  announce: other,
  announced: other,
  "announced-again": other,
  autostart: other,
  "batch-order": { ...other, applies: "live" },
  "block-job": { ...other, applies: "live" },
  "bridge-firewall": { ...network, block: "held" },
  "bridge-mtu": { ...network, block: "held", limitsFrames: true },
  "bridge-present": { ...network, block: "held", risk: "warn", cutsOff: true },
  "cable-loop": other,
  "chatty-peers": { ...other, applies: "planned", answers: "detour" },
  checkpoints: other,
  "client-silence": other,
  "cluster-vlans": other,
  "connection-tracking": { ...network, applies: "live", risk: "warn" },
  "console-address": other,
  "controller-vm": { ...other, block: "binding" },
  convergence: other,
  "cpu-compatible": { ...other, risk: "unknown" },
  "cpu-pinning": other,
  "cpu-reservation": { ...other, applies: "running", cause: "neighbours" },
  "cpu-threads": other,
  "cpu-vmx": other,
  "device-name": other,
  // The identity of the disk is proven, or the guest cannot write to it. QEMU does not start without access.
  "disk-access": { ...data, unknown: "passes" },
  "disk-checkpoints": guard,
  "disk-copy": { ...data, block: "binding" },
  "disk-encrypted": { ...guard, block: "binding" },
  "disk-failover": other,
  "disk-lock": { ...other, applies: "live", cause: "vm", needsPerson: ["warn"] },
  "disk-place": { ...data, block: "binding" },
  "disk-properties": other,
  "disk-reachable": { ...data, cause: "local-disk" },
  "disk-room": other,
  // The check itself blocks unless the image is local, and only other hosts are silent.
  "disk-shared": { ...data, block: "binding", unknown: "passes" },
  "disk-snapshots": guard,
  distance: other,
  drbd: data,
  duplicate: other,
  "evpn-frozen": other,
  "evpn-host-route": other,
  "evpn-moves": other,
  "evpn-new-leaf": other,
  "evpn-old-leaf": other,
  "evpn-sequence": other,
  "evpn-switch": other,
  "fabric-document": other,
  "fhrp-election": other,
  "fhrp-half-filtered": { ...other, answers: "gateway" },
  "frame-size": { ...network, block: "held", limitsFrames: true },
  "frames-handed-over": other,
  "gateway-at-target": { ...network, cutsOff: true, answers: "gateway" },
  "guest-addresses": other,
  "guest-clock": other,
  "guest-vlan": { ...network, block: "held" },
  "host-bound-network": { ...network, risk: "warn" },
  "host-can-suspend": other,
  "guest-paused": { ...other, applies: "live", cause: "vm", needsPerson: ["warn"] },
  "host-device": { ...other, needsPerson: ["warn"], applies: "running", cause: "vm", stopsQemu: true },
  // QEMU does not start without the file.
  "host-file": { ...data, unknown: "passes", needsPerson: ["warn"] },
  "host-local-backing": other,
  "host-programs": other,
  "host-space": other,
  "huge-pages": { ...other, applies: "running" },
  // Unknown only if `target-reachable` blocks.
  "identity-collision": { ...other, block: "binding" },
  "interconnect-loss": other,
  // A rule keeps the VMs together if their host lists its ports.
  "isolated-ports": { ...network, applies: "live", risk: "warn", needsPerson: ["unknown"] },
  "job-in-progress": { ...other, cause: "vm" },
  "lag-members": other,
  "libvirt-secret": other,
  "link-errors": other,
  "listen-address": other,
  "machine-type": other,
  "manager-check": other,
  "manager-group": other,
  "manager-ha": other,
  "memory-fits": { ...other, applies: "running", cause: "room" },
  "migration-network": { ...other, answers: "uplink" },
  "move-bandwidth": { ...other, applies: "live", answers: "uplink" },
  "move-limits": { ...other, applies: "live" },
  "move-network": { ...other, applies: "live" },
  "mtu-path": { ...network, limitsFrames: true },
  "network-applied": other,
  "network-filter": { ...network, needsPerson: ["warn", "unknown"] },
  "network-mapping": network,
  "network-name": { ...network, block: "binding" },
  "network-present": network,
  "network-trial": network,
  "nic-device": { ...network, block: "held" },
  "node-address": other,
  "not-checked": other,
  "not-migratable": { ...other, applies: "live", stopsQemu: true },
  "numa-nodes": other,
  "other-disk": { ...guard, block: "binding", cause: "local-disk" },
  "other-manager": other,
  "parallel-failure": { ...other, risk: "warn" },
  "peer-link": other,
  "peer-uri": { ...other, applies: "live" },
  "placement-rules": { ...other, cause: "neighbours" },
  "port-delay": { ...network, applies: "live", risk: "warn" },
  "port-group": { ...network, cutsOff: true },
  "post-copy-recovery": { ...other, risk: "warn" },
  "power-answers": other,
  "power-identity": other,
  "power-orders": other,
  "qemu-older": other,
  reached: network,
  refused: other,
  restart: other,
  "runs-once": other,
  "same-network": { ...network, block: "held", cutsOff: true },
  "saved-memory": { ...guard, cause: "vm" },
  "security-driver": other,
  selinux: { ...other, block: "held" },
  "session-answered": other,
  "shared-folder": data,
  "shared-memory": { ...other, needsPerson: ["warn"], applies: "live", stopsQemu: true },
  "single-point": paths,
  // Only plans from files report it. Each migration is checked on the hosts.
  "snapshot-only": { ...data, unknown: "passes", topics: ["network", "data"] },
  snapshots: data,
  "spanning-tree": { ...network, applies: "live" },
  "split-brain": other,
  "stateful-asymmetry": { ...other, risk: "warn", answers: "gateway" },
  "storage-traffic": other,
  // libvirt refuses such a migration itself.
  "storage-unrecognised": { ...data, unknown: "passes" },
  "stored-definition": other,
  "stream-encrypted": { ...other, block: "binding", applies: "live" },
  "switch-health": other,
  "switch-over": other,
  "switch-learned": other,
  "target-maintenance": { ...other, block: "binding" },
  "target-quarantine": { ...other, block: "binding" },
  "target-reachable": { ...other, block: "binding" },
  "tcg-dirty-bitmap": guard,
  "tcg-dirty-race": { ...other, risk: "warn" },
  teaming: other,
  "tls-disk-copy": other,
  "tls-rekey": { ...other, risk: "warn" },
  tpm: other,
  transport: other,
  "trombone-egress": { ...paths, answers: "detour" },
  "trombone-ingress": { ...paths, answers: "detour" },
  "trunk-symmetry": other,
  "undefined-vlan": other,
  userfaultfd: other,
  "virtio-queues": other,
  virtiofs: { ...other, applies: "live", stopsQemu: true },
  "vlan-heard": { ...network, block: "held", answers: "vlan" },
  "vlan-path": { ...network, cutsOff: true, answers: "vlan" },
  "vlan-sprawl": other,
  "vlan-trunked": { ...network, block: "held", cutsOff: true, answers: "vlan" },
  "vm-files": guard,
  // libvirt refuses a VM that is active on the target.
  "vm-location": { ...other, block: "binding", cause: "vm" },
  "vsock-cid": { ...other, applies: "running" },
  "wake-on-lan-enabled": other,
  "wake-packet-arrives": other,
  witness: other,
} satisfies Record<string, RuleProperties> & Record<DescribedRule, RuleProperties>;

export type CheckRule = keyof typeof rules;

const byName: ReadonlyMap<string, RuleProperties> = new Map(Object.entries(rules));

/** Error codes, and rules in the records of other versions, have no special properties. */
export const propertiesOf = (rule: string): RuleProperties => byName.get(rule) ?? other;

export const rulesWith = (block: RuleProperties["block"]): readonly string[] =>
  [...byName].flatMap(([rule, properties]) => (properties.block === block ? rule : []));
