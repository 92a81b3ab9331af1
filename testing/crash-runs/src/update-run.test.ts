import { describe, expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { UpdateRun } from "@trunkline/model";
import { oneSwitch } from "@trunkline/simulator";
import { crashRuns } from "./crash-runs.ts";
import type { KillPoint } from "./kill-points.ts";
import { updateRun } from "./update-run.ts";
import type { UpdateOverrides } from "./update-run.ts";
import type { UpdateScenario } from "./update-scenario.ts";

/** Timeout on a busy machine. Hours of virtual time need seconds of CPU time. */
const timeoutMs = 600_000;
const seed = 1;
const options = { return: "home", reboot: "needed" } as const;
const names = ["h1", "h2", "h3", "h4"];
const vm = { memoryMiB: 512, memoryInUseMiB: 64, dirtyRateBps: 1e6, workingSetMiB: 16, persistent: true };
/** Four hosts with a newer QEMU among their updates. The last one has no running VM. */
const plain: UpdateScenario = {
  spec: {
    hosts: names.map((name, at) => ({
      name,
      memoryMiB: 16_384,
      cpuThreads: 8,
      migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
      power: [{ method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] }],
      hypervisorVersion: { major: 7, minor: 2, patch: 15 },
      updates: { packages: 3, qemu: { major: 8, minor: 2, patch: 2 } },
    })),
    ...oneSwitch(names, 1e10),
    vms: [
      ...names.slice(0, 3).map((host) => ({ ...vm, name: `vm-${host}`, host })),
      ...names.map((host) => ({ ...vm, name: `off-${host}`, host, isStopped: true })),
    ],
  },
  options,
  autostarted: [],
  faults: new Map(),
  asleep: [],
  stopAfterMs: undefined,
};
const afterAll: KillPoint = { kind: "time", afterMs: 1 };

describe("runs in which controllers crash while hosts are updated", () => {
  it(
    "violate no invariant",
    async () => {
      const { violations, metrics } = await crashRuns(1, 5, "update-anywhere");
      expect(violations).toEqual([]);
      for (const outcome of ["rebooting", "returning", "failed", "beside-another", "from-standby", "with-shut-down"])
        expect(metrics.outcomes).toHaveProperty(outcome);
    },
    timeoutMs,
  );

  it.each([
    [930, "a VM that could not start while another host was silent starts after the pause"],
    [1294, "a host in standby is not woken while another one is away"],
  ])(
    "seed %i: %s",
    async (known) => {
      expect((await updateRun(known)).violations).toEqual([]);
    },
    timeoutMs,
  );

  it(
    "install and reboot once if the controller crashes before or after either order, or in any phase",
    async () => {
      const calls = (["install", "reboot-host"] as const).flatMap((name) =>
        (["before", "after"] as const).map((when): KillPoint => ({ kind: "call", name, when, number: 1 })),
      );
      const records = Array.from({ length: 10 }, (_, at): KillPoint => ({ kind: "record", number: at + 2 }));
      const hits = new Set<string>();
      for (const killPoint of [...calls, ...records]) {
        const run = await updateRun(seed, { killPoint, scenario: plain });
        expect(run.violations).toEqual([]);
        for (const hit of run.hits) hits.add(hit);
      }
      for (const phase of ["preparing", "emptying", "installing", "rebooting", "checking", "returning"])
        expect(hits).toContain(`record ${phase}`);
    },
    timeoutMs,
  );
});

describe("a violation is found", () => {
  const lawsAfter = async (onRecord: UpdateOverrides["onRecord"], scenario: Partial<UpdateScenario> = {}) => {
    const { violations } = await updateRun(seed, {
      killPoint: afterAll,
      scenario: { ...plain, ...scenario },
      onRecord,
    });
    return new Set(violations.map(({ law }) => law));
  };
  /** Acts once, when a host reaches the phase. */
  const when = (
    phase: string,
    act: (...given: [host: string, ...Parameters<NonNullable<UpdateOverrides["onRecord"]>>]) => void,
  ) => {
    let isDone = false;
    return (...given: Parameters<NonNullable<UpdateOverrides["onRecord"]>>): void => {
      const host = given[0].hosts.find((one) => one.phase === phase);
      if (host === undefined || isDone) return;
      isDone = true;
      act(host.host, ...given);
    };
  };
  const other = (run: UpdateRun, host: string): string => run.hosts.find((one) => one.host !== host)?.host ?? host;

  it(
    "if somebody installs updates on a host with VMs, or while another host installs",
    async () => {
      const laws = await lawsAfter(
        when("installing", (host, run, cluster) => {
          cluster.packages(host).begin("by hand");
          cluster.packages(other(run, host)).begin("by hand");
        }),
      );
      for (const law of ["vm-on-updating", "too-many-away", "installed-twice"]) expect(laws).toContain(law);
    },
    timeoutMs,
  );

  it(
    "if a host is installed after another has failed",
    async () => {
      const install = when("failed", (host, run, cluster) => {
        cluster.packages(other(run, host)).begin("by hand");
      });
      const all = new Map(["h1", "h2", "h3", "h4"].map((name) => [name, "fails"] as const));
      expect(await lawsAfter(install, { faults: all })).toContain("went-on");
    },
    timeoutMs,
  );

  it(
    "if more hosts install than the operator has allowed at once",
    async () => {
      const install = when("installing", (_, run, cluster) => {
        for (const { host } of run.hosts.slice(1)) cluster.packages(host).begin("by hand");
      });
      expect(await lawsAfter(install, { options: { ...options, atOnce: 3 } })).toContain("too-many-away");
    },
    timeoutMs,
  );

  it(
    "if somebody shuts a VM down that was not named, or wakes a host that was in standby",
    async () => {
      const shutDown = when("installing", (_, __, cluster, service) => {
        void service.vms.power(cluster.vm("vm-h2").id, { action: "shutdown" }, "ben", new AbortController().signal);
      });
      const laws = await lawsAfter(
        (...given) => {
          shutDown(...given);
          if (given[0].state === "completed") void given[2].hosts.changePower(hostName("h4"), "wake", "ben");
        },
        { asleep: ["h4"] },
      );
      for (const law of ["vm-stopped", "left-awake"]) expect(laws).toContain(law);
    },
    timeoutMs,
  );

  it(
    "if somebody reboots a host again",
    async () => {
      const reboot = when("returning", (host, _, cluster) => {
        cluster.supply(host).restart();
      });
      expect(await lawsAfter(reboot)).toContain("rebooted-twice");
    },
    timeoutMs,
  );

  it(
    "if an operator migrates a VM to an older QEMU, or closes a host",
    async () => {
      const laws = await lawsAfter((run, cluster, service) => {
        const updated = run.hosts.filter(({ phase }) => phase === "done").map(({ host }) => cluster.host(host));
        const [copy] = updated.flatMap(({ copies }) => [...copies.values()]);
        const next = run.hosts.find(({ phase }) => phase === "preparing");
        if (copy !== undefined && next !== undefined) {
          const vm = { vm: copy.vm.name, target: next.host };
          const how = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
          void service.moves.request({ ...vm, ...how }, "ben").catch(() => undefined);
        }
        if (run.state === "completed") void service.hosts.enterMaintenance(hostName("h1"), "ben");
      });
      for (const law of ["older-qemu", "not-home", "left-closed"]) expect(laws).toContain(law);
    },
    timeoutMs,
  );

  it(
    "if a host never answers again",
    async () => {
      const laws = await lawsAfter((run, cluster) => {
        for (const { host, phase } of run.hosts) if (phase === "checking") cluster.killDaemon(host);
      });
      expect(laws).toContain("unsettled");
    },
    timeoutMs,
  );
});
