import { z } from "zod";
import { run } from "../process/run.ts";
import { parseMacTable } from "../world/counters.ts";

export type BridgePort = {
  readonly name: string;
  readonly ifIndex: number;
  readonly tagged: readonly number[];
  readonly untagged: number | undefined;
};

export type LearnedMac = { readonly mac: string; readonly vlanId: number; readonly port: string };

export type BridgeState = { readonly ports: readonly BridgePort[]; readonly macs: readonly LearnedMac[] };

export const sourceSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("open-vswitch"), bridge: z.string(), database: z.string(), control: z.string() }),
  z.object({
    kind: z.literal("linux-bridges"),
    bridges: z.array(z.object({ name: z.string(), vlanId: z.int() })),
  }),
]);
export type BridgeSource = z.output<typeof sourceSchema>;

export async function readBridge(source: BridgeSource): Promise<BridgeState> {
  if (source.kind === "linux-bridges") {
    const [links, macs] = await Promise.all([
      run(["ip", "-json", "link", "show"]),
      run(["bridge", "-json", "fdb", "show"]),
    ]);
    return linuxState(source.bridges, links, macs);
  }
  const vsctl = async (...words: readonly string[]): Promise<string> =>
    await run(["ovs-vsctl", `--db=${source.database}`, "--timeout=5", "--format=json", ...words]);
  const [names, ports, interfaces, macs] = await Promise.all([
    vsctl("list-ports", source.bridge),
    vsctl("--columns=name,tag,trunks,vlan_mode", "list", "port"),
    vsctl("--columns=name,type,ifindex,ofport", "list", "interface"),
    run(["ovs-appctl", "-t", source.control, "fdb/show", source.bridge]),
  ]);
  return openVswitchState({ names: names.split("\n"), ports, interfaces, macs });
}

/** OVSDB prints optional values as a set or as a single value (RFC 7047, 5.1). */
const numbers = z.union([
  z.number().transform((one) => [one]),
  z.tuple([z.literal("set"), z.array(z.number())]).transform(([, all]) => all),
]);
const text = z.union([z.string(), z.tuple([z.literal("set"), z.array(z.string())]).transform(([, [one = ""]]) => one)]);
const portRows = z.object({ data: z.array(z.tuple([z.string(), numbers, numbers, text])) });
const interfaceRows = z.object({ data: z.array(z.tuple([z.string(), z.string(), numbers, numbers])) });

/** VLAN 4095 is reserved (IEEE 802.1Q, 9.6). The lab uses it for "no VLAN". */
const isVlan = (id: number): boolean => id > 0 && id < 4_095;

export function openVswitchState(output: {
  readonly names: readonly string[];
  readonly ports: string;
  readonly interfaces: string;
  readonly macs: string;
}): BridgeState {
  const interfaces = interfaceRows.parse(JSON.parse(output.interfaces)).data;
  // Leave out tunnels and internal ports, which cannot have cables.
  const cabled = new Map(
    interfaces.flatMap(([name, type, [ifIndex]]) =>
      (type === "" || type === "system") && ifIndex !== undefined ? [[name, ifIndex]] : [],
    ),
  );
  const rows = portRows.parse(JSON.parse(output.ports)).data.filter(([name]) => output.names.includes(name));
  // A trunk without a list carries all VLANs. The switch's VLANs are those that any port names.
  const known = [...new Set(rows.flatMap(([, tag, trunks]) => [...tag, ...trunks]))].filter(isVlan);
  const ports = rows.flatMap(([name, [tag], trunks, mode]): readonly BridgePort[] => {
    const ifIndex = cabled.get(name);
    if (ifIndex === undefined) return [];
    if (tag !== undefined && (mode === "" || mode === "access"))
      return [{ name, ifIndex, tagged: [], untagged: isVlan(tag) ? tag : undefined }];
    const carried = (trunks.length === 0 ? known : trunks).filter(isVlan);
    const native = mode.startsWith("native-") ? tag : undefined;
    const untagged = mode === "native-untagged" ? native : undefined;
    const tagged = [...new Set([...carried, ...(native === undefined ? [] : [native])])].filter(
      (id) => id !== untagged,
    );
    return [{ name, ifIndex, tagged, untagged }];
  });
  // Port numbers are unique only per bridge, and the underlay has its own bridge.
  const numbered = new Map(
    interfaces.flatMap(([name, , , [number]]) => (output.names.includes(name) ? [[String(number), name]] : [])),
  );
  const macs = parseMacTable(output.macs, numbered).filter(({ port }) => ports.some(({ name }) => name === port));
  return { ports, macs };
}

const linkRows = z.array(z.object({ ifindex: z.int(), ifname: z.string(), master: z.string().optional() }));
const fdbRows = z.array(
  z.object({ mac: z.string(), ifname: z.string(), master: z.string().optional(), state: z.string().optional() }),
);

export function linuxState(
  bridges: readonly { readonly name: string; readonly vlanId: number }[],
  links: string,
  macs: string,
): BridgeState {
  const vlans = new Map(bridges.map(({ name, vlanId }) => [name, vlanId]));
  const ports = linkRows.parse(JSON.parse(links)).flatMap(({ ifindex, ifname, master }): readonly BridgePort[] => {
    const untagged = vlans.get(master ?? "");
    return untagged === undefined ? [] : [{ name: ifname, ifIndex: ifindex, tagged: [], untagged }];
  });
  const learned = fdbRows.parse(JSON.parse(macs)).flatMap(({ mac, ifname, master, state }): readonly LearnedMac[] => {
    const vlanId = vlans.get(master ?? "");
    return vlanId === undefined || state === "permanent" ? [] : [{ mac, vlanId, port: ifname }];
  });
  return { ports, macs: learned };
}
