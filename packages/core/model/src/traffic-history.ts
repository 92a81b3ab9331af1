/** The stored sums of a VM's sampled traffic. */
import type { VmId } from "./ids.ts";

export interface PeerIdentity {
  /** `routed`: behind a gateway. `neighbour`: in the VM's segment, but no VM of the cluster. */
  readonly kind: "vm" | "routed" | "neighbour";
  /** Name of the VM, or an IP address. Empty: the sum of many small peers. */
  readonly name: string;
  /** MAC address of the measured VM's NIC. */
  readonly nic: string;
  /** MAC address of the gateway or neighbour. Absent for a VM in the same segment, or if it is unknown. */
  readonly nextHop?: string | undefined;
}

/** Rates in kbit/s, oldest first. */
export interface RateSeries {
  /** One value for each of the last samples. */
  readonly recent: readonly number[];
  /** The sum of all samples for each slot. */
  readonly sums: readonly number[];
}

export interface PeerHistory extends PeerIdentity {
  readonly sent: RateSeries;
  readonly received: RateSeries;
}

export interface TrafficHistory {
  readonly vm: VmId;
  /** Milliseconds since 1970. */
  readonly sampledAtMs: number;
  readonly samplesPerSlot: number;
  readonly slots: readonly { readonly startMs: number; readonly samples: number }[];
  /** The counters of the NICs at the last samples, in bits per second. */
  readonly counted: readonly (readonly [sent: number, received: number])[];
  readonly peers: readonly PeerHistory[];
}
