import { expect, it } from "vitest";
import { runWithController } from "../../access/fake-controller.fixture.ts";

it("failover explain without a name skips the hosts of Proxmox VE and vSphere", async () => {
  const hosts = [{ name: "kvm1" }, { name: "pve1", manager: { product: "proxmox" } }];
  const { output } = await runWithController(["failover", "explain", "--json"], (request) => {
    const [, host] = /hosts\/(\w+)\/failover$/.exec(request) ?? [];
    return host === undefined ? { hosts } : { host };
  });
  expect(JSON.parse(output)).toEqual({ hosts: [{ host: "kvm1" }] });
});
