/** Commands and parsers for one switch operating system. Each command runs in a separate login, without a shell. */
import type { EvpnTable } from "@trunkline/fabric";

export type Ask = (command: string) => Promise<string>;

export interface EvpnReadout extends Omit<EvpnTable, "device"> {
  readonly vrfs: ReadonlyMap<string, string>;
}

export interface NetworkOs {
  lookUp(ask: Ask, macs: readonly string[]): Promise<EvpnReadout | undefined>;
  routeTo(ask: Ask, address: string): Promise<readonly string[] | undefined>;
  ping(address: string, vrf: string | undefined): string;
}

/** Converts 52:54:00:81:11:51 to the notation of Arista and Cisco. */
export const dotted = (mac: string): string => mac.replaceAll(":", "").replace(/^(.{4})(.{4})/, "$1.$2.");

export const withColons = (mac: string): string =>
  (mac.replaceAll(/[.:]/g, "").match(/../g) ?? []).join(":").toLowerCase();

export const wordsOf = (line: string): readonly string[] => line.trim().split(/\s+/);
