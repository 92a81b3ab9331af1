/** Checks of VMs that leave a host whose switch port lacks their VLAN. */
import { expect, test } from "vitest";
import { parseFabricDocument } from "../document/parse.ts";
import { indexFabric } from "../fabric-index.ts";
import { checkMoves } from "./check.ts";
import type { FindingOptions } from "./policy.ts";

/** The switch ports of h1 and h3 lack the VLAN of the VMs. */
const document = `
segments:
  - { name: web, vlan: 120, subnets: [10.1.120.0/24] }
  - { name: db, vlan: 130 }
devices:
  - { name: h1, kind: host, ports: [{ name: up0, trunk: [web, db] }] }
  - { name: h2, kind: host, ports: [{ name: up0, trunk: [web, db] }] }
  - { name: h3, kind: host, ports: [{ name: up0, trunk: [web, db] }] }
  - name: sw
    kind: switch
    ports: [{ name: Eth1, trunk: [db] }, { name: Eth2, trunk: [web, db] }, { name: Eth3, trunk: [db] }]
links:
  - { a: h1/up0, b: sw/Eth1 }
  - { a: h2/up0, b: sw/Eth2 }
  - { a: h3/up0, b: sw/Eth3 }
endpoints:
  - { name: web01, device: h1, nics: [{ segment: web, addresses: [10.1.120.11] }] }
  - { name: web02, device: h1, nics: [{ segment: web, addresses: [10.1.120.12] }] }
  - { name: web03, device: h2, nics: [{ segment: web, addresses: [10.1.120.13] }] }
`;

const blocksOf = (text: string, target: string, options: FindingOptions): readonly string[] =>
  checkMoves(indexFabric(parseFabricDocument(text, "fabric.yaml")), [{ endpoint: "web01", target }], options)
    .filter(({ rule, severity }) => rule === "vlan-path" && severity === "block")
    .map(({ message }) => message);

test.each([
  ["without flows", document],
  ["with a flow to a VM of the same host", `${document}flows: [{ name: sync, from: web01, to: web02, rate: 1M }]\n`],
])("VMs may leave a host that is cut off one by one, %s", (_, text) => {
  expect(blocksOf(text, "h2", {})).toEqual([]);
  expect(blocksOf(text, "h3", {})).toEqual([expect.stringContaining("web01 on h3 would be cut off")]);
  expect(blocksOf(text, "h2", { failedHost: "h1" })).toEqual([]);
});

test("a VM of a failed host that was cut off does not restart on another host that is cut off", () => {
  expect(blocksOf(document, "h3", { failedHost: "h1" })).toContainEqual(
    expect.stringContaining("web01 on h3 would be cut off from h2"),
  );
});

test.each(["[db]", "[web, db]"])(
  "a target without the VLAN blocks if only the failed host has members (%s)",
  (vlans) => {
    const text = document.replace(/.*web03.*\n/, "").replace("Eth1, trunk: [db]", `Eth1, trunk: ${vlans}`);
    expect(blocksOf(text, "h3", { failedHost: "h1" })).toEqual([expect.stringContaining("missing on sw/Eth3")]);
    expect(blocksOf(text, "h2", { failedHost: "h1" })).toEqual([]);
  },
);

test("the only VM of a host that is cut off has nothing to lose", () => {
  const alone = document.replace(/.*web02.*\n/, "");
  expect(blocksOf(alone, "h2", {})).toEqual([]);
  expect(blocksOf(alone, "h3", {})).toEqual([]);
});
