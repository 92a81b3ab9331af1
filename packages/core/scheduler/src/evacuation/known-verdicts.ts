/** Check results of planned moves, collected while the hosts answer. */
import type { HostName, VmId } from "@trunkline/model";
import type { MoveVerdict, VerdictOf } from "../placement/place-vms.ts";

export interface KnownMove {
  readonly vm: VmId;
  readonly target: HostName;
  readonly verdict: MoveVerdict;
}

export class KnownVerdicts {
  readonly #known = new Map<VmId, Map<HostName, MoveVerdict>>();

  readonly of: VerdictOf = (vm, target) => this.#known.get(vm)?.get(target);

  add(vm: VmId, target: HostName, verdict: MoveVerdict): void {
    const known = this.#known.get(vm) ?? new Map<HostName, MoveVerdict>();
    this.#known.set(vm, known.set(target, verdict));
  }

  forget(vm: VmId): void {
    this.#known.delete(vm);
  }

  *all(): Iterable<KnownMove> {
    for (const [vm, targets] of this.#known) for (const [target, verdict] of targets) yield { vm, target, verdict };
  }
}
