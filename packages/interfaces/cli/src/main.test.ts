import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";

it("the program completes its work if the reader of its output has ended", () => {
  const program = join(import.meta.dirname, "../../../../trunkline");
  const script = 'set -o pipefail; "$@" --help | true';
  const { status, stderr } = spawnSync("bash", ["-c", script, "bash", program], { encoding: "utf8" });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
});
