/** Every scenario in the repository must keep the invariants and meet its `expected.yaml`. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { expectationsSchema, forbiddenMoves } from "./expectations.ts";
import { firstDifference } from "./first-difference.ts";
import { playScenario } from "./play-scenario.ts";
import { readScenario } from "./read-scenario.ts";

const root = join(import.meta.dirname, "../bundled");

describe("scenarios", () => {
  it.each(readdirSync(root))("%s", async (name) => {
    const scenario = readScenario(join(root, name));
    expect(scenario.expected?.states.length).toBeGreaterThan(0);
    const { violations, unmet } = await playScenario(scenario, { expected: scenario.expected });
    expect({ violations, unmet }).toEqual({ violations: [], unmet: [] });
  });

  it("report each expectation that is not met, with its time", async () => {
    const expected = expectationsSchema.parse({
      states: [
        { at: "09:20", vms: { "db-1": "ada", "db-2": null }, rules: { "licence-of-ada": "kept", missing: "kept" } },
        { vmCounts: { grace: 1 }, hosts: { ada: "off" }, migrations: 1 },
      ],
      neverMoved: ["db-2"],
      neverTargets: ["grace"],
      noReturnMinutes: 30,
    });
    const { unmet } = await playScenario(readScenario(join(root, "conflicting-rules")), { expected });
    expect(unmet).toEqual([
      "09:20 host of db-1: expected ada, found grace",
      "09:20 host of db-2: expected nowhere, found ada",
      "09:20 rule licence-of-ada: expected kept, found suspended",
      "09:20 rule missing: expected kept, found none",
      "09:40 VMs on grace: expected 1, found 0",
      "09:40 host ada: expected off, found open",
      "09:40 migrations: expected 1, found 2",
      "grace must never be a target, but db-1 was migrated there",
      "db-1 returned to ada within 30 minutes",
    ]);
    const move = { atMs: 0, vm: "db-2", source: "grace", target: "ada" };
    expect(forbiddenMoves(expected, [move])).toEqual(["db-2 must never migrate, but was migrated to ada"]);
  });

  it("keep hosts on if it is unknown whether these serve other machines", async () => {
    const scenario = readScenario(join(root, "storage-hosts-stay-on"));
    const hosts = scenario.cluster.hosts.map((host) => ({ ...host, serves: undefined }));
    const { log } = await playScenario({ ...scenario, cluster: { ...scenario.cluster, hosts } });
    expect(log.filter((line) => /putting to sleep|turn off|is asleep/.test(line))).toEqual([]);
  });

  it("with an unexpected log report the first line that differs", () => {
    expect(firstDifference(["a", "b"], "a\nb\n")).toBeNull();
    expect(firstDifference(["a", "b"], undefined)).toBeNull();
    expect(firstDifference(["a", "c"], "a\nb\n")).toMatch(/^line 2 differs[^]*expected {2}b[^]*actual {4}c$/);
    expect(firstDifference(["a"], "a\nb\n")).toMatch(/expected {2}b[^]*actual {4}the end$/);
  });

  it("report all errors in a file at once", () => {
    const folder = mkdtempSync(join(tmpdir(), "scenario-"));
    const cluster = {
      about: "x",
      begins: "10:00",
      ends: "09:00",
      hosts: [{ name: "ada", cpuThreads: 8, memoryMiB: 1024 }],
      vms: [{ name: "web", host: "grace", vcpus: 1, memoryMiB: 512, cpuDemand: 1 }],
    };
    try {
      writeFileSync(join(folder, "cluster.yaml"), JSON.stringify(cluster));
      writeFileSync(join(folder, "events.yaml"), JSON.stringify([{ at: "12:00", kind: "host-fails", host: "eve" }]));
      writeFileSync(join(folder, "expected.yaml"), JSON.stringify({ states: [{ at: "13:00" }], neverMoved: ["db"] }));
      expect(() => readScenario(folder)).toThrow(
        /ends at 09:00[^]*the host of web: there is no grace[^]*12:00 host-fails: the scenario lasts[^]*there is no eve/,
      );
      expect(() => readScenario(folder)).toThrow(/expected.yaml: the state at 13:00[^]*expected.yaml: there is no db/);
      writeFileSync(join(folder, "cluster.yaml"), JSON.stringify({ ...cluster, begins: "ten", hosts: [] }));
      expect(() => readScenario(folder)).toThrow(/begins: a time of the day[^]*hosts: /);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
