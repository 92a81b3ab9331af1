import type { SeededRandom } from "../clock/seeded-random.ts";
import type { VmId } from "@trunkline/model";
import type { Timers } from "../clock/timers.ts";
import type { LayerTwo } from "../network/layer-two.ts";
import type { Wire } from "../network/wire.ts";
import type { DiskLedger } from "./disk-ledger.ts";
import type { Ledger } from "./ledger.ts";
import type { Storage } from "./storage.ts";
import type { Vm } from "./vm.ts";

/** Receives events that may disconnect two daemons. */
export interface PeerListener {
  daemonDied(host: string): void;
  /** Called when a daemon hangs or a link has changed, because two daemons may have lost their connection. */
  mayBeSilent(): void;
}

export interface SharedState {
  /** QEMU's locks on files work, so a second writer cannot start. */
  readonly locksFiles: boolean;
  readonly timers: Timers;
  readonly random: SeededRandom;
  readonly ledger: Ledger;
  readonly disks: DiskLedger;
  readonly storage: Storage;
  readonly wire: Wire;
  readonly network: LayerTwo;
  readonly vms: Map<VmId, Vm>;
  readonly peers: Set<PeerListener>;
}
