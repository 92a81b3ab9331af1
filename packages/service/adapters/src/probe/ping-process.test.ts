import { chmodSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";
import { SshConnection } from "../ssh/ssh-connection.ts";
import { sshShell } from "../ssh/ssh-shell.ts";
import { standInSsh } from "../ssh/stand-in-ssh.fixture.ts";
import { followCommand } from "./follow-command.ts";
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
  const ping = new PingProcess(followCommand(pingPrinting(answer)), "10.0.30.60", async () => true);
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
  const ping = new PingProcess(followCommand(pingPrinting(line)), "10.0.30.60", async () => isOurs);
  expect(await ping.nextAnswer(150)).toBe(false);
  await ping.stop();
  expect(ping.figures()).toEqual({ answers: 0, silenceMs: 0, lastAnswerAt: null });
});

it("reports no answer if ping cannot be started", async () => {
  const ping = new PingProcess(followCommand([join(folder, "missing")]), "10.0.30.60", async () => true);
  expect(await ping.nextAnswer(50)).toBe(false);
  await ping.stop();
});

it("uses sudo if the login user may not open the socket of ping", async () => {
  const denied = 'echo "ping: socket: Operation not permitted" >&2; exit 2';
  const prefix = ["sh", "-c", `[ "$0" = sudo ] || { ${denied}; }; while echo "${answer}"; do sleep 0.02; done`];
  const ping = new PingProcess(followCommand(prefix), "10.0.30.60", async () => true);
  expect(await ping.nextAnswer(60_000)).toBe(true);
  await ping.stop();
});

it("pings more addresses than sshd allows sessions in one of them, and ends each ping separately", async () => {
  const ssh = standInSsh();
  const connection = new SshConnection("kvm1", { host: "kvm1", text: "kvm1", options: [] }, ssh.program);
  onTestFinished(async () => await connection.close().finally(() => ssh.remove()));
  const program = `sh -c ': >${folder}/$$; while echo "${answer}"; do sleep 0.1; done'`;
  const follow = followCommand([join(folder, "missing")], sshShell("kvm1", connection, [program]));
  const start = (at: number) => new PingProcess(follow, `10.0.30.${at}`, async () => true);
  const alive = (): number => readdirSync(folder).map(Number).filter(isAlive).length;
  const [kept, others] = [start(1), Array.from({ length: 11 }, (_, at) => start(at + 2))];
  expect(await Promise.all([kept, ...others].map(async (ping) => await ping.nextAnswer(60_000)))).not.toContain(false);
  expect([alive(), ssh.calls().length]).toEqual([12, 2]);
  await Promise.all(others.map(async (ping) => await ping.stop()));
  await expect.poll(alive).toBe(1);
  expect(await kept.nextAnswer(60_000)).toBe(true);
  await kept.stop();
  await expect.poll(alive).toBe(0);
});
