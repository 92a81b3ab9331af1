import { flowPath, indexFabric, parseFabricDocument, placementOf } from "@trunkline/fabric";
import { expect, it } from "vitest";
import { findingsOf } from "../fabric/findings-of.ts";
import { findingLines, moveFindingLines, pathView } from "./fabric-text.ts";
import { terminalText } from "./lines.ts";

const fabric = parseFabricDocument(
  `
segments: [{ name: web, vlan: 10 }]
devices:
  - { name: h1, kind: host, ports: [{ name: up0, trunk: [web] }] }
  - { name: h2, kind: host, ports: [{ name: up0, trunk: [web] }] }
links: [{ a: h1/up0, b: h2/up0, latency: 20us }]
endpoints:
  - { name: vm1, device: h1, nics: [{ segment: web }] }
  - { name: vm2, device: h2, nics: [{ segment: web }] }
`,
  "fabric.yaml",
);

it("the JSON of a path has the fields in docs/reference/cli.md, and `ways` with the same content as `paths`", () => {
  const flow = { name: "vm1 to vm2", from: "vm1", to: "vm2", rateBps: 0 };
  const view = pathView(flowPath(indexFabric(fabric), flow, placementOf([])));
  expect(view).toMatchObject({
    forward: [{ name: "vm1" }, { name: "vm2" }],
    reverse: [{ name: "vm2" }, { name: "vm1" }],
    crossings: { "h1/up0--h2/up0": { forward: 1, reverse: 1 } },
    latencyMs: 0.04,
    isAsymmetric: "no",
    siteCrossings: { forward: 0, reverse: 0 },
    paths: { forward: { kind: "known" }, reverse: { kind: "known" } },
  });
  expect(view.ways).toEqual(view.paths);
});

it("the settings of a fix are printed once, even if several findings need them", () => {
  const found = findingsOf(
    parseFabricDocument(
      `
segments: [{ name: web, vlan: 10 }]
devices:
  - { name: h1, kind: host, ports: [{ name: up0, trunk: [web] }] }
  - { name: h2, kind: host, ports: [{ name: up0, trunk: [web] }] }
  - { name: sw1, kind: switch, platform: eos, ports: [{ name: Ethernet1, trunk: [web] }, { name: Ethernet2, trunk: [20] }] }
links: [{ a: h1/up0, b: sw1/Ethernet1 }, { a: h2/up0, b: sw1/Ethernet2 }]
endpoints:
  - { name: vm1, device: h1, nics: [{ segment: web }] }
  - { name: vm2, device: h2, nics: [{ segment: web }] }
`,
      "fabric.yaml",
    ),
    [],
  );
  const text = terminalText(findingLines(found));
  expect(found.filter(({ fix }) => fix?.includes("allowed vlan add 10") === true).length).toBeGreaterThan(1);
  expect(text.split("allowed vlan add 10")).toHaveLength(2);
  const first = found.find(({ fix }) => fix?.includes("allowed vlan add 10") === true);
  expect(text).toContain(`fix: as above for: ${first?.message}`);
});

it("the findings of a move come first, and the findings of the current network follow under a heading", () => {
  const findings = findingsOf(fabric, [{ endpoint: "vm1", target: "h2" }]);
  expect(findings.map(({ rule, isAboutMove }) => [rule, isAboutMove])).toContainEqual(["single-point", false]);
  const [caused, others] = terminalText(moveFindingLines(findings)).split(
    "problems that also exist without the migration:",
  );
  expect(caused).toContain("move-network");
  expect(caused).not.toContain("single-point");
  expect(others).toContain("single-point");
});
