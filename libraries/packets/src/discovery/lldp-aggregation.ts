/** Link aggregation TLV of LLDP. IEEE 802.1 (subtype 7) and older IEEE 802.3 (subtype 3) use the same layout. */
import type { Cursor } from "../wire/cursor.ts";

export interface LldpAggregation {
  readonly isCapable: boolean;
  readonly isAggregated: boolean;
  readonly portId: number;
}

export function readAggregation(value: Cursor): LldpAggregation {
  const status = value.u8("aggregation status");
  const portId = value.u32("aggregation port");
  return { isCapable: (status & 1) !== 0, isAggregated: (status & 2) !== 0, portId };
}
