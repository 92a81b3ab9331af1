/** The real service as a child process that tests can start, call, observe, stop and kill. */
import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { createClient, fetchTransport } from "@trunkline/api";
import type { AnswerOf, Client, InputOf } from "@trunkline/api";
import { hostName } from "@trunkline/model";
import type { ClusterEvent, HostName, MoveId } from "@trunkline/model";
import { documentIn } from "./command.fixture.ts";
import { until } from "./faults.fixture.ts";

export interface ServiceSpec {
  readonly state: string;
  readonly args: readonly string[];
  /** Command line prefix that starts the service in another environment. */
  readonly through?: readonly string[];
}

export type Move = AnswerOf<"moves.show">;
type Spec = Partial<InputOf<"moves.create">["body"]>;

const launcher = fileURLToPath(new URL("../../../../trunkline", import.meta.url));
/** Timeout for one answer on a busy machine. */
const answerMs = 60_000;

/** Starts the service, and waits until it is ready. */
export async function startService({ state, args, through = [] }: ServiceSpec): Promise<RunningService> {
  const line = ["serve", "--port", "0", "--json", "--state", state, ...args];
  const [file = launcher, ...rest] = [...through, launcher, ...line];
  const child = spawn(file, rest, { stdio: ["ignore", "pipe", "pipe"] });
  let errors = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    errors += text;
  });
  const { url, stateFolder } = await announcedBy(child, () => errors);
  // The process may have its own mounts, so the file is read through the root folder of the process.
  const token = readFileSync(join(`/proc/${child.pid}/root`, stateFolder, "local-token"), "utf8").trim();
  const client = createClient({ transport: fetchTransport(url), token });
  const service = new RunningService(child, url, client, () => errors);
  await service.isFollowed;
  await until(async () => {
    if (service.isOver) throw new Error(`the service ended before it was ready:\n${errors}`);
    return await client.call("service.ready", {}, { signal: AbortSignal.timeout(answerMs) }).then(
      () => true,
      () => false,
    );
  });
  return service;
}

interface Started {
  readonly url: string;
  readonly stateFolder: string;
}

async function announcedBy(child: ChildProcess, errors: () => string): Promise<Started> {
  let text = "";
  child.stdout?.setEncoding("utf8");
  return await new Promise((resolve, reject) => {
    child.stdout?.on("data", (chunk: string) => {
      text += chunk;
      const started = documentIn(text) as Started | undefined;
      if (started !== undefined) resolve(started);
    });
    child.once("error", reject);
    child.once("close", () => reject(new Error(`the service did not start:\n${errors()}${text}`)));
  });
}

export class RunningService {
  readonly url: string;
  readonly client: Client;
  /** All received events. */
  readonly events: ClusterEvent[] = [];
  readonly isFollowed: Promise<void>;
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;
  readonly #log: () => string;
  readonly #abortController = new AbortController();
  readonly #waiting = new Set<() => void>();

  constructor(child: ChildProcess, url: string, client: Client, log: () => string) {
    this.#child = child;
    this.#log = log;
    this.url = url;
    this.client = client;
    this.#ended = once(child, "close").then(() => this.#logLine());
    this.isFollowed = new Promise((resolve) => {
      void this.#follow(resolve);
    });
  }

  get pid(): number {
    return this.#child.pid ?? Number.NaN;
  }

  get log(): string {
    return this.#log();
  }

  get isOver(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  signal(name: NodeJS.Signals): void {
    this.#child.kill(name);
  }

  async killed(): Promise<void> {
    this.#abortController.abort();
    this.#child.kill("SIGKILL");
    await this.#ended;
  }

  /** Stops the service like systemd. @returns the exit code. */
  async stopped(): Promise<number | null> {
    if (!this.isOver) this.#child.kill("SIGTERM");
    await this.#ended;
    this.#abortController.abort();
    return this.#child.exitCode;
  }

  async request(vm: string, target: string, spec: Spec = {}): Promise<MoveId> {
    const body = { vm, target: hostName(target), ...spec };
    const answer = await this.client.call("moves.create", { body }, this.asked());
    if (!("request" in answer)) throw new Error("a request for a move was answered with a report");
    return answer.request.id;
  }

  async move(id: MoveId): Promise<Move> {
    return await this.client.call("moves.show", { params: { id } }, this.asked());
  }

  /** Waits for the final report of a migration. @returns the migration. */
  async endOf(id: MoveId): Promise<Move> {
    await this.saw((event) => event.kind === "move-reported" && event.move === id && event.outcome !== "unsettled");
    return await this.move(id);
  }

  async reaches(id: MoveId, phase: string): Promise<void> {
    await this.saw((event) => event.kind === "move" && event.move === id && event.phase === phase);
  }

  /** Waits for a matching event, or finds an earlier one. Only the timeout of the test applies. @throws if the service ends. */
  async saw(isMatch: (event: ClusterEvent) => boolean): Promise<void> {
    for (let checked = 0; ;) {
      for (; checked < this.events.length; checked += 1) {
        const event = this.events[checked];
        if (event !== undefined && isMatch(event)) return;
      }
      if (this.isOver) throw new Error(`the service ended before the expected event:\n${this.#log()}`);
      await new Promise<void>((resolve) => {
        this.#waiting.add(resolve);
      });
    }
  }

  host(name: string): { readonly params: { readonly name: HostName } } {
    return { params: { name: hostName(name) } };
  }

  asked(): { readonly signal: AbortSignal } {
    return { signal: AbortSignal.timeout(answerMs) };
  }

  async #follow(onReady: () => void): Promise<void> {
    try {
      for await (const message of this.client.followEvents({ signal: this.#abortController.signal })) {
        if (message.kind === "ready") onReady();
        if (message.kind === "event") this.events.push(message.event.event);
        this.#logLine();
      }
    } catch {
      // The service has ended, which also wakes all waiting functions.
    }
  }

  #logLine(): void {
    for (const resolve of this.#waiting) resolve();
    this.#waiting.clear();
  }
}
