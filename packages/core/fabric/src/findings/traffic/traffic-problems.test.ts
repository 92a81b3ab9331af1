import { goodVerdict, verdictLabel } from "@trunkline/model";
import { expect, it } from "vitest";
import { indexFabric } from "../../fabric-index.ts";
import { parseFabricDocument } from "../../index.ts";
import { trafficProblems, withTrafficWarning } from "./traffic-problems.ts";

const fabric = parseFabricDocument(
  `
defaults: { capacity: 1G }
devices:
  - { name: h1, kind: host, ports: [{ name: up, trunk: [10] }] }
  - { name: sw, kind: switch, ports: [{ name: h1, trunk: [10] }] }
links:
  - { a: h1/up, b: sw/h1 }
`,
  "one link",
);

it.each([
  [{ fromABps: 5e8 }, "OK", undefined],
  [{ fromABps: 9.1e8 }, "Warning", "traffic fills 1 link up to 91 %"],
  [{ fromABps: 9.9e8, migrationsFromABps: 6e8 }, "OK", undefined],
  [{ fromABps: 9.9e8, migrationsFromABps: 0.7e8 }, "Warning", "traffic fills 1 link up to 92 %"],
] as const)("with a link at %o, the network reads %s and keeps its state", (load, label, warning) => {
  const measured = { ...load, fromBBps: 0, measuredAt: "2026-03-01T12:00:00.000Z" };
  const verdict = withTrafficWarning(
    { ...goodVerdict("no problems found"), warning: "an earlier one" },
    trafficProblems(indexFabric({ ...fabric, links: fabric.links.map((link) => ({ ...link, measured })) })),
  );
  expect([verdictLabel(verdict), verdict.warning, verdict.state]).toEqual([label, warning, "good"]);
});
