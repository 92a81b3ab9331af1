import type { Tri } from "../fabric.ts";

/** Stable names, described in docs/reference/fabric-import.md. */
export const differenceKinds = [
  "undocumented-device",
  "undocumented-port",
  "undocumented-link",
  "link",
  "port-vlans",
  "vlan-membership",
  "native-vlan",
  "vtp-domain",
  "mtu",
  "undocumented-gateway",
  "gateway-split",
  "gateway-active",
  "gateway-member",
  "gateway-priority",
  "gateway-address",
  "gateway-group",
  "gateway-mac",
  "endpoint-place",
  "endpoint-vlan",
] as const;

export type DifferenceKind = (typeof differenceKinds)[number];

export interface Difference {
  readonly kind: DifferenceKind;
  /** Names of the affected objects, the most specific first: `sw1/p2`, `web01`. */
  readonly subjects: readonly string[];
  readonly message: string;
  readonly document?: string;
  readonly observed: string;
  /**
   * "yes": the document and the observation contradict each other. "unknown": both can be correct, and the message says
   * how.
   */
  readonly certainty: Exclude<Tri, "no">;
  readonly seenAtMs: number;
}
