import { rangeText } from "./vlan-sets.ts";
import type { PortVlans } from "../ports.ts";

export function vlansText(vlans: PortVlans): string {
  switch (vlans.kind) {
    case "access":
      return `access ${vlans.tag}`;
    case "trunk": {
      const list = vlans.trunks === "all" ? "all" : vlans.trunks.length === 0 ? "none" : rangeText(vlans.trunks);
      const { untagged = [] } = vlans;
      return `trunk ${list}${nativeText(vlans)}${untagged.length === 0 ? "" : `, sends ${rangeText(untagged)} untagged`}`;
    }
    case "unknown":
      return `unknown (${vlans.why})`;
  }
}

export const nativeText = ({ native, isNativeTagged }: Extract<PortVlans, { readonly kind: "trunk" }>): string =>
  native === undefined ? "" : `, native ${native}${isNativeTagged === true ? " with its tag" : ""}`;
