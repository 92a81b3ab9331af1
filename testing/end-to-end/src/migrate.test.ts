/** Interrupts `trunkline migrate` after the controller has received the request, and before the command has an answer. */
import { createServer, request } from "node:http";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "trunkline-migrate-"));
const state = join(folder, "simulated");
// Commands find the simulation in the folder that `serve` was given.
const env = { TRUNKLINE_STATE: folder };

/** Forwards all requests, but delays the answer to a migration request until the test calls `releaseAnswer`. */
let proxy: Server;
let releaseAnswer: () => void;
let isRequested: Promise<void>;
beforeAll(async () => {
  const started = await new RunningCommand([
    "serve",
    "--simulated",
    "--detach",
    "--port",
    "0",
    "--state",
    folder,
    "--json",
  ]).ended;
  const { url } = started.json as { readonly url: string };
  const isReleased = new Promise<void>((resolve) => {
    releaseAnswer = resolve;
  });
  let onRequested = (): void => undefined;
  isRequested = new Promise((resolve) => {
    onRequested = resolve;
  });
  proxy = createServer((incoming, answer) => {
    const { method, headers, url: path = "/" } = incoming;
    const forwarded = request(new URL(path, url), { method, headers }, (answered) => {
      const isHeld = method === "POST" && path.endsWith("/moves");
      if (isHeld) onRequested();
      void (isHeld ? isReleased : Promise.resolve()).then(() => {
        answer.writeHead(answered.statusCode ?? 500, answered.headers);
        answered.pipe(answer);
      });
    });
    incoming.pipe(forwarded);
  });
  await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
});
afterAll(async () => {
  proxy.closeAllConnections();
  proxy.close();
  await new RunningCommand(["serve", "--stop", "--state", state]).ended;
  rmSync(folder, { recursive: true, force: true });
});

it("an interrupted `migrate --no-wait` cancels the migration that it has requested", { timeout: 300_000 }, async () => {
  const server = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const token = readFileSync(join(state, "local-token"), "utf8").trim();
  const line = ["migrate", "web-01", "--to", "ada", "--no-wait", "--rate", "10M", "--json", "--server", server];
  const command = new RunningCommand(line, { ...env, TRUNKLINE_TOKEN: token });
  await Promise.race([isRequested, command.ended]);
  command.signal("SIGINT");
  await command.says(/cancelling/);
  releaseAnswer();
  expect(await command.ended).toMatchObject({ exitCode: 1, json: { error: { code: "move.cancelled" } } });
  // The migration ends after the controller has stopped its checks.
  const moves = async (): Promise<string> =>
    JSON.stringify((await new RunningCommand(["move", "list", "--json"], env).ended).json);
  await expect.poll(moves, { timeout: 120_000, interval: 1_000 }).toContain("cancelled");
});
