/**
 * A fault of a fabric, or of a fabric after a move. The message is one sentence with the fault, the object and the
 * effect. Fixes are data, and fix/ writes them as commands for each device.
 */
import type { Tri } from "../fabric.ts";
import type { ConfigChange } from "../config-change.ts";
import type { Gap } from "../layer-two/passage.ts";

export type FindingSeverity = "block" | "warn" | "info";

export type FindingRule =
  | "vlan-path"
  | "port-group"
  | "cluster-vlans"
  | "trombone-egress"
  | "move-bandwidth"
  | "stateful-asymmetry"
  | "mtu-path"
  | "gateway-at-target"
  | "trunk-symmetry"
  | "trombone-ingress"
  | "fhrp-half-filtered"
  | "fhrp-election"
  | "move-limits"
  | "move-network"
  | "chatty-peers"
  | "batch-order"
  | "announce"
  | "vlan-sprawl"
  | "single-point"
  | "interconnect-loss"
  | "duplicate"
  | "addressing"
  | "cable-loop"
  | "undefined-vlan"
  | "storage-traffic"
  | "lag-members"
  | "link-errors"
  | "peer-link";

export interface Finding {
  readonly rule: FindingRule;
  readonly severity: FindingSeverity;
  /** "yes" if proven. "unknown" if data is missing, which `evidence` names. */
  readonly certainty: Tri;
  /** Names of the affected objects, the most important first: `leaf3/Eth7`, `web01`. */
  readonly subjects: readonly string[];
  readonly message: string;
  readonly figures?: readonly FindingFigure[];
  readonly evidence: readonly string[];
  readonly fix?: readonly ConfigChange[];
  readonly advice?: string;
  /** The missing settings on the path of a VLAN. */
  readonly gaps?: readonly Gap[];
}

export interface FindingFigure {
  readonly name: string;
  readonly before?: number;
  readonly after?: number;
  readonly unit: "bps" | "us" | "ms" | "bytes" | "ratio" | "count";
}
