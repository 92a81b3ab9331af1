/** Converts the rules of Proxmox's HA manager, and the groups that version 8 has instead. Pure. */
import { hostName, proxmoxRuleMeaning } from "@trunkline/model";
import type { ManagedRule, VmId } from "@trunkline/model";
import { wordsOf } from "./answers.ts";
import type { HaGroup, HaResource, HaRule } from "./answers.ts";

export interface HaConfig {
  readonly resources: readonly HaResource[];
  readonly rules: readonly HaRule[];
  readonly groups: readonly HaGroup[];
}

interface Cluster {
  /** By `vm:100` or `ct:200`. */
  readonly vms: ReadonlyMap<string, VmId>;
  /** Nodes that are online and not in maintenance. */
  readonly available: ReadonlySet<string>;
}

export function haRulesOf({ resources, rules, groups }: HaConfig, cluster: Cluster) {
  const staying = new Set(resources.filter(({ failback }) => failback === false).map(({ sid }) => sid));
  const ofGroups = groups.flatMap(({ group, nodes, restricted, nofailback }) => {
    const members = resources.filter((resource) => resource.group === group).map(({ sid }) => sid);
    const rule = { name: group, nodes, isStrict: restricted === true, isEnabled: true };
    return nodeRules(rule, members, () => nofailback !== true, cluster);
  });
  const unknown: string[] = [];
  const ofRules = rules.flatMap(({ rule: name, type, nodes = "", affinity, ...rule }): readonly ManagedRule[] => {
    const [members, isStrict] = [wordsOf(rule.resources), rule.strict === true];
    const isEnabled = rule.disable !== true && Object.keys(rule.errors ?? {}).length === 0;
    const vms = members.flatMap((sid) => cluster.vms.get(sid) ?? []);
    const meaning = proxmoxRuleMeaning(type, affinity, isStrict);
    if (meaning.kind === "unknown") {
      unknown.push(`the HA rule ${name} is left out, because ${meaning.why}`);
      return [];
    }
    const { kind, level } = meaning;
    if (kind === "apart" || kind === "together")
      return vms.length < 2 ? [] : [{ name, kind, level, vms, hosts: [], isEnabled }];
    if (vms.length === 0) return [];
    if (kind === "off")
      return [{ name, kind, level: "must", vms, hosts: prioritiesOf(nodes).map(({ node }) => node), isEnabled }];
    return nodeRules({ name, nodes, isStrict, isEnabled }, members, (sid) => !staying.has(sid), cluster);
  });
  return { rules: [...ofGroups, ...ofRules], unknown };
}

const prioritiesOf = (nodes: string) =>
  wordsOf(nodes).map((word) => {
    const [node = "", priority = "0"] = word.split(":");
    return { node: hostName(node), priority: Number(priority) };
  });

/** With failback, the HA manager moves a VM straight back to the best available nodes, so only they are allowed. */
function nodeRules(
  { name, nodes, isStrict, isEnabled }: { name: string; nodes: string; isStrict: boolean; isEnabled: boolean },
  members: readonly string[],
  failsBack: (sid: string) => boolean,
  { vms, available }: Cluster,
): readonly ManagedRule[] {
  const listed = prioritiesOf(nodes);
  const usable = listed.filter(({ node }) => available.has(node));
  const best = usable.filter(({ priority }) => usable.every((other) => other.priority <= priority));
  const isPreferring = (sid: string): boolean => best.length > 0 && failsBack(sid);
  const idsOf = (wanted: boolean): readonly VmId[] =>
    members.filter((sid) => isPreferring(sid) === wanted).flatMap((sid) => vms.get(sid) ?? []);
  const [returning, others] = [idsOf(true), idsOf(false)];
  const rules: readonly ManagedRule[] = [
    {
      name,
      kind: "on",
      level: "must",
      vms: returning,
      hosts: best.map(({ node }) => node),
      isEnabled,
      preference: { nodes: listed, isStrict },
    },
    {
      name: returning.length === 0 ? name : `${name}-without-failback`,
      kind: "on",
      level: isStrict ? "must" : "should",
      vms: others,
      hosts: listed.map(({ node }) => node),
      isEnabled,
    },
  ];
  return rules.filter((rule) => rule.vms.length > 0);
}
