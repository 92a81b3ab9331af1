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

it.each([
  { isDryRun: false, exitCode: 0, text: "its files are restored" },
  { isDryRun: true, exitCode: 1, text: "the controller no longer knows whether the change succeeded" },
])("failover prepare --undo does not take a plan for the result: $text", async ({ isDryRun, exitCode, text }) => {
  const setup = { host: "kvm1", state: "none", seenBy: [], packages: [], changes: [], obstacles: [], warnings: [] };
  const answers = [{ isDryRun: true }, { state: "working" }, { isDryRun }];
  const result = await runWithController(["failover", "prepare", "kvm1", "--undo", "--yes"], () => ({
    ...setup,
    ...answers.shift(),
  }));
  expect(result.output).toContain(text);
  expect(result.exitCode).toBe(exitCode);
});
