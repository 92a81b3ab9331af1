import { execFile } from "node:child_process";
import { mkdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { storeFolder } from "./store.fixture.ts";

const filler = fileURLToPath(new URL("./full-disk.fixture.ts", import.meta.url));

describe("a store on a full file system", () => {
  it("refuses writes and backups completely, can still be read, and works again after space was freed", async () => {
    const folder = storeFolder();
    const place = folder.file("small");
    mkdirSync(place);
    try {
      const flags = "--conditions=source";
      const script = 'mount -t tmpfs -o size=2m tmpfs "$1" && exec "$2" $3 "$4" "$1"';
      const { stdout } = await promisify(execFile)(
        "unshare",
        ["-m", "sh", "-c", script, "sh", place, process.execPath, flags, filler],
        { timeout: 120_000 },
      );
      const results = JSON.parse(stdout) as { written: number; whileFull: { transitions: number; events: number } };
      const { written } = results;
      const refused = expect.objectContaining({ code: "store.failed", hint: expect.any(String) as string }) as object;
      expect(results).toEqual({
        written,
        filled: refused,
        again: refused,
        backup: refused,
        whileFull: {
          transitions: written,
          events: written,
          files: ["ballast", "journal.db", "journal.db-shm", "journal.db-wal"],
        },
        afterwards: null,
        transitions: written + 1,
      });
      expect(written).toBeGreaterThan(10);
    } finally {
      folder.remove();
    }
  });
});
