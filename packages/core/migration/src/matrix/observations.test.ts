import { hostName, vmId } from "@trunkline/model";
import { expect, test } from "vitest";
import { reachOf, withObservation } from "./observations.ts";
import type { Observation, RecordedObservation } from "./observations.ts";

type Seen = Partial<Observation>;

const [h1, h2, h3] = [hostName("h1"), hostName("h2"), hostName("h3")];
const web = vmId("6f1d9d1e-1111-4222-8333-abcdefabcdef");
const lost: Seen = { state: "missing" };
const ofCluster: Seen = { by: "cluster", peers: [h3] };

/** By default, the packets of a VM on h1 have passed, one second after the observation before. */
const cellOf = (...all: readonly Seen[]): readonly RecordedObservation[] =>
  all
    .map((one, at): Observation => {
      const testedAt = new Date(at * 1_000).toISOString();
      return { network: "lan", host: h2, peers: [h1], by: "vm", state: "ok", message: "", testedAt, ...one };
    })
    .map((one) => ({ ...one, order: Date.parse(one.testedAt) }))
    .reduce(withObservation, []);

test.each<[string, Seen, Seen, string | undefined]>([
  ["the same test", lost, {}, "ok"],
  ["the test of all hosts, without the failed source", lost, ofCluster, undefined],
  ["frames of another host", lost, { peers: [h3] }, "missing"],
  ["doubt", lost, { ...ofCluster, state: "unknown" }, "missing"],
  ["a test that began before it", { ...lost, testedAt: "1971" }, {}, "missing"],
  ["the other direction", { ...lost, direction: "out" }, { direction: "in" }, "missing"],
  ["small frames, if large ones were lost", { ...lost, bytes: 9_000 }, {}, "missing"],
  ["large frames", { ...lost, bytes: 9_000 }, { bytes: 9_000 }, "ok"],
  ["the bond as a whole, if one member lost frames", { ...lost, cables: ["eth1"] }, ofCluster, "missing"],
  ["another member", { ...lost, cables: ["eth1"] }, { cables: ["eth0"] }, "missing"],
  ["all members", { ...lost, cables: ["eth1"] }, {}, "ok"],
  ["a VLAN of the guest", lost, { tag: 40 }, "missing"],
  ["ports that never lacked the VLAN", lost, { by: "ports", peers: [] }, "missing"],
  ["ports that lacked it then", { ...lost, doPortsLack: true }, { by: "ports", peers: [] }, undefined],
  ["the host's own reading, if frames were lost", lost, { by: "host", peers: [] }, "missing"],
  ["the host's own reading, if it lacked the bridge", { ...lost, by: "host" }, { by: "host", peers: [] }, undefined],
])("a loss followed by %s", (_, loss, later, state) => {
  expect(reachOf(cellOf(loss, later), { from: h1, bytes: 9_000 })?.state).toBe(state);
});

test("a loss counts only for the VMs that it concerns", () => {
  const cell = cellOf(ofCluster, { ...lost, bytes: 9_000 }, { ...lost, vm: web, isOnlyForVm: true });
  const questions = [{}, { bytes: 1_500 }, { bytes: 9_000 }, { vm: web }];
  expect(questions.map((question) => reachOf(cell, question)?.state)).toEqual(["ok", "ok", "missing", "missing"]);
});

test("a host that can no longer be tested is not ok, and its next loss is that of a network which has worked", () => {
  const doubt: Seen = { by: "cluster", state: "unknown", peers: [] };
  expect(reachOf(cellOf(ofCluster, doubt))?.state).toBe("unknown");
  const loss = { ...ofCluster, ...lost };
  expect(reachOf(cellOf(ofCluster, doubt, loss, loss))?.hasWorked).toBe(true);
  expect(reachOf(cellOf(loss, loss))?.hasWorked).toBe(false);
});

test("repeated tests take no further room", () => {
  const round = [ofCluster, {}, { ...lost, bytes: 9_000 }];
  expect(cellOf(...round, ...round, ...round)).toHaveLength(3);
});
