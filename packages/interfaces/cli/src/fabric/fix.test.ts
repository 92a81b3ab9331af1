import { parseFabricDocument } from "@trunkline/fabric";
import { expect, it } from "vitest";
import { runWithController } from "../access/fake-controller.fixture.ts";
import type { CommandResult } from "../access/fake-controller.fixture.ts";

/** Two hosts at a switch that Trunkline cannot change. Their VMs need VLAN 10. */
async function fix(trunk: string, ...options: readonly string[]): Promise<CommandResult> {
  const document = `
segments: [{ name: web, vlan: 10, subnets: [10.10.0.0/24] }]
devices:
  - { name: h1, kind: host, ports: [{ name: up0, trunk: [10, 20] }] }
  - { name: h2, kind: host, ports: [{ name: up0, trunk: [10, 20] }] }
  - { name: sw, kind: switch, ports: [{ name: p1, trunk: [10, 20] }, { name: p2, trunk: ${trunk} }] }
links: [{ a: h1/up0, b: sw/p1 }, { a: h2/up0, b: sw/p2 }]
endpoints:
  - { name: a, device: h1, nics: [{ segment: web, addresses: [10.10.0.5] }] }
  - { name: b, device: h2, nics: [{ segment: web, addresses: [10.10.0.6] }] }
`;
  const fabric = parseFabricDocument(document, "fabric.yaml");
  return await runWithController(["fabric", "fix", "--yes", ...options], () => ({ fabric }));
}

it("`fabric fix` fails if it can change nothing and a critical problem is left", async () => {
  expect(await fix("[20]")).toMatchObject({ exitCode: 1, output: expect.stringMatching(/critical problems? left/) });
  expect((await fix("[20]", "--json")).exitCode).toBe(1);
});

it("`fabric fix` succeeds without critical problems, and as a dry run", async () => {
  expect(await fix("[10, 20]")).toEqual({ exitCode: 0, output: "there are no critical problems to fix\n" });
  expect((await fix("[20]", "--dry-run")).exitCode).toBe(0);
});
