/** QEMU versions during a run: Trunkline moves no VM to an older QEMU, and old ones lack new machine types. */
import { isOlder } from "@trunkline/model";
import type { CheckResult, HostName, Snapshot, Version, WaitingUpdate } from "@trunkline/model";
import type { VerdictOf } from "../placement/place-vms.ts";

/** The cluster after the updates of a host. */
export function withNewQemu(snapshot: Snapshot, host: HostName, updates: readonly WaitingUpdate[]): Snapshot {
  const update = updates.find(({ name }) => qemuPackage.test(name));
  const hypervisorVersion = update && versionIn(update.to);
  if (hypervisorVersion === undefined) return snapshot;
  const hosts = snapshot.hosts.map((one) =>
    one.name === host && one.figures !== null ? { ...one, figures: { ...one.figures, hypervisorVersion } } : one,
  );
  return { ...snapshot, hosts };
}

/** Hosts from which VMs could not return after the updates of their host. */
export function hostsWithoutWayBack(
  snapshot: Snapshot,
  host: HostName,
  updates: readonly WaitingUpdate[],
): readonly HostName[] {
  const newest = qemuOf(withNewQemu(snapshot, host, updates), host);
  return snapshot.hosts.flatMap(({ name }) => {
    const version = qemuOf(snapshot, name);
    return newest !== undefined && version !== undefined && isOlder(newest, version) ? [name] : [];
  });
}

/**
 * Judges the moves from a host as if the hosts before it were already updated.
 * @param later the cluster after their updates.
 */
export function verdictsAfterUpdates(verdictOf: VerdictOf, host: HostName, now: Snapshot, later: Snapshot): VerdictOf {
  const needed = qemuOf(now, host);
  return (vm, target) => {
    const verdict = verdictOf(vm, target);
    const coming = qemuOf(later, target);
    const isUpdated = coming !== undefined && coming !== qemuOf(now, target);
    if (verdict === undefined || needed === undefined || !isUpdated || isOlder(coming, needed)) return verdict;
    return { ...verdict, checks: verdict.checks.filter((check) => !isAboutQemu(check)) };
  };
}

const isAboutQemu = ({ rule }: CheckResult): boolean => rule === "machine-type" || rule === "qemu-older";

export const qemuOf = ({ hosts }: Snapshot, host: HostName): Version | undefined =>
  hosts.find(({ name }) => name === host)?.figures?.hypervisorVersion;

/** The system emulator of Debian, Proxmox, RHEL, SUSE and Alpine. */
const qemuPackage = /^(?:qemu-system-x86(?:_64)?|qemu-kvm|qemu-kvm-core|qemu-x86|pve-qemu-kvm)$/;

/** Reads versions such as `1:10.0.2+ds-2`. */
function versionIn(text: string): Version | undefined {
  const found = /^(?:\d+:)?(\d+)\.(\d+)(?:\.(\d+))?/.exec(text);
  return found === null
    ? undefined
    : { major: Number(found[1]), minor: Number(found[2]), patch: Number(found[3] ?? 0) };
}
