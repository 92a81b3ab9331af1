/**
 * Clients of the event stream. Each one drops its connection at random and resumes with Last-Event-ID. At the end, each
 * must have received every event once and in order.
 */
import type { RawMessage } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import type { Load } from "./load.ts";
import type { ServerProcess } from "../server-process.ts";
import { followOnce } from "./stream-connection.ts";

export interface FollowFigures {
  readonly latencyMs: readonly number[];
  readonly reconnects: number;
  readonly delivered: number;
  readonly thousandCpuMs: number;
  readonly lost: number;
  readonly doubled: number;
}

export async function followAll(service: ServerProcess, load: Load, signal: AbortSignal): Promise<FollowFigures> {
  const followers = Array.from({ length: load.clients }, () => new Follower(service, load));
  const following: Promise<void>[] = [];
  for (const follower of followers) {
    following.push(follower.follow(signal));
    if (following.length % beginAtOnce === 0) await Promise.race([follower.begun, ...following]);
  }
  const all = Promise.all(following);
  await Promise.race([Promise.all(followers.map(async ({ begun }) => begun)), all]);
  const before = await service.usage();
  await service.publish(load.events, load.eventsPerS);
  await all;
  const sum = (figure: (follower: Follower) => number): number =>
    followers.reduce((total, follower) => total + figure(follower), 0);
  const delivered = sum(({ received }) => received.length);
  return {
    thousandCpuMs: ((await service.usage()).cpuMs - before.cpuMs) / (delivered / 1_000),
    latencyMs: followers.flatMap(({ latencyMs }) => latencyMs),
    reconnects: sum(({ reconnects }) => reconnects),
    delivered,
    lost: sum(({ received }) => load.events - new Set(received).size),
    doubled: sum(
      ({ received }) =>
        received.filter((sequence, index) => index > 0 && sequence <= (received[index - 1] ?? 0)).length,
    ),
  };
}

const beginAtOnce = 25;

class Follower {
  readonly received: number[] = [];
  readonly latencyMs: number[] = [];
  readonly begun: Promise<void>;
  reconnects = 0;
  #onBegun: () => void = () => undefined;
  readonly #service: ServerProcess;
  readonly #load: Load;

  constructor(service: ServerProcess, load: Load) {
    this.#service = service;
    this.#load = load;
    this.begun = new Promise((resolve) => (this.#onBegun = resolve));
  }

  /** Follows the event stream from its beginning. The store is new, so event numbers start at 1. */
  async follow(signal: AbortSignal): Promise<void> {
    const { url, token } = this.#service;
    for (let last = 0; last < this.#load.events; last = this.received.at(-1) ?? 0) {
      if (this.received.length > 0) this.reconnects += 1;
      await followOnce({ url, token, last, take: (message) => this.#take(message) }, signal);
    }
  }

  #take({ name, id, data }: RawMessage): boolean {
    this.#onBegun();
    if (name === "reset")
      throw new TrunklineError("internal.defect", "the service deleted events that clients still need");
    if (name !== "message") return false;
    this.received.push(Number(id));
    const sentAtMs = Number((JSON.parse(data) as { readonly event: { readonly text: string } }).event.text);
    this.latencyMs.push(performance.timeOrigin + performance.now() - sentAtMs);
    return Number(id) === this.#load.events || Math.random() * this.#load.cutOneIn < 1;
  }
}
