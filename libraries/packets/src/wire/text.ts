/** Invalid UTF-8 becomes U+FFFD. Only streams make a decoder stateful, so all calls can share this one. */
const utf8 = new TextDecoder("utf-8", { ignoreBOM: true });

/** Returns the text up to the first zero byte. Some senders leave old data after it. */
export function textOf(bytes: Uint8Array): string {
  const end = bytes.indexOf(0);
  return utf8.decode(end < 0 ? bytes : bytes.subarray(0, end));
}

export function textBytes(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

const hexPairs: readonly string[] = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));

/** Builds the text in a loop, because `map` and `join` are several times slower, and every frame contains addresses. */
export function hexOf(bytes: Uint8Array, separator = ""): string {
  if (separator === "" && bytes.length > shortBytes) return longHexOf(bytes);
  let text = hexPairs[bytes[0] ?? -1] ?? "";
  for (let at = 1; at < bytes.length; at++) text += separator + (hexPairs[bytes[at] ?? 0] ?? "");
  return text;
}

const shortBytes = 64;
const digits = textBytes("0123456789abcdef");

/** Converts long values, such as whole packets, to hexadecimal text. This is faster than string concatenation. */
function longHexOf(bytes: Uint8Array): string {
  const text = new Uint8Array(2 * bytes.length);
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] ?? 0;
    text[2 * at] = digits[byte >> 4] ?? 0;
    text[2 * at + 1] = digits[byte & 15] ?? 0;
  }
  return utf8.decode(text);
}
