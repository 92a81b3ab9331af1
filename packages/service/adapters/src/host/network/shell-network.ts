import { known, unknown, whyUnknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import type { PhysicalPortCounters } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { HostLink, LearnedAddress, NetworkReader, SwitchBridge } from "@trunkline/ports";
import { z } from "zod";
import {
  askShell,
  errorOutputOf,
  inSystemPath,
  lastLine,
  linesIn,
  notFound,
  unknownOnError,
} from "../../shell/commands.ts";
import type { HostShell, ShellResult } from "../../shell/host-shell.ts";
import { runNetworkTool } from "../../shell/privileges.ts";
import { readFirewall } from "./firewall/read-firewall.ts";
import { readHostNetwork } from "./host-network.ts";
import { jsonList } from "./json-list.ts";
import { listLinks, listPortVlans, parseLinks, parsePortVlans, withPortVlans } from "./links.ts";
import { readNetworkTools } from "./network-tools.ts";

export const shellNetwork = (shell: HostShell): NetworkReader => ({
  links: async (signal) => await readLinks(shell, signal),
  configuration: async (signal) => await readHostNetwork(shell, signal),
  openVSwitchBridges: async (signal) => await listSwitched(shell, signal),
  macAddress: async (device, signal) =>
    await askShell(shell, ["cat", `/sys/class/net/${device}/address`], signal, ({ status, stdout }) =>
      status === 0 && macShape.test(stdout.trim()) ? stdout.trim() : undefined,
    ),
  macTable: async (bridge, signal) => await readMacTable(shell, bridge, signal),
  openVSwitchMacTable: async (bridge, signal) => await readSwitchedMacs(shell, bridge, signal),
  bridgeFirewall: async (signal) => await readFirewall(shell, signal),
  tools: async (signal) => await readNetworkTools(shell, signal),
  counters: async (signal) => {
    const { stdout } = await shell.run(["cat", "/proc/net/dev"], { timeoutMs: sharedLimits.shellMs, signal });
    return parseDeviceCounters(stdout);
  },
  // Linux uses half of the receive buffer for itself (ip-sysctl: tcp_wmem, tcp_rmem, tcp_adv_win_scale).
  maxTcpWindowBytes: async (side, signal) => {
    const [setting, share] = side === "sender" ? ["tcp_wmem", 1] : ["tcp_rmem", 0.5];
    return await askShell(shell, ["cat", `/proc/sys/net/ipv4/${setting}`], signal, ({ stdout }) => {
      const bytes = Number(stdout.trim().split(/\s+/)[2]) * share;
      return Number.isFinite(bytes) && bytes > 0 ? bytes : undefined;
    });
  },
});

const macShape = /^(?:[0-9a-f]{2}:){5}[0-9a-f]{2}$/;

async function readLinks(shell: HostShell, signal: AbortSignal): Promise<readonly HostLink[]> {
  const { status, stdout, stderr } = await shell.run(inSystemPath(listLinks), {
    timeoutMs: sharedLimits.shellMs,
    signal,
  });
  if (status !== 0) throw new TrunklineError("host.failed", errorOutputOf({ status, stderr }));
  const links = parseLinks(stdout);
  if (links === undefined)
    throw new TrunklineError("host.failed", "the host's ip command does not support JSON output");
  if (!links.some(({ isVlanAware }) => isVlanAware)) return links;
  const vlans = await shell.run(inSystemPath(listPortVlans), { timeoutMs: sharedLimits.shellMs, signal });
  return withPortVlans(links, vlans.status === 0 ? parsePortVlans(vlans.stdout) : undefined);
}

async function listSwitched(shell: HostShell, signal: AbortSignal): Promise<Known<readonly SwitchBridge[]>> {
  // Without `--timeout`, ovs-vsctl waits indefinitely for its database (ovs-vsctl(8)).
  const ask = async (...words: readonly string[]): Promise<ShellResult> =>
    await shell.run(inSystemPath(["ovs-vsctl", "--timeout=5", ...words]), { timeoutMs: sharedLimits.shellMs, signal });
  try {
    const { status, stdout, stderr } = await ask("list-br");
    // Without ovs-vsctl there is no Open vSwitch.
    if (status === notFound && stderr.includes("ovs-vsctl")) return known([]);
    if (status !== 0) return unknown(errorOutputOf({ status, stderr }));
    const names = linesIn(stdout);
    if (names.length === 0) return known([]);
    // With `--oneline`, each command prints one line, in which `\n` separates the names.
    const listed = await ask(
      "--oneline",
      ...names.flatMap((name) => ["--", "list-ifaces", name, "--", "get", "bridge", name, "stp_enable"]),
    );
    if (listed.status !== 0) return unknown(errorOutputOf(listed));
    const lines = listed.stdout.split("\n");
    const vlans = { kind: "unknown", why: "the switch's database could not be read" } as const;
    return known(
      names.map((name, at): SwitchBridge => {
        const interfaces = linesIn((lines[2 * at] ?? "").replaceAll("\\n", "\n"));
        return {
          name,
          interfaces,
          runsSpanningTree: lines[2 * at + 1] === "true",
          ports: interfaces.map((port) => ({ name: port, vlans })),
        };
      }),
    );
  } catch (error) {
    return unknown(whyUnknown(error));
  }
}

async function readMacTable(
  shell: HostShell,
  bridge: string,
  signal: AbortSignal,
): Promise<Known<readonly LearnedAddress[]>> {
  const table = inSystemPath(["bridge", "-s", "-j", "fdb", "show", "br", bridge]);
  try {
    const { status, stdout, stderr } = await shell.run(table, { timeoutMs: sharedLimits.shellMs, signal });
    const learned = status === 0 ? parseLearned(stdout) : undefined;
    if (learned === undefined) return unknown(lastLine(stderr) || `the MAC table of ${bridge} could not be read`);
    return known(learned);
  } catch (error) {
    return unknown(whyUnknown(error));
  }
}

/** The table names ports by their numbers, which `ovs-ofctl show` explains. */
async function readSwitchedMacs(
  shell: HostShell,
  bridge: string,
  signal: AbortSignal,
): Promise<Known<readonly LearnedAddress[]>> {
  const command = ["sh", "-c", 'ovs-ofctl show "$0" && ovs-appctl fdb/show "$0"', bridge];
  return await unknownOnError(async () => {
    const answer = await runNetworkTool(shell, command, { timeoutMs: sharedLimits.shellMs, signal });
    if (answer.status !== 0) return unknown(errorOutputOf(answer));
    const names = new Map(
      [...answer.stdout.matchAll(/^ (\d+)\((.+)\): addr/gm)].map(([, number, name]) => [number, name]),
    );
    return known(
      [...answer.stdout.matchAll(/^ *(\d+) +(\d+) +([\da-f:]{17}) +(\d+)$/gm)].map(
        ([, number, vlan, mac = "", age]) => ({
          mac,
          port: names.get(number) ?? "",
          vlan: Number(vlan),
          ageS: Number(age),
        }),
      ),
    );
  });
}

const entrySchema = z.object({
  mac: z.string(),
  ifname: z.string(),
  vlan: z.number().int().optional(),
  updated: z.number().nonnegative(),
  state: z.string().default(""),
});

/** @returns undefined if the text is not a MAC table. Excludes static entries and the host's own addresses. */
export const parseLearned = (text: string): readonly LearnedAddress[] | undefined =>
  jsonList(text, entrySchema)
    ?.filter(({ state }) => state === "")
    .map(({ mac, ifname: port, vlan, updated: ageS }) => ({
      mac: mac.toLowerCase(),
      port,
      ageS,
      vlan,
    }));

/** Parses /proc/net/dev, see proc_net(5): eight columns for received traffic, then eight for sent. */
export function parseDeviceCounters(text: string): readonly PhysicalPortCounters[] {
  return text.split("\n").flatMap((line) => {
    const [, port, figures] = /^\s*(\S+):\s*((?:\d+\s+){15}\d+)\s*$/.exec(line) ?? [];
    if (port === undefined || figures === undefined) return [];
    const [received, sent] = [figures.split(/\s+/).map(Number), figures.split(/\s+/).slice(8).map(Number)];
    const [receivedBytes = 0, receivedFrames = 0, damaged = 0] = received;
    const [sentBytes = 0, sentFrames = 0, unsent = 0, drops = 0] = sent;
    const faults = { errors: damaged + unsent, drops };
    return [{ port, receivedBytes, receivedFrames, sentBytes, sentFrames, faults }];
  });
}
