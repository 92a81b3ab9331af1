/** VLAN TLVs of LLDP (IEEE 802.1Q-2018, annex D). */
import type { Cursor } from "../wire/cursor.ts";
import { hexOf } from "../wire/text.ts";
import { readAggregation } from "./lldp-aggregation.ts";
import type { LldpAggregation } from "./lldp-aggregation.ts";

export interface LldpProtocolVlan {
  readonly vlan: number;
  readonly isSupported: boolean;
  readonly isEnabled: boolean;
}

export interface LldpVlanName {
  readonly vlan: number;
  readonly name: string;
}

export interface LldpDot1 {
  /** The VLAN of untagged frames. 0 if the port has none or does not report one. */
  readonly portVlan?: number;
  readonly protocolVlans: readonly LldpProtocolVlan[];
  readonly vlanNames: readonly LldpVlanName[];
  readonly protocolIdentities: readonly string[];
  readonly vlanDigest?: number;
  readonly managementVlan?: number;
  readonly aggregation?: LldpAggregation;
}

/** Mutable lists. Copying them for each of thousands of TLVs would take quadratic time. */
export interface LldpDot1Lists {
  readonly protocolVlans: LldpProtocolVlan[];
  readonly vlanNames: LldpVlanName[];
  readonly protocolIdentities: string[];
}

type LldpDot1Facts = Omit<LldpDot1, keyof LldpDot1Lists>;

/** Adds list entries to `lists` and returns the other fields. Returns `undefined` for an unsupported subtype. */
export function readDot1(subtype: number, value: Cursor, lists: LldpDot1Lists): LldpDot1Facts | undefined {
  switch (subtype) {
    case 1:
      return { portVlan: value.u16("port VLAN") };
    case 2: {
      const flags = value.u8("protocol VLAN flags");
      const flagged = { isSupported: (flags & 2) !== 0, isEnabled: (flags & 4) !== 0 };
      lists.protocolVlans.push({ vlan: value.u16("protocol VLAN"), ...flagged });
      return {};
    }
    case 3: {
      const vlan = value.u16("VLAN");
      lists.vlanNames.push({ vlan, name: value.text(value.u8("VLAN name length"), "VLAN name") });
      return {};
    }
    case 4:
      lists.protocolIdentities.push(hexOf(value.bytes(value.u8("protocol identity length"), "protocol identity")));
      return {};
    case 5:
      return { vlanDigest: value.u32("VLAN digest") };
    case 6:
      return { managementVlan: value.u16("management VLAN") };
    case 7:
      return { aggregation: readAggregation(value) };
    default:
      return undefined;
  }
}
