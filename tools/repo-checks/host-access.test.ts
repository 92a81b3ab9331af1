import { expect, test } from "vitest";
import { commandUsesOf } from "./host-access.ts";
import { isTypeScript, readFiles } from "./repository.ts";

const usesIn = (path: string, text: string) => commandUsesOf({ path: `packages/service/${path}`, text });

test.each([
  ["controller/src/a.ts", 'import { execFile } from "node:child_process";'],
  ["controller/src/a.ts", 'const command = ["sh", "-c", script];'],
  ["controller/src/a.ts", "const { stdout } = answer;"],
  ["ports/src/a.ts", "export interface HostShell {}"],
  ["simulator/src/a.ts", 'return { status: 1, stderr: "not found" };'],
  ["adapters/src/host/a.ts", 'const command = ["sudo", "-n", "true"];'],
  ["adapters/src/host/a.ts", "const script = `cd /; sudo -n ${program}`;"],
  ["adapters/src/host/a.ts", "const parts = text.split(/^== /m);"],
])("refused in %s: %s", (path, text) => {
  expect(usesIn(path, text)).toHaveLength(1);
});

test.each([
  ["controller/src/a.ts", 'const fix = "run: sudo bridge vlan add dev eno1 vid 30";'],
  ["controller/src/a.test.ts", "const { stdout } = answer;"],
  ["adapters/src/host/a.ts", 'const hint = "Test this with: sudo -n true";'],
  ["adapters/src/shell/privileges.ts", 'const command = ["sudo", "-n", "true"];'],
])("allowed in %s: %s", (path, text) => {
  expect(usesIn(path, text)).toEqual([]);
});

test("only adapters build commands for hosts, and handle sudo and sections once", () => {
  expect(readFiles(isTypeScript).flatMap(commandUsesOf)).toEqual([]);
});
