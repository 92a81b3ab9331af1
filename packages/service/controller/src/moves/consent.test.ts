/** What a migration does without a proof, what `--accept` excuses, and what automation leaves to a person. */
import { hostName } from "@trunkline/model";
import type { MoveReport } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock, withoutSwitches } from "@trunkline/simulator";
import type { ClusterSpec } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { describe, expect, it } from "vitest";
import { Service, defaultMoveOptions } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

const never = new AbortController().signal;
const names = ["h1", "h2", "h3"];
const move = { ...defaultMoveOptions, vm: "web", target: hostName("h2") };

interface Stage {
  readonly service: Service;
  readonly cluster: SimulatedCluster;
  readonly wait: (seconds: number) => Promise<void>;
  /** Requests the migration, and returns a function that waits for its report. */
  readonly migrate: (options: Partial<typeof move>) => Promise<() => Promise<MoveReport>>;
}

async function play(spec: Pick<ClusterSpec, "hosts" | "vms">, work: (stage: Stage) => Promise<void>): Promise<void> {
  const clock = new VirtualClock();
  const ports = names.map((host) => ({ name: `to-${host}`, vlans: { kind: "trunk", trunks: [20, 30, 40] } as const }));
  const network = { ...oneSwitch(names, 1e9), switches: [{ name: "s1", ports }] };
  const cluster = new SimulatedCluster({ ...spec, ...network, seed: 1, clock });
  const store = await openStore({ path: ":memory:", clock });
  const world = withoutSwitches(cluster.connect("controller").world);
  const service = new Service({ world, store, as: "service", observeIntervalMs: 5_000, maxMoves: 1, log: silentLog });
  const wait = async (seconds: number): Promise<void> => await clock.sleep(seconds * 1_000, never);
  const migrate: Stage["migrate"] = async (options) => {
    const { request } = await service.moves.request({ ...move, ...options }, "ann");
    return async () => {
      for (let seconds = 0; seconds < 1_000; seconds += 2) {
        const { report } = await service.moves.find(request.id);
        if (report !== null) return report;
        await wait(2);
      }
      throw new Error("the migration did not end");
    };
  };
  await clock.run(
    (async () => {
      await service.start();
      await work({ service, cluster, wait, migrate });
      await service.stop(AbortSignal.abort());
    })(),
  );
  await store.close();
  expect(cluster.violations()).toEqual([]);
}

describe("a login without access to the files", () => {
  const vms = [{ name: "web", host: "h1", memoryMiB: 256, pool: "san" }];
  const hostsWith = (target: object): ClusterSpec["hosts"] =>
    plainHosts(names).map((host) => ({ ...host, hasNoShell: true, ...(host.name === "h2" && target) }));

  it("migrates after libvirt's pools have proven that the disk is shared", async () => {
    await play({ hosts: hostsWith({}), vms }, async ({ migrate }) => {
      const { outcome, checks } = await (await migrate({ tls: "certificates" }))();
      expect(outcome).toBe("completed");
      expect(checks).toContainEqual(expect.objectContaining({ rule: "disk-reachable", severity: "pass" }));
    });
  });

  it("does not continue the guest on an old copy of its disk", async () => {
    await play({ hosts: hostsWith({ pools: [], localPools: ["san"] }), vms }, async ({ cluster, migrate }) => {
      const target = cluster.host("h2");
      target.shared.storage.write(target.spec, "/srv/san/web.qcow2", "an old copy");
      const { outcome, checks } = await (await migrate({ accept: ["disk-reachable", "other-disk"] }))();
      expect([outcome, checks[0]?.rule]).toEqual(["refused", "other-disk"]);
    });
  });

  it("is refused if the pools give no proof either", async () => {
    await play({ hosts: hostsWith({}), vms }, async ({ cluster, service }) => {
      cluster.host("h1").shared.storage.addMarker = () => undefined;
      const { outcome, checks } = await service.moves.preview(move, never);
      expect(outcome).toBe("refused");
      expect(checks[0]).toMatchObject({
        rule: "disk-reachable",
        fix: expect.stringContaining("--accept disk-reachable"),
      });
    });
  });
});

describe("--accept", () => {
  const nics = [{ vlans: [30] }, { vlans: [40] }];
  const vm = { host: "h1", memoryMiB: 4_096, trafficBps: 5e6, nics };
  const spec = {
    hosts: plainHosts(names),
    vms: [
      { ...vm, name: "web" },
      { ...vm, name: "peer", host: "h3" },
    ],
  };
  const slow = { maxRateBps: 2e8 };

  it.each([
    { accept: ["bridge-mtu"], before: [20, 30, 40], during: [20, 40], outcome: "cancelled" },
    { accept: ["vlan-heard"], before: [20, 30, 40], during: [20, 40], outcome: "cancelled" },
    { accept: ["vlan-heard"], before: [20, 30], during: [20], outcome: "cancelled" },
    { accept: ["vlan-heard"], before: [20, 30], during: [20, 30], outcome: "completed" },
  ])("ends the watch only on the NIC whose loss was accepted: %j", async ({ accept, before, during, outcome }) => {
    await play(spec, async ({ cluster, wait, migrate }) => {
      cluster.outsider.setTrunk("s1", "to-h2", before);
      const report = await migrate({ ...slow, accept });
      await wait(30);
      cluster.outsider.setTrunk("s1", "to-h2", during);
      expect((await report()).outcome).toBe(outcome);
    });
  });

  it.each([
    { later: [20], outcome: "refused" },
    { later: [20, 30], outcome: "completed" },
  ])("does not cover a finding that arises in the queue: %j", async ({ later, outcome }) => {
    await play(spec, async ({ cluster, migrate }) => {
      cluster.outsider.setTrunk("s1", "to-h2", [20, 30]);
      await migrate({ ...slow, vm: "peer", target: hostName("h1") });
      const report = await migrate({ accept: ["vlan-heard"] });
      cluster.outsider.setTrunk("s1", "to-h2", later);
      expect((await report()).outcome).toBe(outcome);
    });
  });
});
