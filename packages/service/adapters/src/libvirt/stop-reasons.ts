import { lifecycleDetail } from "@trunkline/libvirt";
import type { LifecycleEventName } from "@trunkline/libvirt";
import type { PowerReason, VmId } from "@trunkline/model";

/**
 * Derives why a VM stopped from the lifecycle events of one host. Two details of libvirt's event `stopped` are ambiguous
 * without the earlier events: `shutdown` also follows a SIGTERM to QEMU, and `failed` follows both a SIGKILL and a failed
 * incoming migration.
 */
export class StopReasons {
  readonly #signalled = new Set<VmId>();
  readonly #incoming = new Set<VmId>();

  record(vm: VmId, event: LifecycleEventName, detail: number): void {
    if (event === "shutdown" && detail === lifecycleDetail.shutdown.host) this.#signalled.add(vm);
    if (event === "started" && detail === lifecycleDetail.started.migrated) this.#incoming.add(vm);
    // A complete incoming migration resumes the guest, or reports that it stays paused.
    if (event === "resumed" || event === "suspended") this.#incoming.delete(vm);
  }

  /** Returns the reason for the detail of an event `stopped`, and forgets the earlier events of the VM. */
  take(vm: VmId, detail: number): PowerReason {
    const wasSignalled = this.#signalled.delete(vm);
    const wasIncoming = this.#incoming.delete(vm);
    const reason = reasons.get(detail) ?? "other";
    if (reason !== "crashed" && !(reason === "shutdown" && wasSignalled)) return reason;
    return wasIncoming ? "failed" : "crashed";
  }
}

const { stopped } = lifecycleDetail;

const reasons: ReadonlyMap<number, PowerReason> = new Map([
  [stopped.shutdown, "shutdown"],
  [stopped.destroyed, "destroyed"],
  [stopped.fromSnapshot, "destroyed"],
  [stopped.crashed, "crashed"],
  [stopped.failed, "crashed"],
  [stopped.saved, "saved"],
  [stopped.migrated, "migrated-away"],
]);
