/**
 * A LISP tunnel router (RFC 9301, "xTR") that follows moving machines. Pure: events result in effects.
 *
 * 1. The router registers machines that answer in its subnets, and reaches them without a tunnel.
 * 2. When the map-server reports a new router for a machine, this router sends the machine's packets through a tunnel,
 *    announces the gateway's MAC for its address, and asks all routers with a cached mapping to update it (RFC 9301,
 *    6.1).
 * 3. The router then probes the machine once more, and registers it again if it answers.
 * 4. A router outside the subnets requests a mapping when it has a packet for an unknown machine.
 */
import type { LispAddress, LispRecord, LispReply, LispRequest } from "@trunkline/packets";
import { LISP_MACHINES_MAX, LISP_REGISTER_INTERVAL_MS, LISP_REGISTRATION_MS } from "../limits.ts";
import { isInSubnet } from "../topology/ipv4.ts";
import { addressOf, locatorOf, MACHINE_BITS, mapping, Outbox, mapRequest, registration, textOf } from "./messages.ts";
import type { Outgoing, Registration } from "./messages.ts";

export interface RouterSettings {
  readonly locator: string;
  readonly mapServer: string;
  readonly subnets: readonly string[];
}

export type RouterEffect =
  | ({ readonly kind: "send" } & Outgoing)
  /** Send a map-request to the map-server, encapsulated in an IP packet to the machine (RFC 9301, 5.8). */
  | { readonly kind: "ask"; readonly address: string; readonly request: LispRequest }
  /** Route the machine's packets to the tunnel router `locator`. Without a locator, delete the route. */
  | { readonly kind: "route"; readonly address: string; readonly locator: string | undefined }
  | { readonly kind: "announce"; readonly address: string }
  | { readonly kind: "probe"; readonly address: string };

const SOLICITATIONS = 2;

interface LocalMachine {
  readonly heardMs: number;
  readonly requesters: Map<string, Requester>;
}

interface Requester {
  readonly untilMs: number;
  /** The machine that sent the request. Some routers ignore solicitations that do not name one of their machines. */
  readonly source: LispAddress;
}

interface RemoteMachine {
  readonly locator: string;
  /** Requested mappings expire. Mappings from notifications are valid until the next notification. */
  readonly untilMs: number;
}

interface PendingRequest {
  readonly request: LispRequest;
  readonly untilMs: number;
}

export class TunnelRouter {
  readonly #settings: RouterSettings;
  readonly #nonce: () => bigint;
  readonly #local = new Map<string, LocalMachine>();
  readonly #remote = new Map<string, RemoteMachine>();
  readonly #pendingRequests = new Map<string, PendingRequest>();
  readonly #outbox = new Outbox();
  #registerMs = Number.NEGATIVE_INFINITY;

  constructor(settings: RouterSettings, nonce: () => bigint) {
    this.#settings = settings;
    this.#nonce = nonce;
  }

  isLocal(address: string): boolean {
    return this.#local.has(address);
  }

  answered(address: string, nowMs: number): readonly RouterEffect[] {
    const known = this.#local.get(address);
    if (known === undefined && (!this.#serves(address) || this.#local.size >= LISP_MACHINES_MAX)) return [];
    const machine = { heardMs: nowMs, requesters: known?.requesters ?? new Map<string, Requester>() };
    this.#local.set(address, machine);
    const effects: RouterEffect[] = [];
    if (known === undefined) {
      this.#remote.delete(address);
      effects.push({ kind: "route", address, locator: undefined });
      effects.push(this.#register([mapping(address, MACHINE_BITS, [this.#settings.locator])], nowMs));
    }
    const waiting = this.#pendingRequests.get(address);
    this.#pendingRequests.delete(address);
    if (waiting !== undefined) effects.push(...this.#reply(waiting.request, address, machine, nowMs));
    return effects;
  }

  missed(address: string, nowMs: number): readonly RouterEffect[] {
    if (this.#local.has(address) || this.#remote.has(address)) return [];
    return this.#ask(address, nowMs, false);
  }

  notified(message: Registration, nowMs: number): readonly RouterEffect[] {
    // Replies to registrations are not acknowledged (RFC 9301, 5.7).
    if (this.#outbox.settle(message.nonce)) return [];
    const receipt = registration("map-notify-ack", message.nonce, message.records);
    return [
      { kind: "send", to: this.#settings.mapServer, message: receipt },
      ...message.records.flatMap((record) => this.#moved(record, nowMs)),
    ];
  }

  asked(request: LispRequest, nowMs: number): readonly RouterEffect[] {
    if (request.isSolicit) {
      const moved = textOf(request.sourceEndpoint);
      // The map-server notifies gateways of the subnet, so they ignore solicitations.
      if (moved === undefined || this.#serves(moved) || !this.#remote.has(moved)) return [];
      return this.#ask(moved, nowMs, true);
    }
    return request.asked.flatMap(({ endpoint }): readonly RouterEffect[] => {
      const address = textOf(endpoint);
      if (address === undefined || !this.#serves(address)) return [];
      const machine = this.#local.get(address);
      if (machine !== undefined) return this.#reply(request, address, machine, nowMs);
      if (this.#pendingRequests.size >= LISP_MACHINES_MAX) return [];
      this.#pendingRequests.set(address, { request, untilMs: nowMs + LISP_REGISTER_INTERVAL_MS });
      return [{ kind: "probe", address }];
    });
  }

  replied(reply: LispReply, nowMs: number): readonly RouterEffect[] {
    if (!this.#outbox.settle(reply.nonce)) return [];
    return reply.records.flatMap((record): readonly RouterEffect[] => {
      const address = textOf(record.endpoint);
      const locator = locatorOf(record);
      if (address === undefined || record.maskBits !== MACHINE_BITS || this.#local.has(address)) return [];
      if (locator === undefined) return this.#forget(address);
      const untilMs = this.#serves(address) ? Number.POSITIVE_INFINITY : nowMs + record.ttlMinutes * 60_000;
      return this.#routeTo(address, { locator, untilMs });
    });
  }

  tick(nowMs: number): readonly RouterEffect[] {
    const effects: RouterEffect[] = this.#outbox.due(nowMs).map((outgoing) => this.#sendAgain(outgoing));
    for (const [address, { untilMs }] of this.#pendingRequests)
      if (untilMs <= nowMs) this.#pendingRequests.delete(address);
    for (const [address, { untilMs }] of this.#remote) if (untilMs <= nowMs) effects.push(...this.#forget(address));
    if (nowMs - this.#registerMs < LISP_REGISTER_INTERVAL_MS) return effects;
    this.#registerMs = nowMs;
    const { locator, subnets } = this.#settings;
    const records = subnets.map((subnet) => {
      const [network = "", bits = ""] = subnet.split("/");
      return mapping(network, Number(bits), [locator]);
    });
    if (records.length > 0) effects.push(this.#register(records, nowMs));
    for (const [address, { heardMs }] of this.#local) {
      const isGone = nowMs - heardMs >= LISP_REGISTRATION_MS;
      if (isGone) this.#local.delete(address);
      else effects.push({ kind: "probe", address });
      effects.push(this.#register([mapping(address, MACHINE_BITS, isGone ? [] : [locator])], nowMs));
    }
    return effects;
  }

  #moved(record: LispRecord, nowMs: number): readonly RouterEffect[] {
    const address = textOf(record.endpoint);
    const locator = locatorOf(record);
    if (address === undefined || record.maskBits !== MACHINE_BITS || locator === this.#settings.locator) return [];
    if (locator === undefined) return this.#local.has(address) ? [] : this.#forget(address);
    const machine = this.#local.get(address);
    this.#local.delete(address);
    const effects = [...this.#routeTo(address, { locator, untilMs: Number.POSITIVE_INFINITY })];
    if (this.#serves(address)) effects.push({ kind: "announce", address });
    if (machine === undefined) return effects;
    const requester = this.#settings.locator;
    for (const [router, { untilMs, source }] of machine.requesters) {
      if (untilMs <= nowMs || router === locator) continue;
      const nonce = this.#nonce();
      const own = textOf(source) ?? address;
      const hint = mapRequest(nonce, requester, own, { isSolicit: true, sourceEndpoint: addressOf(address) });
      // Solicitations are not acknowledged, so the outbox only repeats them.
      effects.push({ kind: "send", ...this.#outbox.send(nonce, { to: router, message: hint }, nowMs, SOLICITATIONS) });
    }
    return [...effects, { kind: "probe", address }];
  }

  #routeTo(address: string, remote: RemoteMachine): readonly RouterEffect[] {
    if (!this.#remote.has(address) && this.#remote.size >= LISP_MACHINES_MAX) return [];
    this.#remote.set(address, remote);
    return [{ kind: "route", address, locator: remote.locator }];
  }

  #forget(address: string): readonly RouterEffect[] {
    return this.#remote.delete(address) ? [{ kind: "route", address, locator: undefined }] : [];
  }

  #reply(request: LispRequest, address: string, machine: LocalMachine, nowMs: number): readonly RouterEffect[] {
    const [requester] = request.routerAddresses.flatMap((one) => textOf(one) ?? []);
    if (requester === undefined) return [];
    const record = mapping(address, MACHINE_BITS, [this.#settings.locator]);
    machine.requesters.set(requester, { untilMs: nowMs + record.ttlMinutes * 60_000, source: request.sourceEndpoint });
    const { nonce } = request;
    const reply = { kind: "lisp", message: "map-reply", nonce, isProbe: false, records: [record] } as const;
    return [{ kind: "send", to: requester, message: reply }];
  }

  #register(records: readonly LispRecord[], nowMs: number): RouterEffect {
    const nonce = this.#nonce();
    const message = registration("map-register", nonce, records);
    return { kind: "send", ...this.#outbox.send(nonce, { to: this.#settings.mapServer, message }, nowMs) };
  }

  #ask(address: string, nowMs: number, isSolicited: boolean): readonly RouterEffect[] {
    const isAsked = this.#outbox.isWaiting(
      (message) =>
        message.message === "map-request" &&
        message.isSolicited === isSolicited &&
        message.asked.some(({ endpoint }) => textOf(endpoint) === address),
    );
    if (isAsked) return [];
    const nonce = this.#nonce();
    const request = mapRequest(nonce, this.#settings.locator, address, { isSolicited });
    return [this.#sendAgain(this.#outbox.send(nonce, { to: this.#settings.mapServer, message: request }, nowMs))];
  }

  #sendAgain({ to, message }: Outgoing): RouterEffect {
    const isMapRequest = message.message === "map-request" && !message.isSolicit;
    const [asked] = isMapRequest ? message.asked : [];
    const address = asked === undefined ? undefined : textOf(asked.endpoint);
    if (!isMapRequest || address === undefined) return { kind: "send", to, message };
    return { kind: "ask", address, request: message };
  }

  #serves(address: string): boolean {
    return this.#settings.subnets.some((subnet) => isInSubnet(address, subnet));
  }
}
