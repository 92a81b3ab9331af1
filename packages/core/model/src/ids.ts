/**
 * Branded IDs: the compiler rejects a host name where a VM ID is expected. Only the UUID identifies a VM, because
 * several VMs may have the same name.
 */

export type HostName = string & { readonly brand: "HostName" };
export type VmId = string & { readonly brand: "VmId" };
export type MoveId = string & { readonly brand: "MoveId" };
export type BatchId = string & { readonly brand: "BatchId" };

export const hostName = (text: string): HostName => text as HostName;
export const moveId = (text: string): MoveId => text as MoveId;
export const batchId = (text: string): BatchId => text as BatchId;

/** @param text a UUID in any case, with or without dashes. @returns lower case with dashes. */
export function vmId(text: string): VmId {
  // Fast path for the form in which hypervisors report thousands of UUIDs.
  if (canonicalUuid.test(text)) return text as VmId;
  const hex = text.toLowerCase().replaceAll("-", "");
  if (!/^[0-9a-f]{32}$/.test(hex)) throw new TypeError(`not a UUID: ${JSON.stringify(text)}`);
  const parts = [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)];
  return parts.join("-") as VmId;
}

const canonicalUuid = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/;
