/** Reads class maps, policy maps and the policies that apply to a whole switch or to VLANs. */
import { parseVlans } from "@trunkline/fabric";
import type { QosConfig, QosRule } from "../switch-config.ts";
import type { Line } from "../text/saved-lines.ts";
import type { Block } from "./blocks.ts";

export function servicePolicyIn(text: string): { readonly name: string; readonly direction: string } | undefined {
  const [, direction, name] = /^service-policy (?:type \S+ )?(input|output) (?:type \S+ )?(\S+)/.exec(text) ?? [];
  return direction === undefined || name === undefined ? undefined : { name, direction };
}

export function qosOf(blocks: readonly Block[]): QosConfig {
  const qos: QosConfig = { classes: new Map(), policies: new Map(), applied: [] };
  for (const { text, children } of blocks) {
    const [, kind, mode, name = ""] =
      /^(class|policy)-map (?:type (?:qos|queuing|quality-of-service) )?(match-a\w+ )?(\S+)$/.exec(text) ?? [];
    if (kind === "policy") qos.policies.set(name, [...(qos.policies.get(name) ?? []), ...rulesIn(children)]);
    if (kind === "class" && !text.includes(" queuing "))
      qos.classes.set(name, {
        needsAll: mode !== "match-any ",
        conditions: children.flatMap((child) => /^match (.*)$/.exec(child.text)?.[1] ?? []),
      });
    const [scope, list] = /^(?:system qos|vlan configuration (.*))$/.exec(text) ?? [];
    if (scope !== undefined)
      for (const policy of children.flatMap((child) => servicePolicyIn(child.text) ?? []))
        qos.applied.push({ ...policy, vlans: list === undefined ? undefined : parseVlans(list) });
  }
  return qos;
}

function rulesIn(lines: readonly Line[]): readonly QosRule[] {
  const rules: QosRule[] = [];
  for (const { text } of lines) {
    const className = /^class (?:type \S+ )?(\S+)$/.exec(text)?.[1];
    if (className !== undefined) rules.push({ className });
    const rule = rules.at(-1);
    if (rule === undefined) continue;
    if (/^(?:priority|bandwidth)\b/.test(text)) rule.hasShare = true;
    // A policer that only marks the excess, and a nested policy, give no rate that is certain.
    if (/^service-policy |(?:exceed|violate)(?:-action)? (?!drop)| pir /.test(text)) rule.limit = "unknown";
    else if (/^(?:police|shape) /.test(text)) rule.limit = limitIn(text);
  }
  return rules;
}

function limitIn(text: string): QosRule["limit"] {
  const [, percent, amount, unit = ""] =
    /^\S+ (?:cir |rate |average )?(percent )?(\d+(?:\.\d+)?) ?([kmg])?(?:bps)?(?: |$)/i.exec(text) ?? [];
  if (amount === undefined || text.includes("pps")) return "unknown";
  return percent === undefined
    ? { bps: Number(amount) * 1000 ** ["", "k", "m", "g"].indexOf(unit.toLowerCase()) }
    : { percent: Number(amount) };
}
