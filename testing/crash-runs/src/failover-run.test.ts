/** Hosts fail in virtual time, and the real service restarts their VMs. */
import type { HostSpec } from "@trunkline/simulator";
import { expect, it } from "vitest";
import { crashRuns } from "./crash-runs.ts";
import type { CrashRun } from "./run-log.ts";
import { failoverRun } from "./failover-run.ts";
import type { FailoverOverrides } from "./failover-run.ts";
import type { HostFault } from "./failover-scenario.ts";

/** Timeout on a busy machine. The tests themselves need little CPU time. */
const timeoutMs = 600_000;

/** In this run, the last of four hosts has a VM, and there are no migrations. */
const failing = async (
  kind: HostFault,
  hosts: readonly string[],
  { losesLease = false, ...given }: Omit<FailoverOverrides, "faults"> & { readonly losesLease?: boolean } = {},
): Promise<CrashRun> => {
  const faults = hosts.map((host) => ({ host, kind, atMs: failsMs, forMs: 300_000, losesLease }));
  return await failoverRun(1, { killPoints: [], isPunctual: true, leases: "none", ...given, faults });
};
const failsMs = 60_000;

/** Seconds from the decision to restart the VM until the VM is observed running. */
function startSeconds({ story }: CrashRun): number {
  const [began, ran] = ["is starting", "is running"].map((text) => story.find((line) => line.includes(text)) ?? "");
  return Number.parseFloat(ran ?? "") - Number.parseFloat(began ?? "");
}

it(
  "VMs are restarted if their host loses its power, but not if only its management network is cut",
  async () => {
    const dead = await failing("dies", ["h4"]);
    expect(dead.violations).toEqual([]);
    expect(dead.outcomes).toMatchObject({ fenced: 1, "vm starting": 1 });
    // All calls to the failed host time out at the same time.
    expect(startSeconds(dead)).toBeLessThan(6);
    // After a person has confirmed that the host is off, its silent power control causes no delay.
    const confirmed = await failing("dies-with-its-controller", ["h4"]);
    expect(startSeconds(confirmed)).toBeLessThan(6);
    const cutOff = await failing("cut-off", ["h4"]);
    expect(cutOff.violations).toEqual([]);
    expect(Object.keys(cutOff.outcomes)).toEqual(["silent", "unproven"]);
  },
  timeoutMs,
);

it(
  "VMs are restarted even if the controller ran on their host",
  async () => {
    const { violations, outcomes } = await failing("dies", ["h4"], {
      killPoints: [{ kind: "time", afterMs: failsMs }],
    });
    expect(violations).toEqual([]);
    expect(outcomes).toMatchObject({ fenced: 1, "vm starting": 1 });
    expect(Object.keys(outcomes)).not.toContain("unproven");
  },
  timeoutMs,
);

it(
  "VMs of a host without a power control are restarted when its lease is dead, which takes at most 150 s",
  async () => {
    const dead = await failing("dies", ["h4"], { leases: {}, isUnattended: true });
    expect([dead.violations, dead.outcomes]).toEqual([[], expect.objectContaining({ fenced: 1, "vm starting": 1 })]);
    const fencedS = Number.parseFloat(dead.story.find((line) => line.includes("h4 is fenced")) ?? "");
    expect(fencedS - failsMs / 1_000).toBeLessThan(150);
    // The watchdog resets a host without network and storage.
    const isolated = await failing("isolated", ["h4"], { leases: {}, losesLease: true });
    expect([isolated.violations, isolated.outcomes]).toEqual([[], expect.objectContaining({ "vm starting": 1 })]);
  },
  timeoutMs,
);

const withLeases = { killPoints: [], isPunctual: true, isUnattended: true, leases: {} } as const;
const isolatedFor = (forMs: number) => ({ host: "h4", kind: "isolated", atMs: failsMs, forMs }) as const;

it(
  "a host that has only its storage left is reset through it, but not while other hosts reach it",
  async () => {
    // The host has booted again long before its lease is dead.
    const alone = await failoverRun(1, { ...withLeases, faults: [isolatedFor(600_000)] });
    expect(alone.violations).toEqual([]);
    expect(alone.outcomes).toMatchObject({ reset: 1, fenced: 1, "vm starting": 1 });
    const reached = await failing("cut-off", ["h4"], withLeases);
    expect([reached.violations, Object.keys(reached.outcomes)]).toEqual([[], ["silent", "unproven"]]);
  },
  timeoutMs,
);

it(
  "a host that answers after the request for its reset stays failed until the reset, and its VMs restart",
  async () => {
    const { violations, story } = await failoverRun(1, { ...withLeases, faults: [isolatedFor(90_000)] });
    expect(violations).toEqual([]);
    expect(story.join("\n")).toMatch(/cannot be withdrawn[^]*the watchdog resets h4[^]*is running/);
  },
  timeoutMs,
);

it(
  "the old lease of a host that has rebooted without storage proves nothing when the host fails again",
  async () => {
    const dies = { host: "h4", kind: "dies", atMs: failsMs, forMs: 10_000 } as const;
    const noStorage = { host: "h4", kind: "no-storage", atMs: failsMs + 20_000, forMs: 900_000 } as const;
    const faults = [dies, noStorage, { ...isolatedFor(400_000), atMs: failsMs + 115_000 }];
    const { violations, outcomes } = await failoverRun(1, { ...withLeases, faults });
    expect([violations, outcomes["fenced"]]).toEqual([[], undefined]);
  },
  timeoutMs,
);

it(
  "VMs of a host whose watchdog needs two timeouts restart only after the reset, and never if the driver is unknown",
  async () => {
    const isolated = async (leases: NonNullable<HostSpec["lease"]>) =>
      await failing("isolated", ["h4"], { leases, losesLease: true, isUnattended: true });
    const intel = await isolated({ slowWatchdog: "iTCO_wdt" });
    expect([intel.violations, intel.outcomes]).toEqual([[], expect.objectContaining({ "vm starting": 1 })]);
    const unknown = await isolated({ slowWatchdog: "wdat_wdt" });
    expect([unknown.violations, unknown.outcomes["fenced"]]).toEqual([[], undefined]);
    const wrong = await isolated({ slowWatchdog: "iTCO_wdt", lies: true });
    expect(wrong.violations.map(({ law }) => law)).toContain("unproven");
  },
  timeoutMs,
);

it.each([{ hasWatchdog: false }, { isUsed: false }] as const)(
  "VMs stay on a host whose lease proves nothing (%j), and the simulation detects a restart",
  async (lease) => {
    const careful = await failing("isolated", ["h4"], { leases: lease, losesLease: true });
    expect([careful.violations, Object.keys(careful.outcomes)]).toEqual([[], ["silent", "suspect", "unproven"]]);
    const wrong = await failing("isolated", ["h4"], { leases: { ...lease, lies: true }, losesLease: true });
    expect(new Set(wrong.violations.map(({ law }) => law))).toContain("unproven");
  },
  timeoutMs,
);

const outageOf = (hosts: readonly string[], forMs: number) =>
  hosts.map((host) => ({ host, kind: "no-storage" as const, atMs: failsMs, forMs }));

it(
  "hosts are not reset if all lose the storage of their leases, and are protected again afterwards",
  async () => {
    const given = { killPoints: [], isPunctual: true, isUnattended: true, leases: {} } as const;
    const hosts = ["h1", "h2", "h3", "h4"];
    const all = await failoverRun(1, { ...given, faults: outageOf(hosts, 600_000) });
    expect([all.violations, all.outcomes]).toEqual([[], {}]);
    const dies = { host: "h4", kind: "dies", atMs: failsMs + 800_000, forMs: 300_000 } as const;
    const later = await failoverRun(1, { ...given, faults: [...outageOf(hosts, 600_000), dies] });
    expect([later.violations, later.outcomes]).toEqual([[], expect.objectContaining({ "vm starting": 1 })]);
  },
  timeoutMs,
);

it(
  "no VM starts because of a dead lease that was released, and the simulation detects it",
  async () => {
    const isolated = {
      host: "h4",
      kind: "isolated",
      losesLease: true,
      atMs: failsMs + 70_000,
      forMs: 500_000,
    } as const;
    const faults = [...outageOf(["h1", "h2", "h3"], 120_000), ...outageOf(["h4"], 570_000), isolated];
    const killPoints = [{ kind: "time", afterMs: isolated.atMs + 5_000 }] as const;
    const given = { killPoints, isPunctual: true, leases: {}, faults } as const;
    const careful = await failoverRun(1, given);
    expect([careful.violations, Object.keys(careful.outcomes)]).toEqual([[], ["silent", "suspect", "unproven"]]);
    const wrong = await failoverRun(1, { ...given, forgetsReleaseOf: "h4" });
    expect(new Set(wrong.violations.map(({ law }) => law))).toContain("unproven");
  },
  timeoutMs,
);

/** `./test long` runs thousands. */
const runs = 80;

it(
  "host failures during migrations and crashes of controllers violate no invariant",
  async () => {
    const { violations, metrics } = await crashRuns(1, runs, "fail-anywhere");
    const failures = violations.map(
      ({ seed, law, message }) => `${law}: ${message}\n  trunkline simulate fail-anywhere --seed ${seed}`,
    );
    expect(failures).toEqual([]);
    for (const phase of [
      "fencing",
      "fenced",
      "emptied",
      "returning",
      "unproven",
      "vm running",
      "hanging start",
      "clock back",
      "clock forward",
      "other controller",
    ])
      expect(metrics.outcomes[phase]).toBeGreaterThan(0);
  },
  timeoutMs,
);

/**
 * Seeds with rare faults: a VM could run twice, run nowhere or continue with old memory, a running host could lose its
 * power, or a definition could remain on a host.
 */
const rareSeeds = [
  1246, 1317, 1320, 1514, 1566, 1597, 1939, 2107, 2121, 2152, 2324, 3990, 6109, 6235, 6269, 7156, 21_424, 30_001,
  30_050, 100_922, 1_000_707, 3_002_477, 3_002_682, 3_002_728, 3_004_497, 3_013_319, 3_014_561, 4_300_252, 5_000_783,
  6_004_245, 7_004_866, 9_000_096, 12_009_653, 13_002_409,
];
it.each(rareSeeds)(
  "host failures with the rare seed %i violate no invariant",
  async (seed) => {
    expect((await failoverRun(seed, { sleeps: [], leases: "none", hasHangingStart: false })).violations).toEqual([]);
  },
  timeoutMs,
);

it(
  "a wrong power report proves nothing after the last witness has failed, and a VM returns after a second failure",
  async () => {
    expect((await failoverRun(1230)).violations).toEqual([]);
  },
  timeoutMs,
);

it.each([
  ["a VM that no other host can take starts on the target of its migration when that host is back", 702_220_576],
  ["two lost reads of an old definition do not hold a restart", 702_218_809],
  ["stalled storage does not keep the autostart of an old definition on", 70_107],
  ["a VM whose definition was read on the target of its migration restarts after both hosts have failed", 428_586_179],
])(
  "%s",
  async (_name, seed) => {
    expect((await failoverRun(seed)).violations).toEqual([]);
  },
  timeoutMs,
);

it(
  "a VM with autostart does not run twice if its new host fails right after the migration",
  async () => {
    expect((await failoverRun(6816, { hasHangingStart: false })).violations).toEqual([]);
  },
  timeoutMs,
);

it(
  "a host that failed while it was emptied to sleep is not turned off while its VMs start there again",
  async () => {
    expect((await failoverRun(583, { hasHangingStart: false })).violations).toEqual([]);
  },
  timeoutMs,
);

it(
  "the simulation detects a controller that treats files with the same path as the same disk",
  async () => {
    const violatedLaws = async (trustsPaths: boolean): Promise<ReadonlySet<string>> => {
      const runs = await Promise.all(
        Array.from({ length: 12 }, async (_, at) => await failoverRun(at + 1, { killPoints: [], trustsPaths })),
      );
      return new Set(runs.flatMap(({ violations }) => violations.map(({ law }) => law)));
    };
    expect(await violatedLaws(true)).toContain("wrong-disk");
    expect(await violatedLaws(false)).toEqual(new Set());
  },
  timeoutMs,
);

it(
  "the simulation detects a person who confirms that a running host is off",
  async () => {
    const { violations } = await failing("isolated", ["h4"], { isReckless: true });
    expect(new Set(violations.map(({ law }) => law))).toContain("unproven");
  },
  timeoutMs,
);
