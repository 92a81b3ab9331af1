import type { Command } from "commander";
import { afterEach, describe, expect, it, vi } from "vitest";
import { buildProgram } from "./program.ts";
import { runProgram } from "./run-program.ts";
import { usualCommands } from "./usual-words.ts";

afterEach(() => {
  vi.restoreAllMocks();
});

async function run(...args: readonly string[]) {
  const [out, errors]: [string[], string[]] = [[], []];
  vi.spyOn(process.stdout, "write").mockImplementation((chunk) => out.push(String(chunk)) > 0);
  vi.spyOn(process.stderr, "write").mockImplementation((chunk) => errors.push(String(chunk)) > 0);
  const exitCode = await runProgram(args);
  process.exitCode = 0;
  return { exitCode, out: out.join(""), errors: errors.join("") };
}

describe("a command group without a subcommand", () => {
  it.each([
    [["vm"], "a subcommand is missing after trunkline vm: choose one of ", "list"],
    [["host", "maintenance"], "a subcommand is missing after trunkline host maintenance: choose one of ", "enter"],
    [[], "a command is missing after trunkline: choose one of ", "migrate"],
  ])("%j --json names the subcommands", async (args, message, subcommand) => {
    const { exitCode, out } = await run(...args, "--json");
    expect(exitCode).toBe(2);
    expect(JSON.parse(out)).toMatchObject({
      error: {
        code: "usage.invalid",
        message: expect.stringContaining(message) as string,
        details: { subcommands: expect.arrayContaining([subcommand]) as string[] },
      },
    });
  });

  it("prints the error together with the help", async () => {
    const { exitCode, out, errors } = await run("vm");
    expect([exitCode, out]).toEqual([2, ""]);
    expect(errors).toMatch(/Usage: trunkline vm [^]*a subcommand is missing/);
  });
});

describe("an unknown word", () => {
  it.each([
    ["evacuate kvm1", "trunkline host maintenance enter kvm1"],
    ["host drain", "trunkline host maintenance enter HOST"],
    ["host maintenance kvm1", "trunkline host maintenance enter kvm1"],
    ["host maintenance exti kvm1", "trunkline host maintenance exit kvm1"],
    ["move web1 --to kvm2", "trunkline migrate web1 --to kvm2"],
    ["vm stop web1", "trunkline vm shutdown web1"],
    ["list --all", "trunkline vm list"],
    ["migarte web1", "trunkline migrate web1"],
    ["failover enable", "trunkline automation checklist"],
    ["migrate web1 --target=kvm2", "--to HOST"],
    ["vm migrate web1 --bwlimit 5", "--rate BITS-PER-SECOND"],
    ["migrate web1 --dry-rn", "--dry-run"],
    ["vm list --host kvm1", "trunkline host show HOST"],
  ])("in `%s` leads to: %s", async (line, meant) => {
    const { exitCode, errors } = await run(...line.split(" "));
    expect([exitCode, errors.trim().split("\n").at(-1)]).toEqual([2, `Did you mean: ${meant}`]);
    const { out } = await run(...line.split(" "), "--json");
    expect(JSON.parse(out)).toMatchObject({ error: { code: "usage.invalid", hint: `Did you mean: ${meant}` } });
  });

  it.each(["host remote kvm1", "vm rest web1", "lab own", "store restart"])(
    "in `%s` leads to no destructive command",
    async (line) => {
      expect((await run(...line.split(" "))).errors).toMatch(/^error: unknown command.*\nFor help, see: .*--help\n$/);
    },
  );

  it("leads to the help under the current name of a command", async () => {
    expect((await run("network", "history", "--zzz")).errors).toContain("trunkline network history --help");
  });

  it("leads only to commands that exist", async () => {
    const program = await buildProgram();
    const exists = (command: Command | undefined, [word, ...rest]: readonly string[]): boolean =>
      command !== undefined &&
      (command.commands.length === 0 ||
        exists(
          command.commands.find((one) => [one.name(), ...one.aliases()].includes(word ?? "")),
          rest,
        ));
    const proposed = Object.values(usualCommands).flatMap((table) => Object.values(table));
    expect(proposed.filter((line) => !exists(program, line.split(" ")))).toEqual([]);
  });
});
