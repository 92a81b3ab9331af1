/**
 * The LISP map-server (RFC 9301, section 8). It maps machines to tunnel routers. Pure: messages and time result in
 * messages.
 *
 * 1. The latest registration of a machine is valid. Several routers can register the same subnet.
 * 2. When a machine's router changes, the server notifies all other routers of the subnet until they acknowledge. A
 *    router that registers a subnet for the first time receives all machines in it.
 * 3. The server forwards requests to the machine's router. For unregistered machines it forwards them to all routers of
 *    the subnet, because one of them may find the machine. If the registration has the proxy bit, the server replies
 *    itself.
 */
import type { LispRecord, LispRequest } from "@trunkline/packets";
import { LISP_MACHINES_MAX, LISP_RECORDS_MAX, LISP_REGISTRATION_MS } from "../limits.ts";
import { isInSubnet } from "../topology/ipv4.ts";
import { locatorOf, MACHINE_BITS, mapping, Outbox, registration, textOf } from "./messages.ts";
import type { Outgoing, Registration } from "./messages.ts";

interface Entry {
  readonly router: string;
  readonly record: LispRecord;
  readonly isProxied: boolean;
  readonly untilMs: number;
}

export interface Answers {
  readonly sent: readonly Outgoing[];
  readonly forwardedTo: readonly string[];
}

export class MapServer {
  readonly #nonce: () => bigint;
  readonly #machines = new Map<string, Entry>();
  readonly #subnets = new Map<string, Map<string, Entry>>();
  readonly #outbox = new Outbox();

  constructor(nonce: () => bigint) {
    this.#nonce = nonce;
  }

  registered(message: Registration, router: string, nowMs: number): readonly Outgoing[] {
    if (message.message === "map-notify-ack") {
      this.#outbox.settle(message.nonce);
      return [];
    }
    const answer = registration("map-notify", message.nonce, message.records);
    const sent: Outgoing[] = message.wantsNotify ? [{ to: router, message: answer }] : [];
    for (const record of message.records) {
      const address = textOf(record.endpoint);
      if (address === undefined) continue;
      const entry = { router, record, isProxied: message.isProxyReply, untilMs: nowMs + LISP_REGISTRATION_MS };
      if (record.maskBits === MACHINE_BITS) sent.push(...this.#registerMachine(address, entry, nowMs));
      else sent.push(...this.#registerSubnet(`${address}/${record.maskBits}`, entry, nowMs));
    }
    return sent;
  }

  asked(request: LispRequest): Answers {
    const sent: Outgoing[] = [];
    const forwardedTo: string[] = [];
    const [requester] = request.routerAddresses.flatMap((one) => textOf(one) ?? []);
    const [address] = request.asked.flatMap(({ endpoint }) => textOf(endpoint) ?? []);
    if (requester === undefined || address === undefined) return { sent, forwardedTo };
    const entry = this.#machines.get(address);
    const subnet = [...this.#subnets].find(([prefix]) => isInSubnet(address, prefix))?.[1];
    const reply = (record: LispRecord): void => {
      const { nonce } = request;
      sent.push({
        to: requester,
        message: { kind: "lisp", message: "map-reply", nonce, isProbe: false, records: [record] },
      });
    };
    if (entry?.isProxied === true) reply(entry.record);
    else if (entry !== undefined) forwardedTo.push(entry.router);
    else if (subnet === undefined) reply({ ...mapping(address, MACHINE_BITS, []), action: 1, ttlMinutes: 1 });
    else forwardedTo.push(...[...subnet.keys()].filter((router) => router !== requester));
    return { sent, forwardedTo };
  }

  tick(nowMs: number): readonly Outgoing[] {
    const sent = [...this.#outbox.due(nowMs)];
    for (const routers of this.#subnets.values())
      for (const [router, { untilMs }] of routers) if (untilMs <= nowMs) routers.delete(router);
    for (const [address, { untilMs, router }] of this.#machines)
      if (untilMs <= nowMs) {
        this.#machines.delete(address);
        sent.push(...this.#notifyOthers(mapping(address, MACHINE_BITS, []), router, nowMs));
      }
    return sent;
  }

  #registerMachine(address: string, entry: Entry, nowMs: number): readonly Outgoing[] {
    const before = this.#machines.get(address);
    if (locatorOf(entry.record) === undefined) {
      if (before?.router !== entry.router) return [];
      this.#machines.delete(address);
      return this.#notifyOthers(entry.record, entry.router, nowMs);
    }
    if (before === undefined && this.#machines.size >= LISP_MACHINES_MAX) return [];
    this.#machines.set(address, entry);
    return before?.router === entry.router ? [] : this.#notifyOthers(entry.record, entry.router, nowMs);
  }

  #registerSubnet(prefix: string, entry: Entry, nowMs: number): readonly Outgoing[] {
    const routers = this.#subnets.get(prefix) ?? new Map<string, Entry>();
    const isNew = !routers.has(entry.router);
    this.#subnets.set(prefix, routers.set(entry.router, entry));
    if (!isNew) return [];
    const known = [...this.#machines]
      .filter(([address, { router }]) => router !== entry.router && isInSubnet(address, prefix))
      .map(([, { record }]) => record);
    return this.#notify(entry.router, known, nowMs);
  }

  #notifyOthers(record: LispRecord, except: string, nowMs: number): readonly Outgoing[] {
    const address = textOf(record.endpoint) ?? "";
    const routers = [...this.#subnets]
      .filter(([prefix]) => isInSubnet(address, prefix))
      .flatMap(([, all]) => [...all.keys()]);
    return [...new Set(routers)]
      .filter((router) => router !== except)
      .flatMap((router) => this.#notify(router, [record], nowMs));
  }

  #notify(router: string, records: readonly LispRecord[], nowMs: number): readonly Outgoing[] {
    const sent: Outgoing[] = [];
    for (let at = 0; at < records.length; at += LISP_RECORDS_MAX) {
      const nonce = this.#nonce();
      const message = registration("map-notify", nonce, records.slice(at, at + LISP_RECORDS_MAX));
      sent.push(this.#outbox.send(nonce, { to: router, message }, nowMs));
    }
    return sent;
  }
}
