import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Command } from "commander";
import { expect, it, vi } from "vitest";
import { addLabCommands } from "./lab.ts";

it("a lab that does not exist cannot be removed", async () => {
  const root = mkdtempSync(join(tmpdir(), "trunkline-labs-"));
  vi.stubEnv("TRUNKLINE_LAB_ROOT", root);
  vi.stubEnv("TRUNKLINE_LAB", "absent");
  try {
    const program = new Command();
    addLabCommands(program);
    await expect(program.parseAsync(["lab", "down"], { from: "user" })).rejects.toMatchObject({
      code: "lab.not-found",
    });
  } finally {
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true });
  }
});
