import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { writeInventory } from "./inventory.ts";
import type { StateFile } from "./state/state-file.ts";
import { planOf, TOPOLOGIES } from "./topology/plan-of.fixture.ts";

/** A lab in which each node has a process. No command of the inventory is run. */
const state = { state: {}, process: () => ({ pid: 4711 }) } as unknown as StateFile;

test.each(TOPOLOGIES)("%s: no update can reach a host that shares the root folder of this machine", (topology) => {
  const folder = mkdtempSync(join(tmpdir(), "tl-inventory-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const plan = planOf(topology, folder);
  for (const { name, software, shell = [] } of writeInventory(plan, state).hosts) {
    const hasOwnSystem = plan.hosts.some(({ node, system }) => node.name === name && system !== undefined);
    expect(software).toBe(hasOwnSystem ? undefined : "none");
    // The marker exists only in a root folder whose package managers are simulated.
    expect(shell.join(" ").includes("[ -e /.lab-system ] || exit 255")).toBe(hasOwnSystem);
    expect(shell.join(" ")).toContain("--bounding-set=-sys_boot");
  }
});
