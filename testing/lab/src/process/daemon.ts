/**
 * Starts daemons that outlive this process. Daemons stay in the foreground, so their PID is known at once. Their output
 * goes to a log file.
 */
import { spawn } from "node:child_process";
import { closeSync, existsSync, openSync, readFileSync } from "node:fs";
import type { LabContext } from "../context.ts";
import { LabError } from "../lab-error.ts";
import { DAEMON_START_TIMEOUT_MS, LOG_TAIL_BYTES, LOG_TAIL_LINES } from "../limits.ts";
import { identify, isAlive } from "./identity.ts";
import { toolEnvironment } from "./run.ts";
import { waitFor } from "./wait.ts";

export type DaemonSpec = {
  readonly node: string;
  readonly role: string;
  readonly command: readonly string[];
  readonly logFile: string;
  readonly ownLogFile?: string;
  readonly environment?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
  readonly isReady: () => Promise<boolean>;
};

/** Starts the daemon if it is not running, and waits until it answers. Returns true if it was started. */
export async function ensureDaemon(context: Omit<LabContext, "plan">, spec: DaemonSpec): Promise<boolean> {
  const known = context.state.process(spec.node, spec.role);
  const wasAlive = known !== undefined && isAlive(known);
  if (!wasAlive) {
    context.log(`${spec.node}: starting ${spec.role}`);
    startDaemon(context, spec);
  }
  const timeoutMs = spec.timeoutMs ?? DAEMON_START_TIMEOUT_MS;
  const ready = await waitFor(
    async () => {
      if (await spec.isReady()) return "ready" as const;
      const started = context.state.process(spec.node, spec.role);
      return started !== undefined && isAlive(started) ? undefined : ("dead" as const);
    },
    { timeoutMs, signal: context.signal },
  );
  if (ready === "ready") return !wasAlive;
  const logs = [spec.logFile, spec.ownLogFile].filter((file) => file !== undefined);
  const what = ready === "dead" ? "ended immediately" : `did not answer within ${timeoutMs} ms`;
  const tail = logs.map(tailOf).join("\n").trim();
  throw new LabError("lab.daemon", `${spec.role} of ${spec.node} ${what}. The end of its log:\n${tail}`, {
    hint: `Read ${logs.join(" and ")}, then remove the incomplete lab with \`trunkline lab down\`.`,
    details: { node: spec.node, role: spec.role, logs },
  });
}

function startDaemon(context: Omit<LabContext, "plan">, spec: DaemonSpec): void {
  const [file = "", ...argv] = spec.command;
  const log = openSync(spec.logFile, "a", 0o600);
  try {
    const child = spawn(file, argv, {
      detached: true,
      stdio: ["ignore", log, log],
      env: toolEnvironment(spec.environment),
    });
    // Ignore the error event of a missing program. The code below reports that the daemon has ended.
    child.once("error", () => undefined);
    child.unref();
    const identity = child.pid === undefined ? undefined : identify(child.pid);
    if (identity !== undefined) context.state.recordProcess(spec.node, spec.role, identity);
  } finally {
    closeSync(log);
  }
}

export function tailOf(file: string): string {
  if (!existsSync(file)) return "";
  const lines = readFileSync(file).subarray(-LOG_TAIL_BYTES).toString("utf8").trimEnd().split("\n");
  return lines.slice(-LOG_TAIL_LINES).join("\n");
}
