import { z } from "zod";
import { withoutPrefixLength } from "@trunkline/model";
import type { BatchId, HostName, MoveId, VmId } from "@trunkline/model";
import { limits } from "./limits.ts";

/**
 * Rejects control characters and incomplete Unicode characters, because the text is written to logs, terminals and
 * SQLite.
 */
export const plainText = (maxChars: number) =>
  z
    .string()
    .min(1)
    .max(maxChars)
    .regex(/^[^\p{Cc}\p{Cs}]*$/u, "control characters are not allowed");

const branded = <T extends string>(schema: z.ZodString): z.ZodType<T, string> =>
  schema as unknown as z.ZodType<T, string>;

/** Reference to a host. Any text is valid, because an unknown name gets its own error. */
export const hostRef = branded<HostName>(plainText(limits.nameChars));
/** Name of a new host: the characters that the inventory allows, or an IP address. */
export const newHostName = branded<HostName>(
  z
    .string()
    .min(1)
    .max(limits.hostNameChars)
    .regex(/^(?:[\w.-]+|[\dA-Fa-f:.]+)$/, "use only letters, digits, dots, dashes and underscores"),
);
/** An IP address. A prefix length is accepted and removed. */
export const ipAddress = z
  .union([z.ipv4(), z.ipv6(), z.cidrv4(), z.cidrv6()], "expected an IP address such as 10.0.20.11")
  .transform(withoutPrefixLength);
export const moveRef = branded<MoveId>(plainText(limits.idChars));
export const batchRef = branded<BatchId>(plainText(limits.idChars));
/** The service replaces a name with the UUID before it runs the operation. */
export const vmRef = branded<VmId>(plainText(limits.nameChars)).describe("UUID or unique name.");

export { moveIdText, timestamp, vmIdText } from "@trunkline/model/records";

export const networkName = plainText(limits.nameChars).regex(
  /^[^/]+(?:\/.+)?$/,
  "expected a bridge, a libvirt network or NETWORK/PORTGROUP",
);
/** The name of a storage pool, or a folder. */
export const storagePlace = plainText(limits.uriChars);
