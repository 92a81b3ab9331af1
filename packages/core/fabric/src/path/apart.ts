/**
 * Segments whose subnet exists in several sites without a common VLAN. LISP routes between the sites, and each gateway
 * answers ARP requests for remote addresses.
 */
import type { FabricIndex } from "../fabric-index.ts";
import { bridged } from "./bridged-stretch.ts";
import { policyOf } from "./destination.ts";

export const areApart = (index: FabricIndex, segment: string, from: string, to: string): boolean =>
  policyOf(index, segment)?.mode === "lisp-across" && bridged(index, segment, from, to).kind === "broken";
