/** Reads the IDs and logs of tasks. A log is no contract, so it gives progress and explanations, but no outcome. */
import { TrunklineError, defined } from "@trunkline/model";
import type { ManagerTask } from "@trunkline/ports";
import { managerLimits } from "../limits.ts";
import { taskLog } from "./answers.ts";
import { nodePath } from "./api.ts";
import type { ProxmoxApi } from "./api.ts";

/** The parts of `UPID:NODE:PID:PROCESS-START:START:TYPE:VM:USER:`, whose numbers are hexadecimal. */
export interface Task {
  readonly upid: string;
  readonly node: string;
  readonly type: string;
  readonly vm: string;
  readonly user: string;
  /** Orders the tasks of one node. */
  readonly order: string;
}

export function taskOf(upid: string): Task | undefined {
  const [, node, pid = "", ticks = "", start = "", type = "", vm = "", user = ""] =
    /^UPID:([^:]+):(\w+):(\w+):(\w+):([^:]+):([^:]*):([^:]+):$/.exec(upid) ?? [];
  const order = [start, ticks, pid].map((part) => part.padStart(9, "0")).join("");
  return node === undefined ? undefined : { upid, node, type, vm, user, order };
}

export function requireTask(upid: string): Task {
  const task = taskOf(upid);
  if (task === undefined) throw new TrunklineError("manager.failed", `${upid} is not a task of Proxmox VE`);
  return task;
}

export const taskPath = ({ node, upid }: Task): string => `${nodePath(node)}/tasks/${encodeURIComponent(upid)}`;

export interface LogFacts {
  readonly lines: number;
  readonly progress: Pick<ManagerTask, "transferredBytes" | "totalBytes" | "rateBps" | "downtimeMs">;
  readonly target?: string;
  /** The last message of the target before the first error, which usually is its cause. */
  readonly remote?: string;
  readonly error?: string;
}

export class TaskLogs {
  readonly #api: ProxmoxApi;
  readonly #facts = new Map<string, LogFacts>();

  constructor(api: ProxmoxApi) {
    this.#api = api;
  }

  known({ upid }: Task): LogFacts {
    return this.#facts.get(upid) ?? { lines: 0, progress: {} };
  }

  /** Fetches the new lines. Keeps the known facts if the log cannot be read. */
  async read(task: Task, signal: AbortSignal): Promise<LogFacts> {
    let facts = this.known(task);
    try {
      for (let page = 0; page < managerLimits.pages; page += 1) {
        const params = { start: facts.lines, limit: managerLimits.logLines };
        const lines = await this.#api.get(`${taskPath(task)}/log`, taskLog, signal, params);
        // An empty log has the line "no content", which the first real line replaces.
        for (const { n, t } of lines)
          if (n > facts.lines && t !== "no content") facts = { ...withLine(facts, t), lines: n };
        if (lines.length < managerLimits.logLines) break;
      }
    } catch (error) {
      if (!(error instanceof TrunklineError)) throw error;
    }
    this.#facts.delete(task.upid);
    this.#facts.set(task.upid, facts);
    const [oldest = ""] = this.#facts.keys();
    if (this.#facts.size > managerLimits.followedTasks) this.#facts.delete(oldest);
    return facts;
  }
}

const size = String.raw`([\d.]+ (?:[KMGT]i)?B)`;
const active = new RegExp(`^migration active, transferred ${size} of ${size} VM-state, ${size}/s`);
const completed = new RegExp(`^migration completed, transferred ${size} VM-state`);

/** The log's "average migration speed" is the configured memory divided by the time, so it is not a rate. */
function withLine(facts: LogFacts, stamped: string): LogFacts {
  const line = stamped.replace(/^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d /, "").trim();
  const [, sent, total, rate] = active.exec(line) ?? completed.exec(line) ?? [];
  const downtime = / - downtime (\d+) ms/.exec(line)?.[1];
  const rateBytes = bytesOf(rate);
  const progress = defined({
    transferredBytes: bytesOf(sent),
    totalBytes: bytesOf(total),
    rateBps: rateBytes === undefined ? undefined : rateBytes * 8,
    downtimeMs: downtime === undefined ? undefined : Number(downtime),
  });
  const found = defined({
    target: /^starting migration of VM \d+ to node '([^']+)'/.exec(line)?.[1],
    remote: facts.error === undefined && /^\[[\w.-]+\] /.test(line) ? line : undefined,
    error: facts.error ?? /^ERROR: (.+)/.exec(line)?.[1],
  });
  return { ...facts, ...found, progress: { ...facts.progress, ...progress } };
}

function bytesOf(text: string | undefined): number | undefined {
  const [number, unit = ""] = text?.split(" ") ?? [];
  return number === undefined ? undefined : Math.round(Number(number) * 1024 ** "BKMGT".indexOf(unit.charAt(0)));
}
