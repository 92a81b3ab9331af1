import { execFileSync, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { describe, expect, onTestFinished, test } from "vitest";
import { HostProgram } from "./host-program.ts";
import { ProgramSessions } from "./program-sessions.ts";

const { signal } = new AbortController();
const hasPython = spawnSync("python3", ["--version"]).status === 0 && process.platform === "linux";

async function started(sessions: ProgramSessions) {
  const label = randomUUID();
  const program = new HostProgram(
    { name: "h1", prefix: [], sessions },
    { name: "relay", label: [`it's\n$(${label})`] },
  );
  onTestFinished(async () => await program.close());
  await program.ask({}, signal);
  const pid = Number(execFileSync("pgrep", ["-f", label]));
  return { program, pid, launcher: Number(execFileSync("ps", ["-o", "ppid=", String(pid)])) };
}

describe.skipIf(!hasPython)(`sessions (python3 is ${hasPython ? "" : "not "}installed)`, { timeout: 120_000 }, () => {
  test("runs share a launcher, and one that hangs, fails or is killed does not disturb the others", async () => {
    const sessions = new ProgramSessions();
    onTestFinished(() => sessions.close());
    const [stopped, failing, healthy] = [await started(sessions), await started(sessions), await started(sessions)];
    expect(new Set([stopped.launcher, failing.launcher, healthy.launcher]).size).toBe(1);
    process.kill(stopped.pid, "SIGSTOP");
    stopped.program.tell({ padding: "x".repeat(1 << 20) });
    failing.program.tell({ receive: {} });
    expect((await failing.program.ended).message).toContain("receive() missing");
    await healthy.program.ask({ padding: "x".repeat(1 << 20) }, signal);
    process.kill(stopped.pid, "SIGKILL");
    expect((await stopped.program.ended).message).toContain("it was killed");
    await expect(healthy.program.ask({}, signal)).resolves.toHaveProperty("sentBytes");
  });

  test("the runs of a killed launcher end, and the next run gets a new one", async () => {
    const sessions = new ProgramSessions();
    onTestFinished(() => sessions.close());
    const [first, second] = [await started(sessions), await started(sessions)];
    process.kill(first.launcher, "SIGKILL");
    await Promise.all([first.program.ended, second.program.ended]);
    const isRunning = ({ pid }: typeof first): boolean =>
      /^[^Z]/.test(spawnSync("ps", ["-o", "stat=", String(pid)], { encoding: "utf8" }).stdout);
    await expect.poll(() => [first, second].some(isRunning)).toBe(false);
    expect((await started(sessions)).launcher).not.toBe(first.launcher);
  });
});
