import { hostname, networkInterfaces } from "node:os";
import type { InventoryHost, HostName } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { VantagePoint, Neighbour } from "@trunkline/ports";
import { z } from "zod";
import type { HostShell } from "../shell/host-shell.ts";
import { commandShell } from "../system/command-shell.ts";
import { followCommand } from "./follow-command.ts";
import { PingProcess } from "./ping-process.ts";

const tableSchema = z.array(z.object({ dst: z.string(), lladdr: z.string().optional() }));
const routeSchema = z.array(z.object({ type: z.string().optional() }));

function pingingPoint(host: HostName | null, prefix: readonly string[], shell: HostShell): VantagePoint {
  const answerOf = async (command: readonly string[], signal: AbortSignal): Promise<unknown> => {
    try {
      const { stdout } = await shell.run(command, { timeoutMs: sharedLimits.shellMs, signal, onlyReads: true });
      // The login may print text first. Some releases of iproute2 print nothing if there are no entries.
      return JSON.parse(/\[\s*\{.*\]/s.exec(stdout)?.[0] ?? "[]");
    } catch {
      return [];
    }
  };
  const tableOf = async (signal: AbortSignal, ...of: readonly string[]): Promise<readonly Neighbour[]> => {
    const read = tableSchema.safeParse(await answerOf(["ip", "-j", "neigh", "show", ...of], signal));
    const entries = read.success ? read.data : [];
    return entries.flatMap(({ dst, lladdr }) => (lladdr === undefined ? [] : [{ address: dst, mac: lladdr }]));
  };
  /** Checks the owner's MAC address, because this machine or another network can use the same IP address. */
  const isOf = async (address: string, mac: string): Promise<boolean> => {
    const signal = AbortSignal.timeout(sharedLimits.shellMs);
    const [owners, route] = await Promise.all([
      tableOf(signal, "to", address),
      answerOf(["ip", "-j", "route", "get", address], signal),
    ]);
    const read = routeSchema.safeParse(route);
    const isLocal = read.success && read.data.some(({ type }) => type === "local");
    return !isLocal && owners.every((owner) => owner.mac === mac);
  };
  return {
    host,
    neighbours: async (macs, signal) => (await tableOf(signal)).filter(({ mac }) => macs.includes(mac)),
    // Link-local addresses derived from the MAC address need no check.
    ask: (address, mac) =>
      new PingProcess(
        followCommand(prefix, shell),
        address,
        async () => address.includes("%") || (await isOf(address, mac)),
      ),
  };
}

export function vantagePointsOf(
  hosts: readonly InventoryHost[],
  prefixOf: (host: InventoryHost) => readonly string[] | undefined,
  shellOf: (host: InventoryHost) => HostShell | undefined,
): readonly VantagePoint[] {
  const names = [hostname(), "localhost", ...localAddresses()];
  const here = hosts.find((host) => isThisMachine(host, prefixOf(host), names));
  const others = hosts.flatMap((host) => {
    const [prefix, shell] = host === here ? [] : [prefixOf(host), shellOf(host)];
    return prefix === undefined || shell === undefined ? [] : [pingingPoint(host.name, prefix, shell)];
  });
  return [pingingPoint(here?.name ?? null, [], commandShell("this machine", [])), ...others];
}

/**
 * True if the host is the controller's own machine. Pings from there to the host's own VMs do not test the network.
 * @param names host names and addresses of this machine.
 */
export function isThisMachine(
  { uri }: Pick<InventoryHost, "uri">,
  prefix: readonly string[] | undefined,
  names: readonly string[],
): boolean {
  const [, authority = ""] = /^[^:]+:\/\/([^/?]*)/.exec(uri) ?? [];
  const name = authority
    .replace(/^.*@/, "")
    .replace(/:\d+$/, "")
    .replace(/^\[(.*)\]$/, "$1");
  // With a command prefix, a local socket can belong to another network namespace.
  if (name === "") return prefix === undefined;
  return names.some((own) => shortName(own) === shortName(name));
}

const shortName = (name: string): string => (/^[\d.]+$|:/.test(name) ? name : (name.toLowerCase().split(".")[0] ?? ""));

const localAddresses = (): readonly string[] =>
  Object.values(networkInterfaces()).flatMap((all) => (all ?? []).map(({ address }) => address));
