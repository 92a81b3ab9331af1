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
  return { program, pid, shell: Number(execFileSync("ps", ["-o", "ppid=", String(pid)])) };
}

describe.skipIf(!hasPython)(`sessions (python3 is ${hasPython ? "" : "not "}installed)`, { timeout: 120_000 }, () => {
  test("a session runs the next program only after an end on request", async () => {
    const sessions = new ProgramSessions();
    onTestFinished(() => sessions.close());
    const first = await started(sessions);
    await first.program.close();
    first.program.tell({ late: true });
    const second = await started(sessions);
    process.kill(second.pid, "SIGKILL");
    expect((await second.program.ended).message).toContain("it was killed");
    const third = await started(sessions);
    expect([second.shell === first.shell, third.shell === first.shell]).toEqual([true, false]);
  });
});
