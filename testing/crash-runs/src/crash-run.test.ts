/**
 * Kills the controller at every state change, before and after each call, and in random runs with other faults.
 * A failure prints the command that repeats the run.
 */
import { SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { describe, expect, it } from "vitest";
import type { MoveOptions } from "@trunkline/model";
import { afterFinish, crashRun, guestEnds } from "./crash-run.ts";
import type { InjectedFault } from "./crash-run.ts";
import { crashRuns } from "./crash-runs.ts";
import { killPointsAt } from "./kill-points.fixture.ts";
import { danglingNames, withRenamedBridge } from "./other-names.ts";

/** `./test long` runs thousands. */
const runs = 100;
const timeoutMs = 300_000;

describe("a controller that is killed at random moments", () => {
  it(
    "violates no invariant",
    async () => {
      const { violations, metrics } = await crashRuns(1, runs);
      const failures = violations.map(
        ({ seed, law, message }) => `${law}: ${message}\n  trunkline simulate crash-anywhere --seed ${seed}`,
      );
      expect(failures).toEqual([]);
      expect(metrics.moves).toBeGreaterThan(runs);
    },
    timeoutMs,
  );

  it("records that a VM that is off runs nowhere, although it already was on the target", async () => {
    expect((await crashRun(661)).violations).toEqual([]);
  });

  it("keeps checkpoints that were restored while the next migration was checked", async () => {
    expect((await crashRun(120)).violations).toEqual([]);
  });

  it("behaves the same with the same seed", async () => {
    const [once, again] = [await crashRun(7), await crashRun(7)];
    expect(again).toEqual(once);
    expect((await crashRun(8)).story).not.toEqual(once.story);
  });

  it("is not tested with further seeds after the time is over", async () => {
    expect((await crashRuns(1, 5, "crash-anywhere", () => true)).seeds).toBe(1);
    expect((await crashRuns(1, 2)).seeds).toBe(2);
  });

  it("would be detected if its record contained the wrong host", async () => {
    const { violations } = await crashRun(3, { driver: "client", injectedFault: "none", killPoints: [], lies: true });
    expect(violations.map(({ law }) => law)).toEqual(["untrue"]);
  });

  it("would be detected if it lost the snapshots of a VM", async () => {
    const { violations } = await crashRun(3, {
      driver: "client",
      injectedFault: "none",
      killPoints: [],
      forgets: true,
    });
    expect(new Set(violations.map(({ law }) => law))).toEqual(new Set(["lost-description"]));
  });
});

describe("a controller that is killed around Finish", () => {
  const stage = { driver: "client", injectedFault: "none" } as const;

  it.each(guestEnds.flatMap((guestEnd) => [false, true].map((isTransient) => ({ guestEnd, isTransient }))))(
    "does not resume the source after the guest has written and ended on the target: %j",
    async (variant) => {
      const { violations, outcomes, story } = await crashRun(1, { ...stage, ...variant, killPoints: [afterFinish] });
      expect({ violations, outcomes }).toEqual({
        violations: [],
        outcomes: { "guest ends on its target": 1, failed: 1 },
      });
      expect(story).toContainEqual(expect.stringContaining("failed, runs on ?"));
    },
  );

  it("resumes the source if Finish never reached the target", async () => {
    const killPoints = [{ ...afterFinish, when: "before" } as const];
    const { violations, story } = await crashRun(1, { ...stage, guestEnd: "destroy", killPoints });
    expect(violations).toEqual([]);
    expect(story).toContainEqual(expect.stringContaining("failed, runs on h1"));
  });
});

const injectedFaults: readonly InjectedFault[] = [
  "none",
  "finish-answer-lost",
  "perform-refused",
  "called-off",
  "source-daemon-dies",
];
/**
 * Faults that are tested with the peer-to-peer driver. With all others, libvirt itself may run a VM twice
 * (docs/contributors/state-machine.md, case 18).
 */
const safeForPeers: ReadonlySet<InjectedFault> = new Set(["none", "called-off"]);

const fixedCase = injectedFaults.flatMap((injectedFault) =>
  (["client", "peer-to-peer"] as const)
    .filter((driver) => driver === "client" || safeForPeers.has(injectedFault))
    .map((driver) => ({ injectedFault, driver })),
);

describe("a controller that is killed at each moment of one migration", () => {
  it.each(fixedCase)(
    "violates no invariant with the driver $driver and the fault $injectedFault",
    async ({ driver, injectedFault }) => {
      const problems: string[] = [];
      const testedMoments = new Set<string>();
      const { seen, violations } = await crashRun(1, { driver, injectedFault, killPoints: [] });
      expect(violations).toEqual([]);
      for (const killPoint of killPointsAt(seen)) {
        const run = await crashRun(1, { driver, injectedFault, killPoints: [killPoint] });
        for (const hit of run.hits) testedMoments.add(hit);
        for (const { law, message } of run.violations)
          problems.push(`${JSON.stringify(killPoint)} ${law}: ${message}\n${run.story.join("\n")}`);
      }
      expect(problems).toEqual([]);
      for (const moment of expectedMoments(driver, injectedFault)) expect([...testedMoments]).toContain(moment);
    },
    timeoutMs,
  );
});

it.each([
  ["paused", "after finish"],
  ["off", "after move-definition"],
] as const)(
  "a controller that is killed at each moment of the migration of a VM that is %s violates no invariant",
  async (guest, moment) => {
    const stage = { driver: "client", injectedFault: "none", guest } as const;
    const { seen, violations } = await crashRun(1, { ...stage, killPoints: [] });
    expect(violations).toEqual([]);
    const problems: string[] = [];
    const moments = new Set<string>();
    for (const killPoint of killPointsAt(seen)) {
      const run = await crashRun(1, { ...stage, killPoints: [killPoint] });
      for (const hit of run.hits) moments.add(hit);
      problems.push(...run.violations.map(({ law, message }) => `${JSON.stringify(killPoint)} ${law}: ${message}`));
    }
    expect(problems).toEqual([]);
    expect([...moments]).toEqual(expect.arrayContaining(["record copying", moment, "record completed"]));
  },
  timeoutMs,
);

describe("a controller that is killed at each moment of a migration to a host with other names", () => {
  it.each([
    { renames: "bridge", driver: "client", injectedFault: "none" },
    { renames: "folder", driver: "client", injectedFault: "none" },
    { renames: "folder", driver: "client", injectedFault: "finish-answer-lost" },
    { renames: "folder", driver: "client", injectedFault: "called-off" },
    { renames: "folder", driver: "peer-to-peer", injectedFault: "none" },
    { renames: "folder", driver: "client", injectedFault: "none", guest: "off" },
  ] as const)(
    "violates no invariant: %j",
    async (stage) => {
      const { seen, violations, outcomes } = await crashRun(1, { ...stage, killPoints: [] });
      expect(violations).toEqual([]);
      expect(outcomes).toEqual({ [stage.injectedFault === "called-off" ? "cancelled" : "completed"]: 1 });
      const problems: string[] = [];
      for (const killPoint of killPointsAt(seen)) {
        const run = await crashRun(1, { ...stage, killPoints: [killPoint] });
        problems.push(...run.violations.map(({ law, message }) => `${JSON.stringify(killPoint)} ${law}: ${message}`));
      }
      expect(problems).toEqual([]);
    },
    timeoutMs,
  );

  it("would be detected if a definition kept the names of its source", () => {
    const hosts = ["h1", "h2"].map((name) => ({ name, memoryMiB: 1_024, cpuThreads: 2, localPools: ["own"] }));
    const spec = withRenamedBridge({ hosts, vms: [{ name: "vm1", host: "h1", memoryMiB: 64, pool: "own" }] }, "h2");
    const cluster = new SimulatedCluster({ ...spec, seed: 1, clock: new VirtualClock() });
    expect([...danglingNames(cluster)]).toEqual([]);
    cluster.host("h2").define(cluster.vm("vm1"));
    expect([...danglingNames(cluster)]).toEqual([
      "h2 lacks the bridge br0 of vm1",
      "h2 lacks the file /srv/own/vm1.qcow2 of vm1",
    ]);
  });
});

function expectedMoments(driver: MoveOptions["driver"], injectedFault: InjectedFault): readonly string[] {
  const client = [
    "record queued",
    "record preparing/begin",
    "record preparing/prepare",
    "record copying",
    "after forget-snapshot",
    "before begin",
    "after begin",
    "before prepare",
    "after prepare",
    "before perform",
  ];
  const peers = ["record queued", "record copying", "after forget-snapshot", "before perform-peer-to-peer"];
  const begun = driver === "client" ? client : peers;
  switch (injectedFault) {
    case "none":
      return driver === "peer-to-peer"
        ? [...begun, "after perform-peer-to-peer", "record announcing", "after restore-snapshot", "record completed"]
        : [
            ...begun,
            "after perform",
            "record switching/last-pass",
            "record switching/finish",
            "before finish",
            "after finish",
            "record switching/confirm",
            "before confirm",
            "after confirm",
            "record announcing",
            "after restore-snapshot",
            "record completed",
          ];
    case "finish-answer-lost":
      return [...begun, "record reconciling/ask", "record reconciling/settle", "record announcing", "record completed"];
    case "perform-refused":
      return [
        ...begun,
        "record reconciling/unwind",
        "after finish-cancelled",
        "after confirm-cancelled",
        "record failed",
        "after restore-snapshot",
      ];
    case "called-off":
      return driver === "client"
        ? [...begun, "before abort", "after abort", "record reconciling/unwind", "record cancelled"]
        : [...begun, "before abort", "after abort"];
    case "source-daemon-dies":
      return [...begun, "record reconciling/ask"];
  }
}
