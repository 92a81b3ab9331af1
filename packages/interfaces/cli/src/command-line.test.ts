import { describe, expect, test } from "vitest";
import { protectCommand } from "./command-line.ts";

const protect = (line: string): string => protectCommand(line.split(" ")).join(" ");

describe("a command for a machine of the lab keeps its own options", () => {
  test.each([
    ["lab run kvm1 virsh list --all", "lab run -- kvm1 virsh list --all"],
    ["lab run adm trunkline migrate app1 --json --lab x", "lab run -- adm trunkline migrate app1 --json --lab x"],
    ["--lab linux lab run --json adm ls -l", "--lab linux lab run --json -- adm ls -l"],
    ["lab --lab run run adm id", "lab --lab run run -- adm id"],
    ["lab run", "lab run"],
    ["lab run --help", "lab run --help"],
    ["lab run -- adm ls", "lab run -- adm ls"],
    ["lab status --json", "lab status --json"],
    ["migrate lab run --json", "migrate lab run --json"],
  ])("%s", (typed, parsed) => {
    expect(protect(typed)).toBe(parsed);
  });
});
