/** Compares the simulator with real hosts: the copies after each fault, and the verdict of the decision table. */
import { settle } from "@trunkline/migration";
import type { Transfer } from "@trunkline/ports";
import { describe, expect, it } from "vitest";
import { h1, h2, moveAll, never, open, stageOf, twoHosts } from "./cluster.fixture.ts";
import type { SimulatedCluster } from "./cluster.ts";
import { clientDriven, peerToPeer, postCopy } from "./fault-rows.fixture.ts";
import type { Moment } from "./fault-rows.fixture.ts";

describe.each([
  ["peer-to-peer", peerToPeer],
  ["client-driven", clientDriven],
  ["post-copy", postCopy],
] as const)("%s", (driver, rows) => {
  it.each(rows)("row $row", async ({ at, fault, result, violations = [] }) => {
    // The last pass takes almost two seconds, which leaves time for faults.
    const guest = { persistent: false, dirtyRateBps: 400e6, workingSetMiB: 256 };
    const { clock, cluster } = stageOf(twoHosts(guest));
    const { id: vm } = cluster.vm("vm1");
    const [process, observer] = [cluster.connect("c1"), cluster.connect("observer")];
    const injected = injectAt(at, cluster, clock);
    const drive = async (transfer: Transfer): Promise<void> => {
      try {
        if (driver === "client-driven") await moveAll(transfer);
        else await transfer.performPeerToPeer(never);
      } catch {
        await transfer.unwind(never);
      }
    };
    await clock.run(
      (async () => {
        for (const host of [h1, h2]) {
          const hypervisor = observer.world.hypervisor(host);
          await hypervisor.watch((event) => {
            if (event.kind === "round") void hypervisor.tune(vm, { maxDowntimeMs: 3_000 }, never);
          }, never);
        }
        void drive(await open(process.world, cluster));
        await injected;
      })(),
    );
    fault({ cluster, process, after: (ms, act) => clock.after(ms, act) });
    let passedMs = 0;
    for (const [ms, source, target, verdict] of result) {
      await clock.pass(ms - passedMs);
      passedMs = ms;
      const copies = ["h1", "h2"].map((host) =>
        (cluster.copiesOf("vm1").find((copy) => copy.startsWith(host)) ?? "-").replace(`${host} `, ""),
      );
      expect([ms, ...copies]).toEqual([ms, source, target]);
      // A new controller, like the one that settles a migration.
      const { world } = cluster.connect("settling");
      const statuses = [
        world.hypervisor(h1).domainState(vm, never),
        world.hypervisor(h2).domainState(vm, never),
      ] as const;
      const [sourceState, targetState] = await clock.run(Promise.all(statuses));
      const known = {
        mayRunOnTarget: true,
        ranOnTarget: at === "resumed",
        transferIsOurs: false,
        attempt: 0,
        watched: 0,
      };
      expect(settle(sourceState, targetState, known).kind).toBe(verdict);
      passedMs = ms;
    }
    expect(cluster.violations().map(({ law }) => law)).toEqual(violations);
  });
});

/** Resolves at this moment of the migration. */
async function injectAt(
  moment: Moment,
  cluster: SimulatedCluster,
  clock: { after(ms: number, run: () => void): unknown },
): Promise<void> {
  const wanted = { copying: "h1 round", suspended: "h1 suspended", "last-pass": "h1 suspended", resumed: "h2 resumed" };
  const laterMs = { copying: 500, suspended: 0, "last-pass": 500, resumed: 5 };
  await new Promise<void>((resolve) => {
    cluster.hooks.onEvent = ({ host, event }) => {
      if (`${host} ${event.kind}` === wanted[moment]) clock.after(laterMs[moment], resolve);
      return undefined;
    };
  });
}
