import { hostName } from "@trunkline/model";
import type { ManagerReading } from "@trunkline/model";
import { expect, test } from "vitest";
import { preventions } from "./prevention.ts";

/** The VM 1 on h1 is at risk on the given hosts. */
function adviceOf(parts: object, risky = ["h3"], isHaManaged = true): string {
  const reading = {
    product: "proxmox",
    version: "9.2.11",
    cluster: "Ann's",
    rules: [],
    hosts: ["h1", "h2", "h3"].map((name) => ({ name })),
    vms: ["1", "2", "3"].map((key) => ({ id: key, key, name: `vm${key}`, host: `h${key}`, isHaManaged })),
    ...parts,
  } as unknown as ManagerReading;
  return preventions(
    reading,
    risky.map((host) => ({ host: hostName(host), vms: reading.vms.slice(0, 1) })),
  )
    .map(({ text }) => text)
    .join("\n");
}

const ruled = (kind: string, vms: readonly string[], hosts: readonly string[] = []) => ({
  rules: [{ name: "old", kind, level: "must", vms, hosts, isEnabled: true }],
});

test.each<[object, RegExp]>([
  [{}, /rules add node-affinity trunkline-1-off-h3 --resources vm:1 --nodes h1,h2 --strict 1$/],
  [{ version: "8.4.1" }, /groupadd (\S+) --nodes h1,h2 --restricted 1 && ha-manager set vm:1 --group \1$/],
  [ruled("apart", ["1", "2"]), /rules add/],
  [ruled("apart", ["1", "2", "3"]), /^No new rule.*too few nodes for old$/],
  [ruled("on", ["1"], ["h1", "h3"]), /^No new rule.*change old to forbid h3$/],
  [ruled("together", ["1", "3"]), /^No new rule.*it would move vm3$/],
  [{ product: "vsphere", ...ruled("on", ["1"], ["h1", "h3"]) }, /-Cluster 'Ann''s' -VMHost 'h3';.*MustNotRunOn$/],
  [{ product: "vsphere", ...ruled("on", ["1"], ["h3"]) }, /^No new rule.*contradict old$/],
])("prints a rule only if it fits %j", (parts, text) => {
  expect(adviceOf(parts)).toMatch(text);
});

test("prints one rule for all hosts, and none for a guest that HA does not move", () => {
  expect(adviceOf({}, ["h2", "h3"])).toMatch(/^[^\n]*no other node[^\n]*--nodes h1 --strict 1$/);
  expect(adviceOf({}, ["h3"], false)).toBe("");
});
