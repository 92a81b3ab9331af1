/** Runs the contract of all power controls on a command. A file represents the host's power state. */
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { powerContract } from "@trunkline/contracts";
import type { PowerHarness } from "@trunkline/contracts";
import { systemClock } from "../system/system-clock.ts";
import { CommandControl } from "./command.ts";

const script = `#!/bin/sh
cd "$(dirname "$0")"
case "$1" in
  status) cat host ;;
  on) echo on 180 > host ;;
  shut-down | cut) echo off 4 > host ;;
  *) echo "no such word: $1" >&2; exit 64 ;;
esac
`;

let folder = "";
let harness: PowerHarness;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-power-"));
  const program = join(folder, "switch");
  writeFileSync(program, script, { mode: 0o700 });
  writeFileSync(join(folder, "host"), "on 180\n");
  harness = {
    power: new CommandControl(hostName("kvm1"), { method: "command", run: [program] }),
    clock: systemClock,
    isOn: async () => readFileSync(join(folder, "host"), "utf8").startsWith("on"),
    silence: async () => renameSync(program, `${program}.away`),
    restore: async () => renameSync(`${program}.away`, program),
  };
});
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

describe("power control by a command", () => {
  it.each(powerContract)("$duty", async ({ check }) => {
    await expect(check(harness)).resolves.toBeUndefined();
  });

  it("returns the power consumption that the command prints", async () => {
    expect(await harness.power.read(new AbortController().signal)).toEqual({ state: "on", watts: 180 });
  });

  it("reports an unknown state if the command prints something else", async () => {
    const power = new CommandControl(hostName("kvm1"), { method: "command", run: ["echo", "on or off?"] });
    expect(await power.read(new AbortController().signal)).toMatchObject({ state: "unknown" });
    await expect(power.powerOff("cut", new AbortController().signal)).rejects.toMatchObject({ code: "power.failed" });
  });
});
