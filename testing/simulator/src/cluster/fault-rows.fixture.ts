/**
 * Measured behaviour of real hosts when a process or a link fails. Each row names the fault and its moment, and then
 * the copies on both hosts and the verdict of the decision table.
 */
import { h1, never } from "./cluster.fixture.ts";
import type { SimulatedCluster, SimulatedProcess } from "./cluster.ts";

export type Moment = "copying" | "suspended" | "last-pass" | "resumed";

export interface Run {
  readonly cluster: SimulatedCluster;
  readonly process: SimulatedProcess;
  /** In virtual milliseconds after the fault. */
  readonly after: (ms: number, act: () => void) => void;
}

export interface Row {
  readonly row: string;
  readonly at: Moment;
  readonly fault: (run: Run) => void;
  /** Copies at times after the fault; `-`: none. */
  readonly result: readonly (readonly [ms: number, source: string, target: string, verdict: string])[];
  readonly violations?: readonly string[];
}

const daemonDiesFor3s =
  (host: string) =>
  ({ cluster, after }: Run): void => {
    cluster.killDaemon(host);
    after(3_000, () => {
      cluster.startDaemon(host);
    });
  };
const emulatorDies =
  (host: string) =>
  ({ cluster }: Run): void => {
    cluster.killEmulator(host, "vm1");
  };
const wireIsCut =
  (ms: number | undefined) =>
  ({ cluster, after }: Run): void => {
    cluster.setLink("h2", "s1", false);
    if (ms !== undefined)
      after(ms, () => {
        cluster.setLink("h2", "s1", true);
      });
  };
const isAborted = ({ cluster }: Run): void => {
  void cluster.connect("other").world.hypervisor(h1).abort(cluster.vm("vm1").id, never);
};
const controllerDies = ({ process }: Run): void => {
  process.kill();
};

export const peerToPeer: readonly Row[] = [
  { row: "1", at: "copying", fault: emulatorDies("h1"), result: [[400, "-", "-", "nowhere"]] },
  { row: "2", at: "copying", fault: emulatorDies("h2"), result: [[400, "running/booted", "-", "stayed"]] },
  {
    row: "3",
    at: "copying",
    fault: daemonDiesFor3s("h1"),
    result: [
      [400, "running/booted", "-", "wait"],
      [3_400, "running/booted", "-", "stayed"],
    ],
  },
  {
    row: "4",
    at: "copying",
    fault: daemonDiesFor3s("h2"),
    result: [
      [400, "running/booted", "-", "wait"],
      [3_400, "running/booted", "-", "stayed"],
    ],
  },
  {
    row: "5",
    at: "copying",
    fault: controllerDies,
    result: [
      [400, "running/booted", "paused/migration", "adopt"],
      [60_000, "-", "running/migrated", "moved"],
    ],
  },
  { row: "6", at: "copying", fault: isAborted, result: [[400, "running/booted", "-", "stayed"]] },
  { row: "7", at: "copying", fault: wireIsCut(8_000), result: [[60_000, "-", "running/migrated", "moved"]] },
  {
    row: "8",
    at: "copying",
    fault: wireIsCut(undefined),
    result: [
      [28_000, "running/booted", "paused/migration", "adopt"],
      [30_000, "running/booted", "-", "stayed"],
    ],
  },
  {
    row: "9",
    at: "last-pass",
    fault: daemonDiesFor3s("h1"),
    result: [
      [400, "running/unpaused", "-", "wait"],
      [3_400, "running/unpaused", "-", "stayed"],
    ],
  },
  {
    row: "10",
    at: "last-pass",
    fault: daemonDiesFor3s("h2"),
    result: [
      [400, "running/unpaused", "paused/migration", "wait"],
      [3_400, "running/unpaused", "-", "stayed"],
    ],
  },
  { row: "11", at: "last-pass", fault: emulatorDies("h1"), result: [[400, "-", "-", "nowhere"]] },
  { row: "12", at: "last-pass", fault: emulatorDies("h2"), result: [[400, "running/unpaused", "-", "stayed"]] },
  { row: "13", at: "last-pass", fault: isAborted, result: [[400, "running/unpaused", "-", "stayed"]] },
  {
    row: "14",
    at: "last-pass",
    fault: wireIsCut(undefined),
    result: [
      [27_000, "paused/migration", "paused/migration", "wait"],
      [30_000, "running/unpaused", "-", "stayed"],
    ],
  },
  {
    row: "15",
    at: "suspended",
    fault: wireIsCut(120_000),
    result: [
      [100_000, "paused/migration", "-", "wait"],
      [131_000, "running/unpaused", "-", "stayed"],
    ],
  },
  { row: "16", at: "last-pass", fault: wireIsCut(4_000), result: [[10_000, "-", "running/migrated", "moved"]] },
  {
    row: "17",
    at: "resumed",
    fault: daemonDiesFor3s("h1"),
    result: [
      [400, "paused/migration", "running/migrated", "wait"],
      [3_400, "paused/migration", "running/migrated", "release-source"],
    ],
  },
  {
    row: "18",
    at: "resumed",
    fault: daemonDiesFor3s("h2"),
    result: [
      [400, "running/migration-canceled", "running/migrated", "wait"],
      [3_400, "running/migration-canceled", "running/migrated", "release-source"],
    ],
    violations: ["stale-memory", "runs-twice"],
  },
  { row: "19", at: "resumed", fault: wireIsCut(undefined), result: [[400, "-", "running/migrated", "moved"]] },
  { row: "20", at: "suspended", fault: daemonDiesFor3s("h1"), result: [[3_400, "running/unpaused", "-", "stayed"]] },
  { row: "21", at: "suspended", fault: daemonDiesFor3s("h2"), result: [[3_400, "running/unpaused", "-", "stayed"]] },
];

export const clientDriven: readonly Row[] = [
  { row: "30", at: "copying", fault: controllerDies, result: [[400, "running/booted", "-", "stayed"]] },
  { row: "30, last pass", at: "last-pass", fault: controllerDies, result: [[400, "running/unpaused", "-", "stayed"]] },
  {
    row: "32",
    at: "resumed",
    fault: controllerDies,
    result: [[400, "paused/migration", "running/migrated", "release-source"]],
  },
  {
    row: "33",
    at: "resumed",
    fault: daemonDiesFor3s("h2"),
    result: [
      [400, "paused/migration", "running/migrated", "wait"],
      [3_400, "paused/migration", "running/migrated", "release-source"],
    ],
  },
  { row: "1", at: "copying", fault: emulatorDies("h1"), result: [[400, "-", "-", "nowhere"]] },
  { row: "2", at: "copying", fault: emulatorDies("h2"), result: [[400, "running/booted", "-", "stayed"]] },
  { row: "3", at: "copying", fault: daemonDiesFor3s("h1"), result: [[3_400, "running/booted", "-", "stayed"]] },
  { row: "4", at: "copying", fault: daemonDiesFor3s("h2"), result: [[3_400, "running/booted", "-", "stayed"]] },
  { row: "11", at: "last-pass", fault: emulatorDies("h1"), result: [[400, "-", "-", "nowhere"]] },
  { row: "12", at: "last-pass", fault: emulatorDies("h2"), result: [[400, "running/unpaused", "-", "stayed"]] },
  { row: "7", at: "copying", fault: wireIsCut(8_000), result: [[60_000, "-", "running/migrated", "moved"]] },
  { row: "34", at: "copying", fault: () => undefined, result: [[60_000, "-", "running/migrated", "moved"]] },
];

const startsPostCopy =
  (then: (run: Run) => void) =>
  (run: Run): void => {
    run.cluster.postCopy("vm1", "start");
    run.after(500, () => {
      then(run);
    });
  };

/** Times count from the start of post-copy. Sending the remaining memory takes about four seconds. */
export const postCopy: readonly Row[] = [
  {
    row: "22",
    at: "copying",
    fault: startsPostCopy(() => undefined),
    result: [
      [400, "paused/postcopy", "running/postcopy", "adopt"],
      [10_000, "-", "running/migrated", "moved"],
    ],
  },
  {
    row: "23",
    at: "copying",
    fault: startsPostCopy(emulatorDies("h2")),
    result: [[600, "paused/postcopy-failed", "-", "nowhere"]],
  },
  {
    row: "24",
    at: "copying",
    fault: startsPostCopy(emulatorDies("h1")),
    result: [[600, "-", "running/postcopy-failed", "nowhere"]],
  },
  {
    row: "25",
    at: "copying",
    fault: startsPostCopy(({ cluster, after }) => {
      cluster.postCopy("vm1", "break");
      after(5_000, () => {
        cluster.postCopy("vm1", "recover");
      });
    }),
    result: [
      [4_000, "paused/postcopy-failed", "running/postcopy-failed", "recover-post-copy"],
      [20_000, "-", "running/migrated", "moved"],
    ],
  },
  {
    row: "27",
    at: "copying",
    fault: startsPostCopy(daemonDiesFor3s("h1")),
    result: [
      [1_000, "paused/postcopy", "running/postcopy", "wait"],
      [10_000, "-", "running/migrated", "moved"],
    ],
  },
];
