/** Asks everything that judges "cut off" about the same generated networks. `./test long verdict` draws others. */
import { checkFabric, checkMoves, indexFabric, managedNicChecks } from "@trunkline/fabric";
import { checkMove } from "@trunkline/migration";
import { facts, nic, vm } from "@trunkline/migration/testing";
import { hostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { fabricReport } from "@trunkline/report";
import { expect, test } from "vitest";
import { networkAlarms } from "../managers/network-alarms.ts";
import { describeCluster, drawCluster, flooded, portsOf } from "./drawn-cluster.fixture.ts";
import type { DrawnCluster } from "./drawn-cluster.fixture.ts";
import { missingVlans } from "./network-problem.ts";
import * as fc from "fast-check";

const options = { numRuns: 150, plugins: [fc.unbiased()], endOnFailure: true };
const timeout = 1_500_000;
const clusters = fc.gen().map((draw) => drawCluster((limit) => draw(fc.nat, limit - 1)));
const targetsOf = ({ hosts, vms }: DrawnCluster) => hosts.filter((host) => host !== vms[0]);

/** Returns the worst certain result of each caller for the migration of vm0. */
function moveAnswers(drawn: DrawnCluster, target: string, unread?: string): readonly string[] {
  const { fabric, reading } = describeCluster(drawn, unread);
  const index = indexFabric(fabric);
  const nics = [nic({ vlans: [10], ...(drawn.isManaged && { network: "Web" }) })];
  return [
    checkMove(facts({ fabric, source: drawn.vms[0] ?? "", target, vm: vm({ name: "vm0", nics }) })).filter(
      ({ rule }) => rule === "vlan-trunked",
    ),
    checkMoves(index, [{ endpoint: "vm0", target }]).filter(
      ({ rule, certainty }) => rule === "vlan-path" && certainty === "yes",
    ),
    ...reading.vms
      .slice(0, drawn.isManaged ? 1 : 0)
      .map((one) => managedNicChecks(index, reading, one, hostName(target))),
  ].map((results) => ["block", "warn"].find((worst) => results.some(({ severity }) => severity === worst)) ?? "none");
}

function contradictions(drawn: DrawnCluster): readonly string[] {
  const { hosts, vms, gateway, isManaged } = drawn;
  const [source = ""] = vms;
  const { fabric, reading } = describeCluster(drawn);
  const [matrix] = fabricReport(fabric, { files: [], notes: [], places: new Map(), rows: new Map() }).clusters;
  const isCut = (host: string): boolean => matrix?.rows[0]?.cells[hosts.indexOf(host)]?.state === "cut";
  const findings = checkFabric(indexFabric(fabric)).filter(
    ({ rule, certainty }) => rule === "vlan-path" && certainty === "yes",
  );
  const world = { inventory: { hosts: hosts.map((name) => ({ name })) } } as unknown as World;
  const alarms = isManaged ? networkAlarms(fabric, reading, new Map()).alarms.map(({ id }) => id) : undefined;
  const claims = new Map<string, boolean>();
  for (const host of hosts) {
    claims.set(
      `frames of ${host}`,
      gateway === undefined || flooded(drawn, host).some((reached) => !reached.has(gateway)) === isCut(host),
    );
    claims.set(`fabric check of ${host}`, findings.some(({ subjects }) => subjects.includes(host)) === isCut(host));
    claims.set(`wake-up of ${host}`, missingVlans(fabric, world, hostName(host), [10]).includes(10) === isCut(host));
  }
  const hasRightAlarm = (id: string, host: string): boolean =>
    alarms === undefined || alarms.includes(id) === isCut(host);
  for (const [at, host] of vms.entries()) claims.set(`alarm of vm${at}`, hasRightAlarm(`vm-cut-off:vm${at}`, host));
  for (const target of targetsOf(drawn)) {
    const [answer, ...others] = moveAnswers(drawn, target);
    claims.set(
      `checks for ${target}`,
      others.every((other) => other === answer),
    );
    claims.set(
      `report for ${target}`,
      answer === (isCut(target) ? "block" : "none") || (isCut(source) && answer === "warn"),
    );
    claims.set(`alarm for ${target}`, isCut(source) || hasRightAlarm(`vm-at-risk:${target}`, target));
    const today = flooded(drawn, source).flatMap((reached) => [...reached]);
    const keepsAll = flooded(drawn, target).every((reached) => today.every((device) => reached.has(device)));
    claims.set(`lost frames on ${target}`, keepsAll || answer !== "none");
  }
  return [...claims].flatMap(([claim, holds]) => (holds ? [] : [claim]));
}

/** A gap is related to a block if the migration would be allowed without it. */
function liftedBlocks(drawn: DrawnCluster): readonly string[] {
  const repaired = (port: string): DrawnCluster => ({
    ...drawn,
    gaps: new Set([...drawn.gaps].filter((gap) => gap !== port)),
  });
  return targetsOf(drawn)
    .filter((target) => moveAnswers(drawn, target).includes("block"))
    .flatMap((target) =>
      portsOf(drawn.links)
        .filter((port) => !drawn.gaps.has(port) || moveAnswers(repaired(port), target).includes("block"))
        .filter((port) => moveAnswers(drawn, target, port).some((answer) => answer !== "block"))
        .map((port) => `to ${target} without ${port}`),
    );
}

test.each([
  ["checks, findings, report, managers, alarms and the check after a wake-up agree", contradictions],
  ["a block holds when an unrelated port cannot be read", liftedBlocks],
])("%s", { timeout }, async (_, violationsIn) => {
  await fc.assert(
    fc.property(clusters, (drawn) => {
      expect(violationsIn(drawn)).toEqual([]);
    }),
    options,
  );
});
