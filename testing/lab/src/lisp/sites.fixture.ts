/** Simulates two sites, an outside router and a map-server on a network that loses messages. */
import type { Draw } from "@trunkline/packets";
import { LISP_RETRY_MS } from "../limits.ts";
import { MapServer } from "./map-server.ts";
import type { Outgoing } from "./messages.ts";
import { TunnelRouter } from "./tunnel-router.ts";
import type { RouterEffect } from "./tunnel-router.ts";

const subnet = "10.0.1.0/24";
export const server = "192.0.2.9";
export const outside = "192.0.2.3";
export const [site1, site2] = ["192.0.2.1", "192.0.2.2"] as const;

export class Sites {
  nowMs = 0;
  /** Actual site of each machine. */
  readonly places = new Map<string, string>();
  /** Tunnel routes by router and machine. */
  readonly routes = new Map<string, Map<string, string>>();
  /** Sent messages, for example `site1 map-register`. */
  readonly log: string[] = [];
  readonly #isLost: () => boolean;
  readonly #server: MapServer;
  readonly #routers = new Map<string, TunnelRouter>();
  #queue: (() => void)[] = [];

  constructor(draw: Draw, lossPercent = 0) {
    let nonce = 0n;
    const next = (): bigint => ++nonce;
    this.#isLost = () => draw(100) < lossPercent;
    this.#server = new MapServer(next);
    for (const locator of [site1, site2, outside]) {
      const subnets = locator === outside ? [] : [subnet];
      this.#routers.set(locator, new TunnelRouter({ locator, mapServer: server, subnets }, next));
      this.routes.set(locator, new Map());
    }
  }

  /** Moves the machine to a site, where it announces itself. */
  arrive(machine: string, site: string): void {
    this.places.set(machine, site);
    this.#act(site, this.#router(site).answered(machine, this.nowMs));
    this.#deliver();
  }

  /** Sends a packet from outside to the machine. @returns the router that receives the packet */
  send(machine: string): string | undefined {
    const known = this.routes.get(outside)?.get(machine);
    if (known === undefined) {
      this.#act(outside, this.#router(outside).missed(machine, this.nowMs));
      this.#deliver();
    }
    return this.routes.get(outside)?.get(machine);
  }

  pass(ms: number): void {
    const until = this.nowMs + ms;
    while (this.nowMs < until) {
      this.nowMs += LISP_RETRY_MS;
      for (const outgoing of this.#server.tick(this.nowMs)) this.#post(server, outgoing);
      for (const [locator, router] of this.#routers) this.#act(locator, router.tick(this.nowMs));
      this.#deliver();
    }
  }

  #router(locator: string): TunnelRouter {
    const router = this.#routers.get(locator);
    if (router === undefined) throw new Error(`there is no router ${locator}`);
    return router;
  }

  #post(from: string, { to, message }: Outgoing): void {
    this.log.push(`${from} ${message.message}${"isSolicit" in message && message.isSolicit ? " solicit" : ""}`);
    if (!this.#isLost()) this.#queue.push(() => this.#receive(from, to, message));
  }

  #deliver(): void {
    while (this.#queue.length > 0) {
      const [first, ...others] = this.#queue;
      this.#queue = others;
      first?.();
    }
  }

  #receive(from: string, to: string, message: Outgoing["message"]): void {
    if (to === server) {
      if (message.message === "map-request") {
        const { sent, forwardedTo } = this.#server.asked(message);
        for (const outgoing of sent) this.#post(server, outgoing);
        for (const router of forwardedTo) this.#post(server, { to: router, message });
      } else if ("algorithm" in message)
        for (const outgoing of this.#server.registered(message, from, this.nowMs)) this.#post(server, outgoing);
      return;
    }
    const router = this.#router(to);
    if (message.message === "map-request") this.#act(to, router.asked(message, this.nowMs));
    else if (message.message === "map-reply") this.#act(to, router.replied(message, this.nowMs));
    else if (message.message === "map-notify") this.#act(to, router.notified(message, this.nowMs));
  }

  #act(locator: string, effects: readonly RouterEffect[]): void {
    for (const effect of effects)
      switch (effect.kind) {
        case "send":
          this.#post(locator, effect);
          break;
        case "ask":
          this.#post(locator, { to: server, message: effect.request });
          break;
        case "route":
          if (effect.locator === undefined) this.routes.get(locator)?.delete(effect.address);
          else this.routes.get(locator)?.set(effect.address, effect.locator);
          break;
        case "probe":
          this.#queue.push(() => {
            if (this.places.get(effect.address) === locator)
              this.#act(locator, this.#router(locator).answered(effect.address, this.nowMs));
          });
          break;
        case "announce":
          this.log.push(`${locator} announces ${effect.address}`);
      }
  }
}
