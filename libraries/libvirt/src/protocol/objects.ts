/** Layouts of libvirt's objects and of its error reply (src/remote/remote_protocol.x). */
import { LibvirtError } from "../errors.ts";
import { int, optional, string, struct } from "../xdr/codec.ts";
import type { Codec, Decoded } from "../xdr/codec.ts";

/** Sixteen bytes in the protocol, text with dashes in this package. */
export const uuid: Codec<string> = {
  encode: (writer, value) => {
    if (!UUID.test(value)) throw new LibvirtError("libvirt.argument", `"${value}" is not a UUID.`);
    writer.fixedOpaque(Buffer.from(value.replaceAll("-", ""), "hex"), UUID_BYTES);
  },
  decode: (reader) => withDashes(reader.fixedHex(UUID_BYTES)),
};

const withDashes = (digits: string): string =>
  `${digits.slice(0, 8)}-${digits.slice(8, 12)}-${digits.slice(12, 16)}-${digits.slice(16, 20)}-${digits.slice(20)}`;

export const uuidOfWords = (words: readonly number[]): string =>
  withDashes(words.map((word) => word.toString(16).padStart(8, "0")).join(""));

const UUID_BYTES = 16;
const UUID = /^[0-9a-f]{8}-?([0-9a-f]{4}-?){3}[0-9a-f]{12}$/i;

/** `id` is -1 for domains that are not running. libvirt's QEMU driver uses only the UUID. */
export const dom = struct({ name: string, uuid, id: int });
export type Dom = Decoded<typeof dom>;

export function domByUuid(uuidText: string): Dom {
  return { name: "", uuid: uuidText, id: -1 };
}

export const network = struct({ name: string, uuid });
export const networkFilter = struct({ name: string, uuid });
export const storagePool = struct({ name: string, uuid });
export const storageVolume = struct({ pool: string, name: string, key: string });
export const networkInterface = struct({ name: string, mac: string });
export const secret = struct({ uuid, usageType: int, usage: string });
export const nodeDevice = struct({ name: string });
export const snapshot = struct({ name: string, dom });

/** remote_error. */
export const errorLayout = struct({
  code: int,
  domain: int,
  message: optional(string),
  level: int,
  dom: optional(dom),
  text1: optional(string),
  text2: optional(string),
  text3: optional(string),
  number1: int,
  number2: int,
  network: optional(network),
});
