import { mkdtempDisposableSync, readFileSync, readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { outputTo, withLogs } from "./logs.ts";

test("keeps only the output of the step that fails, also while another one runs", async () => {
  using root = mkdtempDisposableSync(join(tmpdir(), "trunkline-logs-"));
  const step = async (title: string, failed: number) =>
    await withLogs(
      title,
      async () => {
        await setImmediate();
        outputTo({ write: () => true })(Buffer.from(`output of ${title}`));
        return { passed: 1, failed, skipped: 0 };
      },
      root.path,
    );
  await Promise.all([step("good", 0), step("bad", 1)]);
  const kept = readdirSync(root.path).map((folder) => readFileSync(join(root.path, folder, "output.log"), "utf8"));
  expect(kept).toEqual(["output of bad"]);
});
