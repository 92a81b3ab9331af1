import { join } from "node:path";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test } from "vitest";

test.each([
  ["v26.15.1", 0],
  ["v24.16.0", 1],
  ["v27.0.0", 1],
])("a release with Node %s exits with %i", (version, status) => {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-node-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "node"), `#!/bin/sh\necho ${version}\n`, { mode: 0o755 });
  const env = { ...process.env, TRUNKLINE_RELEASE_NODE: join(folder, "node") };
  expect(spawnSync(join(import.meta.dirname, "find-node"), { env }).status).toBe(status);
});
