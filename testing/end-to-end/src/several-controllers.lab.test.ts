/**
 * The leader of three controllers is killed, stopped or disconnected: during migrations, an evacuation and a standby, and
 * while the VMs of a failed host are restarted. The simulated cluster detects VMs that run twice or are lost.
 */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, it } from "vitest";
import { systemClock } from "@trunkline/adapters";
import { hostName } from "@trunkline/model";
import { SimulatedCluster } from "@trunkline/simulator";
import type { ClusterSpec } from "@trunkline/simulator";
import { Controllers, soon } from "./testing/controllers.fixture.ts";
import type { Controller } from "./testing/controllers.fixture.ts";
import { processName } from "./testing/shared-cluster.fixture.ts";

const call = promisify(execFile);
const postgres = join(import.meta.dirname, "../../../tools/repo-checks/postgres");

const machine = {
  memoryMiB: 65_536,
  cpuThreads: 32,
  power: [{ method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] }],
  bootMs: 5_000,
} as const;

const names = ["h1", "h2", "h3", "h4"] as const;

/** The host of each VM. Migrations take some seconds each. The last host has no VMs, and is put to sleep. */
const places = ["h1", "h1", "h1", "h2", "h2", "h2"];
/** The host of each VM. These are more VMs than the other three hosts may start at once. */
const crowded = Array.from({ length: 12 }, () => "h1");

const specOf = (vms: readonly string[]): ClusterSpec => ({
  hosts: names.map((name, at) => ({
    ...machine,
    name,
    migration: { address: `10.20.0.${at + 1}`, vlan: 20, port: "up0", rateBps: 4e9 },
  })),
  switches: [{ name: "rack", ports: names.map((name) => ({ name, vlans: { kind: "trunk", trunks: "all" } })) }],
  links: names.map((name) => ({ a: { device: name, port: "up0" }, b: { device: "rack", port: name }, rateBps: 4e9 })),
  vms: vms.map((host, at) => ({ name: `vm${at + 1}`, host, memoryMiB: 4_096, persistent: true })),
});
const [h1, h3, h4] = [hostName("h1"), hostName("h3"), hostName("h4")] as const;

const endMs = 240_000;
const within = () => ({ signal: AbortSignal.timeout(20_000) });

let folder: string;
let cluster: SimulatedCluster;
let controllers: Controllers;
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-postgres-"));
  await call(postgres, ["start", folder]);
});
afterEach(async () => {
  await controllers.stop();
  await call(postgres, ["stop", folder]);
  rmSync(folder, { recursive: true, force: true });
});

interface KillPoint {
  readonly what: string;
  readonly hit: (leader: Controller) => Promise<void>;
  /** Exit code and signal of the previous leader, if another controller becomes the leader. */
  readonly end: readonly [number | null, NodeJS.Signals | null] | undefined;
  /** A leader that reaches no hosts puts none to sleep. */
  readonly mayKeepAwake?: boolean;
}

const injections: readonly KillPoint[] = [
  {
    what: "killed",
    hit: async ({ child }) => {
      child.kill("SIGKILL");
    },
    end: [null, "SIGKILL"],
  },
  {
    what: "stopped for longer than its lease, and then continued",
    hit: async ({ child }) => {
      child.kill("SIGSTOP");
    },
    end: [1, null],
  },
  {
    what: "disconnected from PostgreSQL",
    hit: async ({ wire }) => {
      wire.cut();
    },
    end: [1, null],
  },
  {
    what: "disconnected from the hosts, which other controllers reach",
    hit: async ({ child }) => {
      cluster.hooks.onCall = ({ process }) => (process === processName(child) ? "lose" : undefined);
    },
    end: [1, null],
    mayKeepAwake: true,
  },
  {
    what: "running while PostgreSQL restarts",
    hit: async () => {
      await call(postgres, ["restart", folder]);
    },
    end: undefined,
  },
];

interface Three {
  readonly leader: Controller;
  readonly follower: Controller;
  readonly witness: Controller;
}

/** @param vms the host of each VM. */
async function threeControllers(vms: readonly string[]): Promise<Three> {
  cluster = new SimulatedCluster({ ...specOf(vms), seed: 1, clock: systemClock });
  controllers = new Controllers(cluster, folder);
  const leader = await controllers.start();
  const [follower, witness] = [await controllers.start(), await controllers.start()];
  await soon("the first controller is the leader", endMs, async () => await leader.leads());
  expect([await follower.leads(), await witness.leads()]).toEqual([false, false]);
  return { leader, follower, witness };
}

/** Applies the fault to the leader. @returns the next leader. */
async function leaderAfter({ what, hit, end }: KillPoint, { leader, follower, witness }: Three): Promise<Controller> {
  const injectedMs = performance.now();
  await hit(leader);
  const next = end
    ? await soon("another controller is the leader", endMs, async () => {
        for (const one of [follower, witness]) if (await one.leads()) return one;
        return undefined;
      })
    : leader;
  process.stdout.write(`${what}: ${next.name} leads after ${Math.round(performance.now() - injectedMs)} ms\n`);
  // A previous leader that continues must end.
  expect(end && (await endOf(leader))).toEqual(end);
  return next;
}

it.each(injections)("no work is repeated or lost if the leader is $what", async (inject) => {
  const three = await threeControllers(places);
  const { follower, witness } = three;

  const received: number[] = [];
  const end = new AbortController();
  const listening = (async () => {
    for await (const message of witness.client.followEvents({ signal: end.signal, lastEventId: 0 })) {
      expect(message.kind).not.toBe("reset");
      if (message.kind === "event") received.push(message.event.sequence);
    }
  })();

  // A follower receives the requests.
  const { call: ask } = follower.client;
  await soon("the leader accepts requests", endMs, async () => {
    const answer = await ask("power.change", { params: { name: h4 }, body: { action: "standby" } }, within()).catch(
      () => undefined,
    );
    return answer !== undefined;
  });
  await ask("moves.create", { body: { vm: "vm4", target: h3 } }, within());
  await ask("maintenance.change", { params: { name: h1 }, body: { action: "enter" } }, within());
  await soon("a VM is being copied", endMs, async () => {
    const { items } = await ask("moves.list", { query: { isOver: false } }, within());
    return items.some(({ state }) => state.phase === "copying");
  });

  const next = await leaderAfter(inject, three);

  const progress = async () => {
    const moves = await next.client.call("moves.list", { query: { isOver: false } }, within());
    const { evacuation } = await next.client.call("maintenance.show", { params: { name: h1 } }, within());
    const standby = await next.client.call("power.show", { params: { name: h4 } }, within());
    const isAsleep = inject.mayKeepAwake === true || cluster.host("h4").power === "off";
    const left = [
      ...moves.items,
      ...(evacuation?.state === "done" ? [] : [evacuation]),
      ...(isAsleep ? [] : [standby]),
    ];
    return left.map((one) => JSON.stringify(one));
  };
  await expect.poll(progress, { timeout: endMs, interval: 250 }).toEqual([]);
  expect(cluster.violations()).toEqual([]);
  expect(cluster.supply("h4").switched).toEqual({ off: cluster.host("h4").power === "off" ? 1 : 0, on: 0 });
  const { items } = await next.client.call("vms.list", { query: {} }, within());
  expect(items.map(({ name }) => name).toSorted((one, other) => one.localeCompare(other))).toEqual(
    cluster.vms.map(({ name }) => name),
  );
  expect(items.filter(({ host }) => host === h1)).toEqual([]);

  const { items: newest } = await next.client.call("events.list", { query: { limit: 1 } }, within());
  await soon(
    "the witness has received all events",
    endMs,
    async () => (received.at(-1) ?? 0) >= (newest[0]?.sequence ?? 0),
  );
  end.abort();
  await listening;
  expect(received).toEqual(received.map((_, index) => index + 1));
});

/** Duration of a VM start. When the fault occurs, some VMs are being started and others wait. */
const startMs = 2_000;

it.each(injections)("each VM of a failed host is restarted once if the leader is $what", async (inject) => {
  const three = await threeControllers(crowded);
  const { leader } = three;
  await soon("the definitions of all VMs are stored", endMs, async () => {
    const kept = await leader.client.call("vms.definitions", {}, within());
    return kept.items.length === crowded.length;
  });
  let starts = 0;
  cluster.hooks.onCall = ({ name, when }) => {
    if (name !== "start-vm" || when !== "before") return undefined;
    starts += 1;
    return { delayMs: startMs };
  };
  const failedMs = performance.now();
  const sinceItFailed = (): string => `${((performance.now() - failedMs) / 1_000).toFixed(1)} s after its host failed`;
  cluster.turnOff("h1");
  await soon("the first VM is being started", endMs, async () => starts > 0);
  const running = (): number => cluster.vms.filter(({ name }) => cluster.runningOn(name).length > 0).length;
  await soon("the first VM runs again", endMs, async () => running() > 0);
  process.stdout.write(`${running()} of ${crowded.length} VMs run ${sinceItFailed()}\n`);
  expect(running()).toBeLessThan(crowded.length);

  const next = await leaderAfter(inject, three);
  await soon("all VMs run again", endMs, async () => running() === crowded.length);
  process.stdout.write(`all run ${sinceItFailed()}\n`);
  const status = async () => await next.client.call("failover.status", {}, within()).catch(() => undefined);
  await soon("the failover status contains all VMs as running", endMs, async () =>
    (await status())?.vms.every(({ phase }) => phase === "running"),
  );
  cluster.turnOn("h1");
  await soon("the failover status is empty", endMs, async () => {
    const now = await status();
    return now?.hosts.length === 0 && now.vms.length === 0;
  });
  expect(cluster.violations()).toEqual([]);
  expect(cluster.vms.map(({ name }) => cluster.copiesOf(name).length)).toEqual(crowded.map(() => 1));
  expect([...cluster.host("h1").definitions.keys()]).toEqual([]);
});

async function endOf({ child }: Controller): Promise<readonly [number | null, NodeJS.Signals | null]> {
  if (child.exitCode === null && child.signalCode === null) {
    const ended = once(child, "exit");
    child.kill("SIGCONT");
    await ended;
  }
  return [child.exitCode, child.signalCode];
}
