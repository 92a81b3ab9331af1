import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";

it("the program completes its work if the reader of its output has ended", () => {
  const command = [process.execPath, "--conditions=source", "--import", "tsx", join(import.meta.dirname, "main.ts")];
  const script = 'set -o pipefail; "$@" --help | true';
  const { status, stderr } = spawnSync("bash", ["-c", script, "bash", ...command], { encoding: "utf8" });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
});
