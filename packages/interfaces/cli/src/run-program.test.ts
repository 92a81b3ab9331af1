import { afterEach, describe, expect, it, vi } from "vitest";
import { runProgram } from "./run-program.ts";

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
