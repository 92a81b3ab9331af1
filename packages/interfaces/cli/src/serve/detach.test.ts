import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { runCaptured, runWithController } from "../access/fake-controller.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "trunkline-stop-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

it("`serve --stop` refuses --server, because it can stop only the controller of this machine", async () => {
  const args = ["serve", "--stop", "--state", folder];
  expect(await runWithController(args, () => null)).toMatchObject({
    exitCode: 2,
    output: expect.stringContaining("--stop cannot be combined with --server"),
  });
  expect((await runCaptured(args)).exitCode).toBe(0);
});
