import { expect, it } from "vitest";
import { never, phasesOf, web1 } from "../failover/failover.fixture.ts";

it("the VLAN of a stopped VM is reserved, and a silent host leaves the list in doubt", async () => {
  const vms = [web1, { ...web1, name: "old", nics: [{ vlans: [77] }] }];
  await phasesOf(
    async ({ clock, service, cluster }) => {
      await clock.sleep(60_000, never);
      expect(await service.fabric.reserved(never)).toEqual({ vlans: [] });
      cluster.stopVm("old");
      await clock.sleep(60_000, never);
      expect(await service.fabric.reserved(never)).toEqual({ vlans: [77] });
      cluster.hangDaemon("h2");
      await clock.sleep(60_000, never);
      expect(await service.fabric.reserved(never)).toEqual({
        vlans: [77],
        doubt: expect.stringContaining("h2 does not"),
      });
    },
    { vms },
  );
});
