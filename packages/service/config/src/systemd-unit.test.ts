/** Compares ops/trunkline.service with the defaults of the configuration, and verifies it with systemd if installed. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { readConfig } from "./read-config.ts";

const root = join(import.meta.dirname, "../../../..");
const unit = readFileSync(join(root, "ops/trunkline.service"), "utf8");
const analyze = "/usr/bin/systemd-analyze";

/** The last value of a key applies. */
const valueOf = (key: string): string | undefined => [...unit.matchAll(new RegExp(`^${key}=(.*)$`, "gm"))].at(-1)?.[1];

it("the stop timeout of the unit is longer than the shutdown of the service", () => {
  const stopMs = Number(valueOf("TimeoutStopSec")) * 1_000;
  expect(stopMs).toBeGreaterThanOrEqual(readConfig().shutdown.waitForMovesMs + 15_000);
});

it("the unit creates the state folder, accessible only to the service", () => {
  expect(valueOf("StateDirectory")).toBe("trunkline");
  expect(valueOf("StateDirectoryMode")).toBe("0700");
  expect(valueOf("Environment")).toContain("TRUNKLINE_STATE=%S/trunkline");
});

it("the unit drops unneeded privileges", () => {
  for (const [key, value] of [
    ["NoNewPrivileges", "yes"],
    ["ProtectSystem", "strict"],
    ["ProtectHome", "yes"],
    ["CapabilityBoundingSet", ""],
    ["Restart", "on-failure"],
  ] as const)
    expect(valueOf(key)).toBe(value);
  // ProtectProc would hide the process that owns the store. MemoryDenyWriteExecute would break the JIT compiler of
  // Node.js.
  expect(valueOf("ProtectProc")).toBeUndefined();
  expect(valueOf("MemoryDenyWriteExecute")).toBeUndefined();
});

it.skipIf(!existsSync(analyze))("systemd accepts all lines of the unit", () => {
  const folder = mkdtempSync(join(tmpdir(), "tl-unit-"));
  try {
    const verify = (text: string): string => {
      const path = join(folder, "trunkline.service");
      writeFileSync(path, text.replaceAll("/opt/trunkline/trunkline", process.execPath));
      // systemd-analyze reports errors, but may exit with 0.
      return execFileSync("sh", ["-c", '"$0" verify "$1" 2>&1 || true', analyze, path], { encoding: "utf8" });
    };
    expect(verify(unit)).toBe("");
    expect(verify(unit.replace("ProtectHome=yes", "ProtectHoem=yes"))).toContain("ProtectHoem");
  } finally {
    rmSync(folder, { recursive: true });
  }
});
