/**
 * Reads a Linux switch through a shell, with iproute2 and, if installed, lldpd. All queries run in one command, so only
 * one login is needed.
 */
import { z } from "zod";
import { TrunklineError, commandLine, messageOf, shellWord } from "@trunkline/model";
import type { DiscoveredNeighbour, SwitchAnswer, SwitchNeighbour, SwitchRemark } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import { lldpcliNeighbors } from "../lldpd/lldpcli-json.ts";
import { withMacs } from "../physical-switch/watched-switch.ts";
import type { MacsRead, WatchedReader } from "../physical-switch/watched-switch.ts";
import { inSystemPath, neverRan } from "../shell/commands.ts";
import type { HostShell } from "../shell/host-shell.ts";
import { sudo } from "../shell/privileges.ts";
import { countersOf, faultsOf, linksSchema, macsIn, portsOf, vlansOf, vlansSchema } from "./linux-tables.ts";

const listNeighbours = "lldpctl -f json";
const questions = {
  links: "ip -j -d -s link show",
  vlans: "bridge -j vlan show",
  // Reading `speed` fails for ports that are down.
  speeds: "{ grep -s . /sys/class/net/*/speed; true; }",
  name: "uname -n",
  sonic: "test -d /etc/sonic && echo yes",
  // Debian lets only root and the group adm run lldpctl.
  neighbours: `{ ${listNeighbours} || { test -e /usr/sbin/lldpctl && ${sudo} ${listNeighbours}; }; }`,
} as const;
const addresses = { macs: "bridge fdb show" } as const;

export function linuxSwitchReader(address: string, shell: HostShell): WatchedReader {
  const ask = async (
    commands: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, string>> => {
    signal.throwIfAborted();
    const script = Object.values(commands)
      .map((command) => `${command} 2>/dev/null; printf '\\n${mark} %s\\n' $?`)
      .join("; ");
    const output = await shell
      .run(inSystemPath(["sh", "-c", script]), { timeoutMs: sharedLimits.shellMs, signal })
      .catch((error: unknown) => {
        signal.throwIfAborted();
        throw silent(address, error);
      });
    if (neverRan.includes(output.status)) throw silent(address, new Error(output.stderr.trim()));
    const parts = output.stdout.split(new RegExp(`\\n${mark} (\\d+)\\n`));
    return new Map(
      Object.keys(commands).flatMap((name, at) => (parts[at * 2 + 1] === "0" ? [[name, parts[at * 2] ?? ""]] : [])),
    );
  };

  const readPorts = async (signal: AbortSignal): Promise<SwitchAnswer> => {
    const output = await ask(questions, signal);
    const links = parsed(output.get("links"), linksSchema);
    if (links === undefined)
      throw new TrunklineError("switch.refused", `the network devices of ${address} could not be listed`, {
        hint: `The switch needs iproute2 with JSON support. Test it there with: ${questions.links}`,
      });
    const lists = parsed(output.get("vlans"), vlansSchema);
    const received = neighboursIn(output.get("neighbours"));
    const ports = portsOf(links, lists, speedsIn(output.get("speeds")));
    return {
      name: output.get("name")?.trim() ?? "",
      chassis: [...new Set(links.flatMap(({ address: mac }) => mac ?? []))].filter((mac) => mac !== noAddress),
      reading: {
        device: { sysObjectId: "", vendorGuess: output.get("sonic") === undefined ? "Linux" : "SONiC" },
        sources: { vlans: lists === undefined ? null : "bridge vlan", macs: null },
        ports,
        vlans: lists === undefined ? [] : vlansOf(lists, ports),
        macs: [],
        neighbours: received?.map(({ neighbour }) => neighbour) ?? [],
        counters: countersOf(links),
      },
      heard: received?.map((one) => one.heard) ?? [],
      portLabels: Object.fromEntries(
        links.map(({ ifname, ifalias, address: mac }) => [ifname, [ifalias, mac].flatMap((label) => label ?? [])]),
      ),
      portFaults: faultsOf(links),
      remarks: [
        ...(lists === undefined ? [unread("VLANs", questions.vlans)] : []),
        ...(received === undefined ? [unheard] : []),
      ],
    };
  };
  const readMacs = async (signal: AbortSignal): Promise<MacsRead> => {
    const macs = (await ask(addresses, signal)).get("macs");
    return macs === undefined
      ? { source: null, macs: [], remarks: [unread("MAC addresses", addresses.macs)] }
      : { source: "bridge fdb", macs: macsIn(macs), remarks: [] };
  };
  return {
    address,
    readPorts,
    readMacs,
    read: async (signal) => withMacs(await readPorts(signal), await readMacs(signal)),
    portOf: async (mac, vlan, signal) => {
      const isMeant = (one: { readonly mac: string; readonly vlan: number | null }): boolean =>
        one.mac === mac.toLowerCase() && (one.vlan ?? vlan) === vlan;
      return [...(await readMacs(signal)).macs].find(isMeant)?.port ?? undefined;
    },
    macOf: async (ip, signal) => {
      const output = await ask({ neighbour: `ip -j neigh show to ${shellWord(ip)}` }, signal);
      return parsed(output.get("neighbour"), neighbourSchema)?.[0]?.lladdr;
    },
  };
}

const neighbourSchema = z.array(z.object({ lladdr: z.string().optional() }));

const mark = "--trunkline--";
const noAddress = "00:00:00:00:00:00";

function silent(address: string, error: unknown): TrunklineError {
  return new TrunklineError("switch.silent", `${address} does not run commands: ${messageOf(error)}`, {
    hint: `Set up a login with a key and without questions, then test it with: ${commandLine`ssh ${address}`}`,
    cause: error,
  });
}

const unread = (what: string, command: string): SwitchRemark => ({
  message: `the switch shows no ${what}, so they are unknown`,
  fix: `allow the user to run: ${command}`,
});
const unheard: SwitchRemark = {
  message: "the switch shows no LLDP neighbours, because lldpd does not run or does not answer this user",
  fix: `start lldpd, and allow the user to run: ${listNeighbours}`,
};

function parsed<Schema extends z.ZodType>(text: string | undefined, schema: Schema): z.output<Schema> | undefined {
  return schema.safeParse(jsonIn(text)).data;
}

function jsonIn(text = ""): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Format: `/sys/class/net/swp1/speed:10000`. The value is -1 if the port is down. */
const speedsIn = (text = ""): ReadonlyMap<string, number> =>
  new Map([...text.matchAll(/\/net\/([^/]+)\/speed:(\d+)$/gm)].map(([, name = "", speed]) => [name, Number(speed)]));

function neighboursIn(
  text: string | undefined,
): readonly { readonly neighbour: SwitchNeighbour; readonly heard: DiscoveredNeighbour }[] | undefined {
  const seen = lldpcliNeighbors(jsonIn(text), { device: "", atMs: 0 });
  return seen?.map(({ protocol, where, mac, names, ports, roles }) => {
    const [system = ""] = names;
    return {
      neighbour: { protocol, localPort: where.port ?? null, chassis: mac ?? system, port: ports[0] ?? "", system },
      heard: { ports, isSwitch: roles.length === 0 ? null : roles.includes("bridge") },
    };
  });
}
