import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systemClock } from "@trunkline/adapters";
import { openStore } from "@trunkline/store";
import { hostName } from "@trunkline/model";
import type { Command } from "commander";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { inventoryOrNone, resolveInventory, stateFolder } from "../context.ts";
import type { GlobalOptions } from "../context.ts";
import { programOf } from "../program.ts";
import { announceFile } from "../serve/announcement.ts";
import { joinUnnamedLab } from "./unnamed-lab.ts";

const root = mkdtempSync(join(tmpdir(), "trunkline-own-hosts-"));
const defaultFolder = join(root, "state", "trunkline");

beforeEach(() => {
  mkdirSync(join(root, "labs", "demo"), { recursive: true });
  writeFileSync(join(root, "labs", "demo", "state.json"), "{}");
  vi.stubEnv("TRUNKLINE_LAB_ROOT", join(root, "labs"));
  vi.stubEnv("XDG_STATE_HOME", join(root, "state"));
  for (const name of ["INVENTORY", "LAB", "STATE", "URL"]) vi.stubEnv(`TRUNKLINE_${name}`, undefined);
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  rmSync(root, { recursive: true });
});

/** @returns the state folder that the command uses, relative to the default one. */
async function folderOf(...args: readonly string[]): Promise<string> {
  let folder = "";
  const program = await programOf([
    {
      load: async () => (top) => {
        for (const group of ["host", "lab"])
          for (const name of ["add", "list"])
            (top.commands.find((one) => one.name() === group) ?? top.command(group))
              .command(name)
              .action(
                (_: unknown, command: Command) => void (folder = stateFolder(command.optsWithGlobals<GlobalOptions>())),
              );
      },
    },
  ]);
  await program.parseAsync(args, { from: "user" });
  return folder.slice(defaultFolder.length);
}

it("hosts are added to a lab only if the command names the lab", async () => {
  expect(await folderOf("host", "add")).toBe("");
  expect(await folderOf("host", "add", "--lab", "demo")).toBe("/labs/demo");
});

it("commands use the running lab until the user has added hosts", async () => {
  expect(await folderOf("host", "list")).toBe("/labs/demo");
  mkdirSync(defaultFolder, { recursive: true });
  const store = await openStore({ path: join(defaultFolder, "journal.db"), clock: systemClock });
  expect(await folderOf("host", "list")).toBe("/labs/demo");
  await store.intents.putHost({ name: hostName("kvm3"), uri: "qemu+ssh://kvm3/system" });
  expect(await folderOf("host", "list")).toBe("");
  expect(await folderOf("host", "list", "--lab", "demo")).toBe("/labs/demo");
  expect(await folderOf("lab", "list")).toBe("/labs/demo");
  await store.close();
});

it("a command names the lab that it chooses, and leaves the lab of another controller alone", async () => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const state = join(root, "new");
  joinUnnamedLab("demo", state);
  expect(write).toHaveBeenLastCalledWith(expect.stringContaining("Using the lab demo"));

  announceFile(join(root, "labs", "demo"), "http://127.0.0.1:1", null);
  await expect(resolveInventory({ state })).rejects.toThrow("the lab demo has another controller");
  expect((await inventoryOrNone({ state })).hosts).toEqual([]);
  expect(write).toHaveBeenLastCalledWith(expect.stringContaining("Using no lab"));
});
