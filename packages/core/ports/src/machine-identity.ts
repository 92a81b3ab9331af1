import type { HostName, PowerMethod } from "@trunkline/model";
import type { PowerReading } from "./power-control.ts";

/**
 * Returns why orders to this controller could reach another machine. Null if its machine is the host, or is not
 * reported.
 */
export function whyOtherMachine({ machineUuid }: PowerReading, hostUuid: string | undefined): string | null {
  if (machineUuid === undefined || hostUuid === undefined || isSameMachine(machineUuid, hostUuid)) return null;
  return `its controller belongs to another machine: ${machineUuid}, and libvirt says ${hostUuid}`;
}

export const unidentifiedText = (host: HostName, method: PowerMethod): string =>
  `the ${method} controller of ${host} does not report which machine it belongs to, so a wrong address would switch another host`;

/**
 * Returns true if two UUIDs contain the same 16 bytes, in any byte order that is in use. Firmwares store a UUID as
 * text, with the first three fields reversed (SMBIOS 2.6) or completely reversed (IPMI 2.0, 20.8). ipmitool up to
 * 1.8.18 always reverses the first three fields when it prints a UUID (lib/ipmi_mc.c, ipmi_mc_print_guid). Both steps
 * can apply to the same UUID.
 */
export function isSameMachine(one: string, other: string): boolean {
  const [plain, wanted] = [one, other].map((uuid) => uuid.replaceAll("-", "").toLowerCase());
  if (plain === undefined || wanted === undefined) return false;
  const orders = [plain, reversed(plain), fieldsReversed(plain)];
  return [...orders, reversed(fieldsReversed(plain)), fieldsReversed(reversed(plain))].includes(wanted);
}

const reversed = (hex: string): string => (hex.match(/../g) ?? []).toReversed().join("");

const fieldsReversed = (hex: string): string =>
  reversed(hex.slice(0, 8)) + reversed(hex.slice(8, 12)) + reversed(hex.slice(12, 16)) + hex.slice(16);
