/** Removes a valid prefix length: `10.0.20.11/24` becomes `10.0.20.11`. Returns any other text unchanged. */
export function withoutPrefixLength(text: string): string {
  const [, address, length] = /^([0-9A-Fa-f.:]+)\/(\d{1,3})$/.exec(text) ?? [];
  if (address === undefined) return text;
  return Number(length) <= (address.includes(":") ? 128 : 32) ? address : text;
}
