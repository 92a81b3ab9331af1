/**
 * Runs a server in a separate process, so that its CPU time and memory can be measured. The benchmark tells it which
 * events to publish.
 */
import { fork } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { moveId, TrunklineError } from "@trunkline/model";
import type { Store } from "@trunkline/ports";
import { limits } from "./limits.ts";

type Order =
  | { readonly kind: "publish"; readonly events: number; readonly perSecond: number }
  | { readonly kind: "usage" };

type Message =
  | { readonly kind: "listening"; readonly url: string; readonly token: string }
  | { readonly kind: "published" }
  | { readonly kind: "usage"; readonly bytes: number; readonly cpuMs: number };

export interface Usage {
  readonly bytes: number;
  readonly cpuMs: number;
}

export interface ServerProcess {
  readonly url: string;
  readonly token: string;
  publish(events: number, perSecond: number): Promise<void>;
  usage(): Promise<Usage>;
}

export interface ServerSpec {
  /** A file that calls `serveOrders` when it is ready. */
  readonly module: URL;
  readonly args: readonly string[];
}

export async function withServer<T>(
  { module, args }: ServerSpec,
  signal: AbortSignal,
  use: (server: ServerProcess) => Promise<T>,
): Promise<T> {
  const child = fork(module, args, {
    execArgv: ["--conditions=source"],
    stdio: ["ignore", "ignore", "inherit", "ipc"],
    signal,
  });
  child.on("error", () => undefined);
  try {
    const { url, token } = await answerOf(child, "listening");
    return await use({
      url,
      token,
      publish: async (events, perSecond) => {
        order(child, { kind: "publish", events, perSecond });
        await answerOf(child, "published", (events / perSecond) * 1_000 + limits.loadMs);
      },
      usage: async () => {
        order(child, { kind: "usage" });
        return await answerOf(child, "usage");
      },
    });
  } finally {
    child.kill();
    if (child.exitCode === null && child.signalCode === null) await once(child, "exit");
  }
}

const order = (child: ChildProcess, what: Order): void => void child.send(what);

async function answerOf<Kind extends Message["kind"]>(
  child: ChildProcess,
  kind: Kind,
  timeoutMs: number = limits.loadMs,
): Promise<Extract<Message, { readonly kind: Kind }>> {
  return await new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      stop(new TrunklineError("service.unreachable", `the server did not send "${kind}" in time`));
    }, timeoutMs);
    const onMessage = (message: Message): void => {
      if (message.kind !== kind) return;
      stop();
      resolve(message as Extract<Message, { readonly kind: Kind }>);
    };
    const onExit = (): void => {
      stop(new TrunklineError("service.unreachable", "the server process ended unexpectedly"));
    };
    const stop = (error?: Error): void => {
      clearTimeout(timer);
      child.off("message", onMessage).off("exit", onExit);
      if (error !== undefined) reject(error);
    };
    child.on("message", onMessage).on("exit", onExit);
  });
}

export interface Listening {
  readonly url: string;
  readonly token: string;
  readonly events: Store["events"];
}

export function serveOrders({ url, token, events }: Listening): void {
  const send = (message: Message): void => void process.send?.(message);
  const carryOut = async (what: Order): Promise<void> => {
    if (what.kind === "usage") {
      const { user, system } = process.cpuUsage();
      send({ kind: "usage", bytes: process.memoryUsage.rss(), cpuMs: (user + system) / 1_000 });
    } else {
      await publish(events, what.events, what.perSecond);
      send({ kind: "published" });
    }
  };
  process.on("message", (what: Order) => {
    void carryOut(what);
  });
  process.on("disconnect", () => process.exit(0));
  send({ kind: "listening", url, token });
}

/** Each event contains its publishing time. Both processes use the same clock. */
async function publish(log: Store["events"], events: number, perSecond: number): Promise<void> {
  const startedMs = performance.now();
  for (let index = 0; index < events; index += 1) {
    const dueMs = startedMs + (index * 1_000) / perSecond - performance.now();
    if (dueMs > 0) await delay(dueMs);
    const text = String(performance.timeOrigin + performance.now());
    await log.append({ kind: "move-remark", move: moveId("bench"), vmName: "bench", text });
  }
}
