/** Reports the references of the VM's definition that no check has covered. */
import type { CheckResult, CheckRule, VmReferenceKind } from "@trunkline/model";
import type { MoveFacts } from "./facts.ts";

/** The rules for each kind of reference. A reference is covered only if one of its rules has reported something. */
const coveredBy: Readonly<Record<VmReferenceKind, readonly CheckRule[]>> = {
  file: ["host-file"],
  "created-file": ["host-file"],
  folder: ["host-file"],
  socket: ["host-file"],
  "named-pipe": ["host-file"],
  device: ["host-file"],
  "plugged-device": ["host-file"],
  "listen-address": ["console-address", "listen-address"],
  "tcp-port": ["console-address", "listen-address"],
  "udp-port": ["listen-address"],
  "listen-network": ["console-address"],
  "new-device-name": ["device-name"],
  secret: ["libvirt-secret"],
  "network-filter": ["network-filter"],
  "vsock-cid": ["vsock-cid"],
  "shared-memory": ["shared-memory"],
  "shared-folder": ["shared-folder"],
  disk: ["disk-reachable", "disk-access", "disk-copy", "disk-shared", "host-local-backing", "other-disk", "drbd"],
  nic: ["bridge-present", "network-present", "nic-device"],
  "host-device": ["host-device"],
  "not-migratable": ["not-migratable"],
  "block-job": ["block-job"],
  other: [],
};

export function notChecked({ vm, target }: MoveFacts, results: readonly CheckResult[]): readonly CheckResult[] {
  const reported = new Set(results.map(({ rule }) => rule));
  const left = (vm.needs?.references ?? []).filter(({ kind }) => !coveredBy[kind].some((rule) => reported.has(rule)));
  return [...Map.groupBy(left, ({ owner }) => owner)].map(([owner, references]) => ({
    rule: "not-checked",
    severity: "unknown",
    subject: `${vm.name}/${owner}`,
    message: `not checked: the ${owner} refers to ${references.map(({ value, place }) => `${value} (${place})`).join(", ")}`,
    fix: `find out whether this works on ${target} too; virsh dumpxml shows the setting`,
  }));
}
