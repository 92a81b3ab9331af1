import { hasVlan, parseVlans, vlansIn } from "@trunkline/fabric";
import type { SpanningTree, VlanBits } from "@trunkline/fabric";
import { defined } from "@trunkline/model";
import type { IndentedPlatform } from "../text/platform.ts";
import type { Block } from "./blocks.ts";

const modes: ReadonlyMap<string, SpanningTree["mode"]> = new Map([
  ["pvst", "rpvst"],
  ["rapid-pvst", "rpvst"],
  ["rpvst", "rpvst"],
  ["mst", "mst"],
  ["mstp", "mst"],
  ["rstp", "rstp"],
  ["none", "off"],
]);

/** @param vlans the VLANs that the switch uses. Priorities of other VLANs are left out. */
export function spanningTreeOf(
  platform: IndentedPlatform,
  blocks: readonly Block[],
  vlans: readonly number[],
): SpanningTree {
  const own = blocks.filter(({ text }) => text.startsWith("spanning-tree"));
  const matches = (pattern: RegExp): readonly (readonly (string | undefined)[])[] =>
    own.flatMap(({ text }) => {
      const match = pattern.exec(text);
      return match === null ? [] : [match.slice(1)];
    });
  if (platform === "aos-cx" && !own.some(({ text }) => text === "spanning-tree")) return { mode: "off" };
  const mode =
    modes.get(matches(/^spanning-tree mode (\S+)/).at(-1)?.[0] ?? "") ??
    (platform === "eos" || platform === "aos-cx" ? "mst" : "rpvst");
  const costMethod = matches(/^spanning-tree pathcost method (short|long)$/).at(-1)?.[0] as SpanningTree["costMethod"];
  const priorities = matches(
    /^spanning-tree (?:(vlan|vlan-id|mst|instance) (\S+) )?(?:priority (\d+)|root (primary|secondary))/,
  ).flatMap(([scope, list = "0", number, root]) => {
    // AOS-CX counts in steps of 4096.
    const written = Number(number) * (platform === "aos-cx" ? 4096 : 1);
    const rootPriorities = platform === "eos" ? [8192, 16_384] : [24_576, 28_672];
    const priority = root === undefined ? written : (rootPriorities[root === "primary" ? 0 : 1] ?? 0);
    const ids = parseVlans(list.replace(/^0-/, "1-").replace(/^0,?/, "")) ?? 0n;
    const isOfVlans = scope?.startsWith("vlan") === true;
    return priority > 65_535 ? [] : [{ isOfVlans, ids, isCommon: !isOfVlans && list.startsWith("0"), priority }];
  });
  const common = priorities.findLast(({ isCommon }) => isCommon)?.priority;
  const priorityOf = (id: number, isVlan: boolean): number | undefined =>
    priorities.findLast(({ isOfVlans, ids }) => isOfVlans === isVlan && hasVlan(ids, id))?.priority;
  if (mode === "rpvst") {
    const byVlan = vlans.flatMap((vlan) => {
      const priority = priorityOf(vlan, true);
      return priority === undefined ? [] : [[vlan, priority] as const];
    });
    const isUniform = byVlan.length === vlans.length && new Set(byVlan.map(([, priority]) => priority)).size === 1;
    if (isUniform || byVlan.length === 0) return defined({ mode, priority: byVlan[0]?.[1], costMethod });
    return defined({ mode, priorityByVlan: Object.fromEntries(byVlan), costMethod });
  }
  const instances = (mode === "mst" ? [...instancesOf(own)] : []).map(([id, bits]) =>
    defined({ id, vlans: vlansIn(bits), priority: priorityOf(id, false) }),
  );
  return defined({ mode, priority: common, instances: instances.length === 0 ? undefined : instances, costMethod });
}

function instancesOf(blocks: readonly Block[]): ReadonlyMap<number, VlanBits> {
  const instances = new Map<number, VlanBits>();
  let mapped = 0n;
  for (const { text } of blocks.flatMap((block) => [block, ...block.children])) {
    const [, id = "0", list = ""] = /^(?:spanning-tree )?instance (\d{1,4}) vlans? (.*)$/.exec(text) ?? [];
    const bits = (parseVlans(list) ?? 0n) & ~mapped;
    if (Number(id) === 0 || Number(id) > 4094 || bits === 0n) continue;
    instances.set(Number(id), (instances.get(Number(id)) ?? 0n) | bits);
    mapped |= bits;
  }
  return instances;
}
