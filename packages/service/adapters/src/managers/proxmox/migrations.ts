/**
 * Starts, finds, follows and cancels migrations of Proxmox VE. The task of an ordinary VM has the type `qmigrate`. For
 * a VM of the HA manager, the task `hamigrate` only files a request and ends with success; root starts the real task
 * later, without the rate limit.
 */
import { TrunklineError, defined } from "@trunkline/model";
import type { ManagedMove, ManagerMigrations, ManagerTask, MigrationStart } from "@trunkline/ports";
import { LostAnswer } from "../https.ts";
import { managerLimits } from "../limits.ts";
import { anything, migrationCapabilities, taskId, taskStatus, tasks } from "./answers.ts";
import { ApiError, explanationOf, nodePath, vmPath } from "./api.ts";
import type { Params, ProxmoxApi } from "./api.ts";
import { askPreconditions, uncheckedPartners } from "./precheck.ts";
import { requireTask, taskOf, taskPath } from "./tasks.ts";
import type { Task, TaskLogs } from "./tasks.ts";

export class ProxmoxMigrations implements ManagerMigrations {
  readonly #api: ProxmoxApi;
  readonly #logs: TaskLogs;

  constructor(api: ProxmoxApi, logs: TaskLogs) {
    this.#api = api;
    this.#logs = logs;
  }

  async mark(move: ManagedMove, signal: AbortSignal): Promise<string> {
    return (await this.#migrationsOf(move, signal)).map(({ order }) => order).join(" ");
  }

  async start(move: ManagedMove, rateBps: number | undefined, signal: AbortSignal): Promise<MigrationStart> {
    let params: Params;
    try {
      const conditions = await askPreconditions(this.#api, move, signal);
      const why = uncheckedPartners(conditions, move);
      if (why !== undefined) return { kind: "refused", why };
      // Older versions refuse parameters that they do not know.
      const keepsConnections =
        conditions["has-dbus-vmstate"] === true && (await this.#takesConnections(move.target, signal));
      params = {
        target: move.target,
        online: 1,
        ...(move.copiesDisks === true && { "with-local-disks": 1 }),
        ...(move.targetStorage !== undefined && { targetstorage: move.targetStorage }),
        ...(rateBps !== undefined && { bwlimit: Math.max(1, Math.floor(rateBps / 8 / 1024)) }),
        ...(keepsConnections && { "with-conntrack-state": 1 }),
      };
    } catch (error) {
      if (!(error instanceof TrunklineError)) throw error;
      return { kind: "refused", why: explanationOf(error) };
    }
    try {
      const path = `${vmPath(move.source, move.vm)}/migrate`;
      return { kind: "started", task: (await this.#api.call({ method: "POST", path, params }, taskId, signal)).data };
    } catch (error) {
      if (!(error instanceof TrunklineError) || mayHaveStarted(error)) throw error;
      return { kind: "refused", why: explanationOf(error) };
    }
  }

  async find(move: ManagedMove, mark: string, signal: AbortSignal): Promise<string | undefined> {
    const earlier = new Set(mark.split(" "));
    const user = this.#api.user.toLowerCase();
    const all = await this.#migrationsOf(move, signal);
    return all.find((task) => !earlier.has(task.order) && task.user.toLowerCase() === user)?.upid;
  }

  async follow(upid: string, signal: AbortSignal): Promise<ManagerTask> {
    const task = requireTask(upid);
    const own = await this.#stateOf(task, signal);
    if (task.type !== "hamigrate") return { ...own, isHaManaged: false };
    if (own.error !== undefined) return { ...own, isHaManaged: true };
    const real = (await this.#tasksOf(task.node, task.vm, "qmigrate", signal)).find(({ order }) => order > task.order);
    return { ...(real === undefined ? { state: "waiting" } : await this.#stateOf(real, signal)), isHaManaged: true };
  }

  async cancel(upid: string, signal: AbortSignal): Promise<string | undefined> {
    const task = requireTask(upid);
    if (task.type === "hamigrate")
      return "the HA manager of Proxmox VE carries out this migration, and only root can stop it";
    try {
      await this.#api.call(
        { method: "DELETE", path: taskPath(task), timeoutMs: managerLimits.cancelMs },
        anything,
        signal,
      );
      return undefined;
    } catch (error) {
      if (error instanceof ApiError && error.status === 403)
        return `Proxmox VE refuses to stop the task: ${error.words}`;
      throw error;
    }
  }

  /** During an upgrade, the target may still have version 8, which lacks this call. */
  async #takesConnections(node: string, signal: AbortSignal): Promise<boolean> {
    try {
      const answer = await this.#api.get(
        `${nodePath(node)}/capabilities/qemu/migration`,
        migrationCapabilities,
        signal,
      );
      return answer["has-dbus-vmstate"] === true;
    } catch (error) {
      if (error instanceof ApiError && error.status === 501) return false;
      throw error;
    }
  }

  /** Reads the status before the log, so that the last lines of an ended task are not missed. */
  async #stateOf(task: Task, signal: AbortSignal): Promise<Omit<ManagerTask, "isHaManaged">> {
    const { status, exitstatus = "no status" } = await this.#api.get(`${taskPath(task)}/status`, taskStatus, signal);
    const { progress, remote, error } = await this.#logs.read(task, signal);
    if (status !== "stopped") return { state: "running", ...progress };
    const isSuccess = exitstatus === "OK" || exitstatus.startsWith("WARNINGS");
    const causes = [remote, error].filter((line) => line !== undefined && !exitstatus.includes(line));
    const why = causes.length === 0 ? exitstatus : `${exitstatus}: ${causes.join("; ")}`;
    return { state: "ended", ...progress, ...defined({ error: isSuccess ? undefined : why }) };
  }

  async #migrationsOf({ vm, source }: ManagedMove, signal: AbortSignal): Promise<readonly Task[]> {
    const requests = await this.#tasksOf(source, vm, "hamigrate", signal);
    return [...requests, ...(await this.#tasksOf(source, vm, "qmigrate", signal))];
  }

  /** Returns the newest tasks of a type, the oldest of them first. */
  async #tasksOf(node: string, vmid: string, type: string, signal: AbortSignal): Promise<readonly Task[]> {
    const params = { vmid, typefilter: type, source: "all", limit: managerLimits.markedTasks };
    const listed = await this.#api.get(`${nodePath(node)}/tasks`, tasks, signal, params);
    return listed
      .flatMap(({ upid }) => taskOf(upid) ?? [])
      .filter((task) => task.type === type && task.vm === vmid)
      .sort((left, right) => (left.order < right.order ? -1 : 1));
  }
}

/** A node can fail after it has started the task's process, and a proxy can fail after it has passed the request on. */
function mayHaveStarted(error: TrunklineError): boolean {
  if (!(error instanceof ApiError)) return error instanceof LostAnswer;
  return (
    error.status > 500 ||
    (error.status === 500 && /timeout|timed out|worker|lock file|internal server/i.test(error.words))
  );
}
