/** The meaning of a rule of Proxmox's HA manager (PVE::HA::Rules in pve-ha-manager), for its files and for its API. */
import type { Rule } from "./records/rule.ts";

export type ProxmoxRuleMeaning =
  | { readonly kind: "apart" | "together" | "on" | "off"; readonly level: Rule["level"] }
  /** A guess could turn the rule into its opposite. */
  | { readonly kind: "unknown"; readonly field: "type" | "affinity"; readonly why: string };

export function proxmoxRuleMeaning(type: string, affinity: string | undefined, isStrict: boolean): ProxmoxRuleMeaning {
  if (type !== "node-affinity" && type !== "resource-affinity")
    return { kind: "unknown", field: "type", why: `its type "${type}" is neither node-affinity nor resource-affinity` };
  // Node rules from before pve-ha-manager 5.2.5 have no affinity.
  const sign = affinity || (type === "node-affinity" ? "positive" : "");
  if (sign !== "positive" && sign !== "negative")
    return { kind: "unknown", field: "affinity", why: `its affinity "${sign}" is neither positive nor negative` };
  if (type === "resource-affinity") return { kind: sign === "negative" ? "apart" : "together", level: "must" };
  return { kind: sign === "negative" ? "off" : "on", level: isStrict ? "must" : "should" };
}
