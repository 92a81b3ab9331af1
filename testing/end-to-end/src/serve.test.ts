/** `trunkline serve` as a service of systemd: exit codes, log, files and failed starts. */
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { announcementFile } from "../../../packages/interfaces/cli/src/access/announced.ts";
import { RunningCommand } from "./testing/command.fixture.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-serve-"));
});
afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

it("`trunkline serve` ends completely if its start fails in the last step", async () => {
  // This file is the last one that the start writes.
  mkdirSync(announcementFile(join(folder, "simulated")), { recursive: true });
  const line = ["serve", "--simulated", "--port", "0", "--json", "--state", folder];
  const { exitCode, json, stderr } = await new RunningCommand(line).ended;
  expect({ exitCode, json }).toMatchObject({
    exitCode: 1,
    json: { error: { message: expect.stringContaining("EISDIR") as string } },
  });
  expect(stderr).not.toContain("the store was closed");
});

const file = (name: string, text: string, mode = 0o644): string => {
  const path = join(folder, name);
  writeFileSync(path, text);
  chmodSync(path, mode);
  return path;
};

const linesOf = (text: string): readonly Readonly<Record<string, unknown>>[] =>
  text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as Readonly<Record<string, unknown>>);

it("`trunkline serve` writes its log as JSON, notifies systemd when it is ready, and writes the first token to a file", async () => {
  const notifications = join(folder, "notifications");
  file("systemd-notify", `#!/bin/sh\necho "$@" >>'${notifications}'\n`, 0o755);
  const env = { NOTIFY_SOCKET: join(folder, "socket"), PATH: `${folder}:${process.env["PATH"]}` };
  const service = new RunningCommand(["serve", "--simulated", "--port", "0", "--state", folder], env);
  await service.says(/"the controller is ready"/);
  // The message to systemd may arrive later than the log line.
  while (!existsSync(notifications)) await delay(20);
  service.signal("SIGTERM");
  const { exitCode, stdout, stderr } = await service.ended;
  expect([exitCode, stdout]).toEqual([0, ""]);
  const token = join(folder, "simulated", "first-admin-token");
  expect(readFileSync(token, "utf8")).toMatch(/^trunkline_\S{43}\n$/);
  expect(statSync(token).mode & 0o777).toBe(0o600);
  expect(stderr).not.toContain(readFileSync(token, "utf8").trim());
  expect(linesOf(stderr)).toContainEqual(expect.objectContaining({ file: token }));
  expect(stderr).toContain("users, rules and events are deleted when this process stops");
  expect(linesOf(stderr).filter(({ level }) => level === "warn")).toEqual([]);
  expect(readFileSync(notifications, "utf8")).toMatch(/^--ready --status=answers at http:/);
});

/** Commands start from source, which takes many seconds on a busy machine. */
const slowStart = { timeout: 300_000 };

describe("a failed start with an invalid configuration", slowStart, () => {
  const failure = async (config: string, env: NodeJS.ProcessEnv = {}, state = folder) => {
    const line = ["serve", "--port", "0", "--config", file("trunkline.yaml", config), "--state", state];
    const { exitCode, stderr } = await new RunningCommand(line, { TRUNKLINE_LAB_ROOT: folder, ...env }).ended;
    return { exitCode, lastLine: linesOf(stderr).at(-1) };
  };

  it("has a special exit code for systemd, which prevents restarts, and otherwise exit code 1", async () => {
    const watched = await failure("listen: { prot: 1 }", { NOTIFY_SOCKET: join(folder, "socket") });
    expect(watched).toMatchObject({ exitCode: 78, lastLine: { level: "fatal", code: "config.invalid" } });
    const unit = readFileSync(new URL("../../../ops/trunkline.service", import.meta.url), "utf8");
    expect(unit).toMatch(/^RestartPreventExitStatus=.*\b78\b/m);
    expect(await failure("listen: { prot: 1 }")).toMatchObject({ exitCode: 1 });
  });

  it("is logged with the code and the hint of the lab if the lab does not exist", async () => {
    const line = ["serve", "--lab", "absent", "--port", "0", "--state", folder];
    const { stderr } = await new RunningCommand(line, { TRUNKLINE_LAB_ROOT: folder }).ended;
    const hint = expect.stringContaining("lab up") as string;
    expect(linesOf(stderr).at(-1)).toMatchObject({ level: "fatal", code: "lab.not-found", hint });
  });

  it("is logged with the missing or invalid certificate file", async () => {
    const { lastLine } = await failure("listen: { tls: { certFile: none.pem, keyFile: none.key } }");
    expect(lastLine).toMatchObject({
      code: "config.invalid",
      msg: expect.stringMatching(/certFile .*none\.pem/) as string,
    });
    file("text.pem", "no certificate");
    const { lastLine: other } = await failure("listen: { tls: { certFile: text.pem, keyFile: text.pem } }");
    expect(other).toMatchObject({ code: "config.invalid", hint: expect.stringContaining("text.pem") as string });
  });

  it("is logged with the state folder if it cannot be created", async () => {
    for (const state of ["/proc/trunkline", join(file("text", ""), "state")]) {
      const { exitCode, lastLine } = await failure("", {}, state);
      expect([exitCode, lastLine?.["msg"]]).toEqual([
        1,
        expect.stringContaining(`the state folder ${state} cannot be used`),
      ]);
      expect(lastLine?.["hint"]).toContain("stateFolder");
    }
  });
});
