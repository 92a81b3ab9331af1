/** Runs the service as a child process and uses its HTTP API. */
import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { createClient, fetchTransport } from "@trunkline/api";
import type { AnswerOf, Client, InputOf } from "@trunkline/api";
import { TrunklineError, hostName } from "@trunkline/model";
import type { ClusterEvent, MoveId, UpdateRun } from "@trunkline/model";
import { limits } from "./limits.ts";
import { processorSecondsOf } from "./process-time.ts";

export type Move = AnswerOf<"moves.show">;
type Spec = Partial<InputOf<"moves.create">["body"]>;

const launcher = fileURLToPath(new URL("../../../trunkline", import.meta.url));

export class ServiceProcess {
  readonly #child: ChildProcess;
  readonly #client: Client;
  readonly #ended: Promise<unknown>;
  readonly #log: () => string;
  readonly #stopped = new AbortController();
  readonly #phases = new Map<MoveId, string>();
  readonly #moving = new Set<MoveId>();
  #movingSinceMs = 0;
  #movingMs = 0;
  readonly #waiting = new Set<() => void>();

  /** Resolves when the service is ready and has resolved unfinished migrations. */
  static async start(labName: string, state: string, signal: AbortSignal): Promise<ServiceProcess> {
    return await ServiceProcess.startOver(["--lab", labName], state, signal);
  }

  /** @param cluster command line options that select the cluster */
  static async startOver(cluster: readonly string[], state: string, signal: AbortSignal): Promise<ServiceProcess> {
    const line = ["serve", "--port", "0", "--state", state, ...cluster];
    const child = spawn(launcher, line, { stdio: ["ignore", "ignore", "pipe"] });
    let errors = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      errors = (errors + text).slice(-limits.excerptChars);
    });
    const url = await waitForAddress(child, join(state, "service.json"), () => errors);
    const token = readFileSync(join(state, "local-token"), "utf8").trim();
    const client = createClient({ transport: fetchTransport(url), token });
    const service = new ServiceProcess(child, client, () => errors);
    await service.#whenReady(signal);
    return service;
  }

  private constructor(child: ChildProcess, client: Client, log: () => string) {
    this.#child = child;
    this.#client = client;
    this.#log = log;
    this.#ended = once(child, "close").then(() => {
      this.#wakeWaiting();
    });
    void this.#follow();
  }

  get residentBytes(): number {
    return this.#statusBytes("VmRSS");
  }

  get peakBytes(): number {
    return this.#statusBytes("VmHWM");
  }

  get processorS(): number {
    return processorSecondsOf(this.#child.pid ?? Number.NaN);
  }

  async leads(): Promise<boolean> {
    return (await this.#client.call("service.about", {}, callOptions())).leads === true;
  }

  async metric(name: string): Promise<number> {
    const text = await this.#client.call("service.metrics", {}, callOptions());
    return Number(new RegExp(`^${name} (.+)$`, "m").exec(text)?.[1] ?? Number.NaN);
  }

  async switches(): Promise<AnswerOf<"switches.list">["items"]> {
    return (await this.#client.call("switches.list", {}, callOptions())).items;
  }

  #proc(file: string): string {
    return readFileSync(`/proc/${this.#child.pid}/${file}`, "utf8");
  }

  #statusBytes(name: string): number {
    return Number(new RegExp(`^${name}:\\s+(\\d+) kB`, "m").exec(this.#proc("status"))?.[1] ?? Number.NaN) * 1024;
  }

  async request(vm: string, target: string, spec: Spec = {}): Promise<MoveId> {
    const body = { vm, target: hostName(target), ...spec };
    const answer = await this.#client.call("moves.create", { body }, callOptions());
    if (!("request" in answer)) throw new TypeError("the service returned a report instead of a migration request");
    return answer.request.id;
  }

  async endQuarantine(host: string): Promise<void> {
    const call = { params: { name: hostName(host) }, body: { reason: null } };
    await this.#client.call("quarantine.change", call, callOptions());
  }

  async set(path: string, value: string | number | boolean): Promise<void> {
    await this.#client.call("service.set", { body: { path, value } }, callOptions());
  }

  async move(id: MoveId): Promise<Move> {
    return await this.#client.call("moves.show", { params: { id } }, callOptions());
  }

  async movesUnderWay(): Promise<number> {
    return (await this.#client.call("moves.list", { query: { isOver: false } }, callOptions())).items.length;
  }

  /** Time in which at least one migration was running. */
  get movingMs(): number {
    return this.#movingMs;
  }

  async endedMoves(): Promise<AnswerOf<"moves.list">["items"]> {
    return (await this.#client.call("moves.list", { query: { isOver: true } }, callOptions())).items;
  }

  /** Begins the update of all hosts. @returns the ID of the run. */
  async updateHosts(): Promise<string> {
    const begun = await this.#client.call("updates.create", { body: {} }, callOptions());
    if (!("id" in begun)) throw new TypeError("the service returned a plan instead of an update run");
    return begun.id;
  }

  async updateRun(id: string): Promise<UpdateRun> {
    return await this.#client.call("updates.show", { params: { id } }, callOptions());
  }

  async network(): Promise<AnswerOf<"fabric.show">> {
    return await this.#client.call("fabric.show", {}, callOptions());
  }

  async eventsOf(id: MoveId): Promise<readonly string[]> {
    const { items } = await this.#client.call("moves.transitions", { params: { id } }, callOptions());
    return items.flatMap(({ event }) => (event === null ? [] : [event.kind]));
  }

  /** Returns the time between two events of the journal. */
  async msBetween(id: MoveId, first: string, second: string): Promise<number> {
    const { items } = await this.#client.call("moves.transitions", { params: { id } }, callOptions());
    const atMs = (kind: string): number => Date.parse(items.find(({ event }) => event?.kind === kind)?.at ?? "");
    return atMs(second) - atMs(first);
  }

  phaseOf(id: MoveId): string | undefined {
    return this.#phases.get(id);
  }

  /** Returns false if the migration ended before this phase. */
  async reaches(id: MoveId, phase: string): Promise<boolean> {
    for (;;) {
      const now = this.#phases.get(id);
      if (now === phase) return true;
      if (now !== undefined && ends.has(now)) return false;
      if (this.#child.exitCode !== null) throw new TypeError(`the service ended:\n${this.#log()}`);
      await new Promise<void>((resolve) => {
        this.#waiting.add(resolve);
      });
    }
  }

  async kill(): Promise<void> {
    this.#stopped.abort();
    this.#child.kill("SIGKILL");
    await this.#ended;
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    this.#child.kill("SIGTERM");
    await this.#ended;
  }

  async #whenReady(signal: AbortSignal): Promise<void> {
    const deadline = performance.now() + limits.serviceReadyMs;
    for (;;) {
      const isReady = await this.#client.call("service.ready", {}, callOptions()).then(
        () => true,
        () => false,
      );
      if (isReady) return;
      if (this.#child.exitCode !== null || performance.now() > deadline)
        throw new TrunklineError("lab.failed", `the service is not ready:\n${this.#log()}`);
      await pause(readyPauseMs, undefined, { signal });
    }
  }

  async #follow(): Promise<void> {
    try {
      for await (const message of this.#client.followEvents({ signal: this.#stopped.signal }))
        if (message.kind === "event") this.#handle(message.event.event);
    } catch {
      // The connection has ended. The end of the process wakes up all waiting calls.
    }
  }

  #handle(event: ClusterEvent): void {
    if (event.kind === "move") this.#phases.set(event.move, event.phase);
    if (event.kind === "move-reported") this.#phases.set(event.move, event.outcome);
    if (event.kind === "move" && event.phase !== "queued") this.#moves(event.move, true);
    if (event.kind === "move-reported") this.#moves(event.move, false);
    this.#wakeWaiting();
  }

  #moves(move: MoveId, isMoving: boolean): void {
    const before = this.#moving.size;
    if (isMoving) this.#moving.add(move);
    else this.#moving.delete(move);
    if (before === 0 && this.#moving.size > 0) this.#movingSinceMs = performance.now();
    if (before > 0 && this.#moving.size === 0) this.#movingMs += performance.now() - this.#movingSinceMs;
  }

  #wakeWaiting(): void {
    for (const resolve of this.#waiting) resolve();
    this.#waiting.clear();
  }
}

async function waitForAddress(child: ChildProcess, path: string, errors: () => string): Promise<string> {
  child.once("error", () => undefined);
  while (child.exitCode === null && child.signalCode === null && child.pid !== undefined) {
    const announced = existsSync(path) ? readFileSync(path, "utf8") : "";
    const [, pid, url] = /"pid":(\d+).*"url":"([^"]+)"/.exec(announced) ?? [];
    if (url !== undefined && Number(pid) === child.pid) return url;
    await pause(readyPauseMs);
  }
  throw new TrunklineError("lab.failed", `the service did not start:\n${errors()}`);
}

const ends = new Set(["completed", "failed", "cancelled", "refused", "unsettled"]);
const readyPauseMs = 100;
const callOptions = (): { readonly signal: AbortSignal } => ({ signal: AbortSignal.timeout(limits.commandMs) });
