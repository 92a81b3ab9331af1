/** Removes or changes each line about one VLAN on one switch of each public design. */
import { expect, test } from "vitest";
import { editResults, reporterFor } from "./line-edits.fixture.ts";
import { hasDesigns, readDesigns } from "./public-designs.fixture.ts";

/** The edits after which a VM keeps its VLAN and its gateway, by reason. The list is model-labelled. */
const harmless: Readonly<Record<string, RegExp>> = {
  "it is only a label": /> (?:name|description) /,
  "a trunk without a list carries all VLANs": /^remove: .*> switchport trunk allowed vlan/,
  "an SVI of EOS is enabled by default": /^remove: interface Vlan11 > no shutdown/,
  "NX-OS defines the VLAN in a list and again in its block": /: vlan (?:1,101-105|101)(?: =>|$)/,
  "a route distinguisher need not be equal": /^change: .*> rd /,
  "a router may have any free address in the subnet":
    /^change: .* ip address [\d.]+\/24 => (?:net add vlan 10 )?ip address/,
  "the virtual address of Cumulus has its own subnet": /: net add vlan 10 ip address /,
  "NCLU derives it from other lines": /: net add (?:vlan 10 vlan-(?:id|raw-device)|bridge bridge (?:ports|vids))/,
  "it only limits flooding, redirects or BPDUs": /redirects|igmp|arp-nd-suppress|learning off|stp (?:port)?bpdu/,
  "routing beyond the gateway is listed as never checked": / ospf |pim-sparse|vxlan vrf /,
};

test.skipIf(!hasDesigns).each([
  ["eos-two-sites", 11, /dc1-leaf2a/],
  ["eos-undefined-vlans", 120, /LEAF2A/],
  ["eos-mlag", 10, /LEAF1/],
  ["nxos-vpc-hsrp", 101, /01/],
  ["aoscx-vsx", 101, /core1-1/],
  ["cumulus-clag", 10, /leaf1/],
  ["junos-esi", 400, /leaf1/],
])(
  "%s: each edit of VLAN %i is a problem in its file, unknown or harmless",
  { timeout: 1_500_000 },
  (name, vlan, edited) => {
    // The virtual labs leave no room for the header of VXLAN on their routed links.
    const design = (readDesigns().get(name) ?? []).map((file) =>
      name.startsWith("eos")
        ? { ...file, text: `interface defaults\n   mtu 9214\n!\n${file.text.replaceAll(/^ +mtu 1500\n/gm, "")}` }
        : file,
    );
    const healthy = reporterFor(design, vlan)(design);
    expect(healthy.problems.filter(({ severity, rule }) => severity !== "info" && rule !== "single-point")).toEqual([]);
    expect(new Set(healthy.clusters[0]?.rows[0]?.cells.map(({ state }) => state))).toEqual(new Set(["ok"]));
    const results = editResults(design, vlan, edited);
    expect(results.map(({ result }) => result)).toContain("problem");
    expect(
      results.filter(
        ({ edit, result }) => result === "unnoticed" && !Object.values(harmless).some((one) => one.test(edit)),
      ),
    ).toEqual([]);
  },
);
