import { expect, it } from "vitest";
import { hostName, otherTrafficBps } from "@trunkline/model";
import { defaultMoveOptions } from "../moves/planned-verdict.ts";
import { never, phasesOf, web1 } from "../failover/failover.fixture.ts";

it("port counters during a migration show its traffic apart from that of the VMs", async () => {
  const vms = [{ ...web1, memoryMiB: 6_144 }];
  await phasesOf(
    async ({ clock, service }) => {
      const spec = { ...defaultMoveOptions, vm: "web1", target: hostName("h2") };
      await service.moves.request(spec, "ann", never);
      const loads: { readonly allBps: number; readonly otherBps: number }[] = [];
      for (let second = 0; second < 120; second += 5) {
        await clock.sleep(5_000, never);
        const { measured, a } = service.cluster.snapshot().links?.find((one) => one.a.device === "h1") ?? {};
        loads.push({ allBps: measured?.fromABps ?? 0, otherBps: otherTrafficBps(measured, a !== undefined) ?? 0 });
      }
      expect(Math.max(...loads.map(({ allBps }) => allBps))).toBeGreaterThan(800e6);
      expect(Math.max(...loads.map(({ otherBps }) => otherBps))).toBeLessThan(50e6);
    },
    { vms },
  );
});
