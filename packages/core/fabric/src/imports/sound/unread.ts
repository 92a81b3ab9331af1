import type { Device } from "../../fabric.ts";

export function withUnread(device: Device, missing: readonly string[]): Device {
  const known = device.unread === undefined ? [] : [device.unread];
  const unread = [...new Set([...known, ...missing])].join(", ").slice(0, textMax);
  return unread === "" ? device : { ...device, unread };
}

/** Maximum length of a text, see document/scalars.ts. */
const textMax = 1000;
