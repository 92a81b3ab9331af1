import { tmpdir } from "node:os";
import type { Command } from "commander";
import { expect, it } from "vitest";
import { TrunklineError } from "@trunkline/model";
import { buildProgram } from "./program.ts";
import { inTermsOf } from "./usage-error.ts";

/** Parses a command line without running its action. */
async function parsed(line: string): Promise<Command> {
  const program = await buildProgram(line.split(" "));
  let reached = program;
  const replaceAction = (command: Command): void => {
    if (command.commands.length === 0) command.action(() => void (reached = command));
    for (const child of command.commands) replaceAction(child);
  };
  replaceAction(program);
  await program.parseAsync(["--state", tmpdir(), ...line.split(" ")], { from: "user" });
  return reached;
}

it.each([
  ["migrate vm1 --priority 500", "body.priority: must be at most 100", '--priority "500": must be at most 100'],
  ["vm migrate vm1 --to h?", "body.target: is no name", '--to "h?": is no name'],
  ["migrate vm1 --rate 900G", "body.maxRateBps: is too high", '--rate "900G": is too high'],
  ["migrate vm1 --deadline 99", "body.deadlineMs: must be at most 5000", '--deadline "99": must be at most 5000 ms'],
  ["migrate vm1 --accept X", "body.accept.0: is no check", "--accept: is no check"],
  ["pool set a/b", "params.name: use only letters", '<pool> "a/b": use only letters'],
  ["pool set a --cpu-limit 0", "body.cpu.limit: is too low", '--cpu-limit "0": is too low'],
  ["drs", "query.someField: is missing", "some field: is missing"],
])("an invalid request of `%s` names the option or argument", async (line, field, message) => {
  const details = { fields: [field] };
  const error = new TrunklineError("request.invalid", `invalid request: ${field}`, { details });
  expect(inTermsOf(await parsed(line), error)).toMatchObject({
    code: "request.invalid",
    message,
    details,
    hint: expect.stringMatching(/^For help, see: trunkline [a-z ]+ --help$/),
  });
});

it.each([
  ["move list", "migration"],
  ["ha status", "failover"],
  ["dpm plan", "standby"],
])("`%s` is a command of %s", async (line, name) => {
  expect((await parsed(line)).parent?.name()).toBe(name);
});
