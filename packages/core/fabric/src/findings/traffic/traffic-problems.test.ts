import { goodVerdict, verdictLabel } from "@trunkline/model";
import { expect, it } from "vitest";
import { indexFabric } from "../../fabric-index.ts";
import { emptyFabric } from "../../fabric.ts";
import { trafficProblems, withTrafficWarning } from "./traffic-problems.ts";

it.each([
  [{ bps: 5e8, ratio: 0.5 }, "OK", undefined],
  [{ bps: 9.1e8, ratio: 0.91 }, "Warning", "traffic fills 1 link up to 91 %"],
  [{ bps: 9.1e8, ratio: 0.91, hasMigration: true }, "Warning", "migrations fill 1 link up to 91 %"],
] as const)("with a link at %o, the network reads %s and keeps its state", (bToA, label, warning) => {
  const link = { id: "l", a: "h1", b: "sw", isUp: true, capacityBps: 1e9, aToB: { bps: null, ratio: null }, bToA };
  const verdict = withTrafficWarning(
    { ...goodVerdict("no problems found"), warning: "an earlier one" },
    trafficProblems(indexFabric(emptyFabric), [link]),
  );
  expect([verdictLabel(verdict), verdict.warning, verdict.state]).toEqual([label, warning, "good"]);
});
