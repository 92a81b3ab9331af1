/**
 * Kernel operations of a tunnel router. Each remote machine has a route into a VXLAN-GPE device (ip-route(8), "encap
 * ip"). The neighbour table shows the local machines.
 */
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { run, runUnchecked } from "../process/run.ts";

export const TUNNEL_DEVICE = "lisp0";
/** Route target for machines without a mapping. ARP requests on this device report the missing mapping. */
export const UNKNOWN_DEVICE = "lisp-unknown";

export async function routeTo(address: string, locator: string | undefined): Promise<void> {
  if (locator === undefined) {
    // `flush` succeeds if the route does not exist, unlike `delete`.
    await run(["ip", "route", "flush", "exact", `${address}/32`]);
    return;
  }
  await run([
    "ip",
    "route",
    "replace",
    `${address}/32`,
    "encap",
    "ip",
    "id",
    "0",
    "dst",
    locator,
    "dev",
    TUNNEL_DEVICE,
  ]);
}

export async function deleteNeighbour(address: string, device: string): Promise<void> {
  await runUnchecked(["ip", "neigh", "delete", address, "dev", device]);
}

/**
 * Sends a gratuitous ARP, so that the machine's neighbours use the gateway's MAC for its address. arping then waits for
 * one second.
 */
export async function announceAddress(address: string, device: string): Promise<void> {
  await runUnchecked(["arping", "-q", "-U", "-c", "1", "-I", device, "-s", address, address]);
}

export async function answersArp(address: string, device: string): Promise<boolean> {
  return (await runUnchecked(["arping", "-q", "-f", "-w", "1", "-I", device, address])).exitCode === 0;
}

export type NeighbourEvent =
  /** The neighbour table contains the machine. The entry may be old. */
  | { readonly kind: "heard"; readonly address: string; readonly device: string }
  | { readonly kind: "missed"; readonly address: string; readonly device: string };

export async function watchNeighbours(onEvent: (event: NeighbourEvent) => void, signal: AbortSignal): Promise<void> {
  const watcher = spawn("ip", ["-4", "monitor", "neigh"], { stdio: ["ignore", "pipe", "inherit"], signal });
  watcher.once("error", () => undefined);
  const report = (line: string): void => {
    const event = neighbourEvent(line);
    if (event !== undefined) onEvent(event);
  };
  createInterface({ input: watcher.stdout }).on("line", report);
  for (const line of (await run(["ip", "-4", "neigh", "show"])).split("\n")) report(line);
}

export function neighbourEvent(line: string): NeighbourEvent | undefined {
  const [, prefix = "", address = "", device = "", rest = ""] =
    /^(miss |Deleted )?(\d+\.\d+\.\d+\.\d+) dev (\S+) ?(.*)$/.exec(line.trim()) ?? [];
  if (address === "" || prefix === "Deleted ") return undefined;
  if (prefix === "miss " || /\bFAILED\b/.test(rest)) return { kind: "missed", address, device };
  return /\blladdr\b.*\b(REACHABLE|STALE|DELAY)\b/.test(rest) ? { kind: "heard", address, device } : undefined;
}
