/** Public network designs, each a set of switch configurations. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { SavedFile } from "@trunkline/importers";

const archive = join(process.env["TRUNKLINE_SHARED"] ?? "", "data/switch-configurations/configs.tar.xz");
export const hasDesigns = existsSync(archive);
if (!hasDesigns) process.stderr.write("public designs: skipped, TRUNKLINE_SHARED has no data/switch-configurations\n");

export function readDesigns(): ReadonlyMap<string, readonly SavedFile[]> {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-designs-"));
  try {
    execFileSync("tar", ["xJf", archive, "-C", folder, "--strip-components=1"]);
    return new Map(
      readdirSync(folder, { withFileTypes: true })
        .filter((entry) => entry.isDirectory())
        .map(({ name: set }) => [
          set,
          readdirSync(join(folder, set)).map((name) => ({ name, text: readFileSync(join(folder, set, name), "utf8") })),
        ]),
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
}
