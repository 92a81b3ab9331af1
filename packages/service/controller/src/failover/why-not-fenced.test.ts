import { hostName } from "@trunkline/model";
import type { HostFailure, HostObservation, Snapshot } from "@trunkline/model";
import { expect, it } from "vitest";
import { whyNotFenced } from "./why-not-fenced.ts";

const host = hostName("h1");

/** @param silent names of the silent hosts. The cluster has six hosts. */
const snapshotOf = (silent: readonly string[], change: object = {}): Snapshot =>
  ({
    automation: { paused: false },
    hosts: ["h1", "h2", "h3", "h4", "h5", "h6"].map(
      (name) =>
        ({
          name: hostName(name),
          reach: { kind: silent.includes(name) ? "unreachable" : "up" },
          maintenance: "no",
        }) as HostObservation,
    ),
    ...change,
  }) as unknown as Snapshot;

const failure = (name: string, phase: HostFailure["phase"]): HostFailure =>
  ({ host: hostName(name), phase }) as HostFailure;

it("a host is fenced if it is the only silent one, runs VMs, no other host is being fenced, and automation is not paused", () => {
  const question = {
    host,
    snapshot: snapshotOf(["h1"]),
    failures: [failure("h1", "suspect")],
    vms: 3,
    isOffByOrder: () => false,
  };
  expect(whyNotFenced(question)).toBeNull();
  expect(whyNotFenced({ ...question, snapshot: snapshotOf(["h1", "h2"]) })).toContain("2 of 6 hosts do not answer");
  const other = [failure("h2", "fenced")];
  expect(whyNotFenced({ ...question, snapshot: snapshotOf(["h1", "h2"]), failures: other })).toBeNull();
  expect(whyNotFenced({ ...question, failures: [failure("h2", "fencing")] })).toContain("h2 is being cut");
  // Hosts that sleep are silent on purpose.
  const isOffByOrder = (name: string): boolean => name === "h2";
  expect(whyNotFenced({ ...question, snapshot: snapshotOf(["h1", "h2"]), isOffByOrder })).toBeNull();
  expect(whyNotFenced({ ...question, vms: 0 })).toContain("no VM ran on the host");
  const paused = { paused: true, by: "ann", reason: "work on the power", since: "" };
  expect(whyNotFenced({ ...question, snapshot: snapshotOf(["h1"], { automation: paused }) })).toContain("ann");
});
