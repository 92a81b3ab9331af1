/**
 * LLDP (IEEE 802.1AB-2016, clauses 8 and 9). An invalid TLV is skipped and listed in `discarded` (section 9.2.7.7.2).
 * The whole frame is rejected only if a TLV exceeds the frame or too many TLVs are invalid.
 *
 * A VLAN name proves that the port is a member of the VLAN. A missing name proves nothing, because senders may omit it.
 */
import { PacketError } from "../errors.ts";
import { MAX_DISCARDED_TLVS, MAX_TLVS } from "../limits.ts";
import { decoding } from "../wire/cursor.ts";
import type { Cursor } from "../wire/cursor.ts";
import { hexOf } from "../wire/text.ts";
import { capabilitiesOf } from "./lldp-capability.ts";
import type { LldpCapability } from "./lldp-capability.ts";
import { readDot1 } from "./lldp-dot1.ts";
import type { LldpDot1, LldpDot1Lists } from "./lldp-dot1.ts";
import { readDot3 } from "./lldp-dot3.ts";
import type { LldpDot3 } from "./lldp-dot3.ts";
import { readChassis, readManagement, readPort } from "./lldp-identity.ts";
import type { LldpIdentity, ManagementAddress } from "./lldp-identity.ts";

/** An organization-specific TLV that this package does not decode. */
export interface LldpForeignTlv {
  readonly organization: number;
  readonly subtype: number;
  readonly hex: string;
}

export interface Lldp {
  readonly kind: "lldp";
  /** Chassis, port and time to live are mandatory. They are `undefined` if the sender omits them. */
  readonly chassis: LldpIdentity | undefined;
  readonly port: LldpIdentity | undefined;
  /** Time for which receivers keep the data. 0 announces that the sender shuts down. */
  readonly timeToLiveS: number | undefined;
  readonly portDescription: string | undefined;
  readonly systemName: string | undefined;
  readonly systemDescription: string | undefined;
  readonly capabilities: readonly LldpCapability[];
  readonly enabledCapabilities: readonly LldpCapability[];
  readonly managementAddresses: readonly ManagementAddress[];
  readonly dot1: LldpDot1;
  readonly dot3: LldpDot3;
  readonly foreign: readonly LldpForeignTlv[];
  readonly discarded: readonly PacketError[];
  readonly hasEnd: boolean;
}

const dot1Organization = 0x00_80_c2;
const dot3Organization = 0x00_12_0f;
const organizationType = 127;

type Mutable<T> = { -readonly [K in keyof T]: T[K] };
interface PartialLldp extends Mutable<
  Omit<Lldp, "kind" | "managementAddresses" | "dot1" | "dot3" | "foreign" | "discarded">
> {
  readonly managementAddresses: ManagementAddress[];
  dot1: LldpDot1 & LldpDot1Lists;
  dot3: LldpDot3;
  readonly foreign: LldpForeignTlv[];
}

export function decodeLldp(bytes: Uint8Array): Lldp | PacketError {
  return decoding(bytes, "lldp", (cursor) => {
    const partial: PartialLldp = {
      chassis: undefined,
      port: undefined,
      timeToLiveS: undefined,
      portDescription: undefined,
      systemName: undefined,
      systemDescription: undefined,
      capabilities: [],
      enabledCapabilities: [],
      managementAddresses: [],
      dot1: { vlanNames: [], protocolVlans: [], protocolIdentities: [] },
      dot3: {},
      foreign: [],
      hasEnd: false,
    };
    const discarded: PacketError[] = [];
    for (let count = 0; cursor.remaining > 0 && !partial.hasEnd; count++) {
      if (count === MAX_TLVS) throw cursor.wrong("TLVs", `more than ${MAX_TLVS}.`, 0, "packets.overload");
      const header = cursor.u16("TLV header");
      const value = cursor.part(header & 0x1ff, "TLV value");
      if (header >> 9 === 0) partial.hasEnd = true;
      else {
        const reason = attempt(() => readTlv(header >> 9, value, partial));
        if (reason !== undefined) discarded.push(reason);
        if (discarded.length > MAX_DISCARDED_TLVS)
          throw cursor.wrong("TLVs", `more than ${MAX_DISCARDED_TLVS} are invalid.`, 0, "packets.overload");
      }
    }
    return { kind: "lldp", ...partial, discarded };
  });
}

function readTlv(type: number, value: Cursor, partial: PartialLldp): void {
  switch (type) {
    case 1:
      partial.chassis = readChassis(value);
      return;
    case 2:
      partial.port = readPort(value);
      return;
    case 3:
      partial.timeToLiveS = value.u16("time to live");
      return;
    case 4:
      partial.portDescription = value.text(value.remaining, "port description");
      return;
    case 5:
      partial.systemName = value.text(value.remaining, "system name");
      return;
    case 6:
      partial.systemDescription = value.text(value.remaining, "system description");
      return;
    case 7: {
      const supported = value.u16("capabilities");
      partial.enabledCapabilities = capabilitiesOf(value.u16("enabled capabilities"));
      partial.capabilities = capabilitiesOf(supported);
      return;
    }
    case 8:
      partial.managementAddresses.push(readManagement(value));
      return;
    case organizationType:
      readOrganization(value, partial);
      return;
    default:
      throw value.wrong("TLV type", `${type} is reserved.`, 0, "packets.unsupported");
  }
}

function readOrganization(value: Cursor, partial: PartialLldp): void {
  const organization = value.u24("organization");
  const subtype = value.u8("subtype");
  if (organization === dot1Organization) {
    const more = readDot1(subtype, value, partial.dot1);
    if (more !== undefined) {
      partial.dot1 = { ...partial.dot1, ...more };
      return;
    }
  }
  if (organization === dot3Organization) {
    const more = readDot3(subtype, value);
    if (more !== undefined) {
      partial.dot3 = { ...partial.dot3, ...more };
      return;
    }
  }
  partial.foreign.push({ organization, subtype, hex: hexOf(value.rest()) });
}

function attempt(read: () => void): PacketError | undefined {
  try {
    read();
    return undefined;
  } catch (error) {
    if (error instanceof PacketError) return error;
    throw error;
  }
}
