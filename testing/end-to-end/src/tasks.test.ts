/** The commands for tasks, on a simulated cluster. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import type { Ended } from "./testing/command.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "trunkline-tasks-"));
const state = join(folder, "simulated");
const trunkline = async (...args: readonly string[]): Promise<Ended> =>
  await new RunningCommand([...args, "--json", "--state", state]).ended;

beforeAll(async () => {
  await new RunningCommand(["serve", "--simulated", "--detach", "--port", "0", "--state", folder, "--json"]).ended;
});
afterAll(async () => {
  await trunkline("serve", "--stop");
  rmSync(folder, { recursive: true, force: true });
});

it("`task cancel` ends a bulk migration, and `task wait` shows its migrations below it", async () => {
  const { stdout } = await trunkline("bulk", "run", "migrate", "--all");
  const id = /"id": "([^"]+)"/.exec(stdout)?.[1] ?? "";
  expect(await trunkline("task", "cancel", id)).toMatchObject({ exitCode: 0, json: { task: { id: `bulk:${id}` } } });
  expect(await trunkline("task", "wait", `bulk:${id}`)).toMatchObject({
    exitCode: 1,
    json: {
      task: {
        taskKind: "bulk",
        state: "cancelled",
        children: expect.arrayContaining([
          expect.objectContaining({ taskKind: "move", parent: `bulk:${id}` }),
        ]) as unknown,
      },
    },
  });
});

it("`bulk run --wait` returns the ended task", async () => {
  expect(await trunkline("bulk", "run", "suspend", "mail", "--wait")).toMatchObject({
    exitCode: 0,
    json: { task: { state: "completed", done: 1 } },
  });
});

it.each(["--smtp", "--server"])("`alarm mail %s` names the mail server", async (option) => {
  const server = `smtp://127.0.0.1:${option.length}`;
  const { json } = await trunkline("alarm", "mail", option, server, "--from", "a@example.org", "--to", "b@example.org");
  await trunkline("alarm", "mail", "--off");
  expect(json).toMatchObject({ mail: { server } });
});
