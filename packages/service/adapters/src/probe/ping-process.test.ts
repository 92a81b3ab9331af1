import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { PingProcess } from "./ping-process.ts";

let folder = "";

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "ping-"));
});

afterEach(() => {
  rmSync(folder, { recursive: true });
});

/** Prints the given line like ping does. The loop runs in a child process, as it would behind sudo or nsenter. */
function pingPrinting(line: string): readonly string[] {
  const path = join(folder, "prefix");
  const ping = `(echo $BASHPID > ${folder}/pid; while sleep 0.02; do echo "${line}" || exit; done) & wait`;
  writeFileSync(path, `#!/bin/bash\n${ping}\n`);
  chmodSync(path, 0o755);
  return [path];
}

const answer = "64 bytes from 10.0.30.60: icmp_seq=1 ttl=64 time=0.3 ms";

const isAlive = (pid: number): boolean => {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
};

it("counts answers, and stops the ping process completely", async () => {
  const ping = new PingProcess(pingPrinting(answer), "10.0.30.60", async () => true);
  expect(await ping.nextAnswer(5_000)).toBe(true);
  await ping.stop();
  expect(ping.figures().answers).toBeGreaterThan(0);
  const pid = Number(readFileSync(join(folder, "pid"), "utf8"));
  await expect.poll(() => isAlive(pid)).toBe(false);
});

it.each([
  ["a packet without an answer", "no answer yet for icmp_seq=1", true],
  ["an unreachable destination", "From 10.0.30.1 icmp_seq=1 Destination Host Unreachable", true],
  ["an answer from another machine with the same address", answer, false],
])("does not count %s as an answer", async (_what, line, isOurs) => {
  const ping = new PingProcess(pingPrinting(line), "10.0.30.60", async () => isOurs);
  expect(await ping.nextAnswer(150)).toBe(false);
  await ping.stop();
  expect(ping.figures()).toEqual({ answers: 0, silenceMs: 0, lastAnswerAt: null });
});

it("reports no answer if ping cannot be started", async () => {
  const ping = new PingProcess([join(folder, "missing")], "10.0.30.60", async () => true);
  expect(await ping.nextAnswer(50)).toBe(false);
  await ping.stop();
});

it("uses sudo if the login user may not open the socket of ping", async () => {
  const denied = 'echo "ping: socket: Operation not permitted" >&2; exit 2';
  const prefix = ["sh", "-c", `[ "$0" = sudo ] || { ${denied}; }; while echo "${answer}"; do sleep 0.02; done`];
  const ping = new PingProcess(prefix, "10.0.30.60", async () => true);
  expect(await ping.nextAnswer(60_000)).toBe(true);
  await ping.stop();
});
