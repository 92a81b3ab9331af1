import { randomBytes, createHmac } from "node:crypto";
import { createSocket } from "node:dgram";
import type { Socket } from "node:dgram";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import {
  encodeLisp,
  decodeIpv4,
  decodeLisp,
  decodeUdp,
  encodeIpv4,
  encodeUdp,
  hasLispDigest,
  PacketError,
} from "@trunkline/packets";
import type { Lisp, LispDigest, LispRequest, LispSettings } from "@trunkline/packets";
import { LISP_RETRY_MS } from "../limits.ts";
import { isInSubnet } from "../topology/ipv4.ts";
import type { LispConfiguration } from "./configuration.ts";
import { deleteNeighbour, answersArp, routeTo, announceAddress, UNKNOWN_DEVICE, watchNeighbours } from "./kernel.ts";
import { MapServer } from "./map-server.ts";
import type { Outgoing, Registration } from "./messages.ts";
import { TunnelRouter } from "./tunnel-router.ts";
import type { RouterEffect } from "./tunnel-router.ts";

const LISP_PORT = 4342;
const UDP = 17;
const HOPS = 64;

/** Digest algorithms by IANA number. SHA-1 digests are sent in full (20 bytes), as other implementations do. */
const digests: Readonly<Record<number, { readonly hash: string; readonly bytes: number }>> = {
  1: { hash: "sha1", bytes: 20 },
  2: { hash: "sha256", bytes: 16 },
};
function digestOf(algorithm: number, key: string): LispDigest | undefined {
  const digest = digests[algorithm];
  if (digest === undefined) return undefined;
  return { bytes: digest.bytes, of: (message) => createHmac(digest.hash, key).update(message).digest() };
}

function toBytes(message: LispSettings, key: string, algorithm: number): Uint8Array {
  if (!("algorithm" in message)) return encodeLisp(message);
  return encodeLisp({ ...message, algorithm }, digestOf(algorithm, key));
}

function fromBytes(bytes: Uint8Array, key: string): Lisp | string {
  const message = decodeLisp(bytes);
  if (message instanceof PacketError) return message.message;
  if (!("algorithm" in message)) return message;
  const digest = digestOf(message.algorithm, key);
  if (digest !== undefined && hasLispDigest(bytes, digest)) return message;
  return `received a ${message.message} with a digest that does not match the key`;
}

/** Encapsulates a map-request in an IP packet to the machine (RFC 9301, 5.8). */
function wrapped(request: LispRequest, source: string, machine: string): Uint8Array {
  const ends = { source, target: machine };
  const datagram = encodeUdp(
    { sourcePort: LISP_PORT, targetPort: LISP_PORT, carrier: { family: 4, ...ends } },
    encodeLisp(request),
  );
  const payload = encodeIpv4({ ...ends, protocol: UDP, ttl: HOPS, typeOfService: 0 }, datagram);
  return encodeLisp({ kind: "lisp", message: "encapsulated", hasSecurity: false, payload });
}

function unwrapped(payload: Uint8Array): LispRequest | undefined {
  const packet = decodeIpv4(payload);
  if (packet instanceof PacketError) return undefined;
  const datagram = decodeUdp(packet.payload);
  if (datagram instanceof PacketError) return undefined;
  const message = decodeLisp(datagram.payload);
  return message instanceof PacketError || message.message !== "map-request" ? undefined : message;
}

const newNonce = (): bigint => randomBytes(8).readBigUInt64BE();

type RouterConfiguration = Extract<LispConfiguration, { readonly role: "tunnel-router" }>;

type Listener = (message: Lisp, from: string) => void;

export async function speak(configuration: LispConfiguration, signal: AbortSignal): Promise<void> {
  const socket = createSocket("udp4");
  socket.bind(LISP_PORT, configuration.locator);
  await once(socket, "listening");
  const lispSocket = new LispSocket(socket, configuration);
  if (configuration.role === "map-server") serve(lispSocket, signal);
  else await route(lispSocket, configuration, signal);
  writeFileSync(configuration.readyFile, String(process.pid));
  console.log(`${configuration.role} at ${configuration.locator}`);
  if (!signal.aborted) await once(signal, "abort");
  socket.close();
}

class LispSocket {
  readonly #socket: Socket;
  readonly #key: string;
  readonly #algorithm: number;
  /** Reply to each peer with its own digest algorithm, because old routers support only one. */
  readonly #algorithms = new Map<string, number>();

  constructor(socket: Socket, { key, algorithm }: LispConfiguration) {
    this.#socket = socket;
    this.#key = key;
    this.#algorithm = algorithm;
  }

  hear(listener: Listener): void {
    this.#socket.on("message", (bytes, { address }) => {
      const message = fromBytes(bytes, this.#key);
      if (typeof message === "string") {
        console.log(`${address}: ${message}`);
        return;
      }
      if ("algorithm" in message) this.#algorithms.set(address, message.algorithm);
      listener(message, address);
    });
  }

  send({ to, message }: Outgoing): void {
    this.sendBytes(to, toBytes(message, this.#key, this.#algorithms.get(to) ?? this.#algorithm));
  }

  sendBytes(to: string, bytes: Uint8Array): void {
    this.#socket.send(bytes, LISP_PORT, to, (error) => {
      if (error !== null) console.log(`${to}: ${String(error)}`);
    });
  }
}

function serve(lispSocket: LispSocket, signal: AbortSignal): void {
  const server = new MapServer(newNonce);
  const send = (all: readonly Outgoing[]): void => {
    for (const outgoing of all) lispSocket.send(outgoing);
  };
  lispSocket.hear((message, from) => {
    if (isRegistration(message)) {
      send(server.registered(message, from, performance.now()));
      return;
    }
    const request = message.message === "encapsulated" ? unwrapped(message.payload) : undefined;
    if (request === undefined || message.message !== "encapsulated") return;
    const { sent, forwardedTo } = server.asked(request);
    send(sent);
    for (const to of forwardedTo) lispSocket.sendBytes(to, encodeLisp(message));
  });
  every(LISP_RETRY_MS / 2, signal, () => send(server.tick(performance.now())));
}

async function route(lispSocket: LispSocket, configuration: RouterConfiguration, signal: AbortSignal): Promise<void> {
  const { locator, mapServer, subnets } = configuration;
  const router = new TunnelRouter({ locator, mapServer, subnets: subnets.map(({ subnet }) => subnet) }, newNonce);
  const deviceOf = (address: string): string | undefined =>
    subnets.find(({ subnet, gateway }) => isInSubnet(address, subnet) && address !== gateway)?.device;
  const probing = new Set<string>();
  let work: Promise<void> = Promise.resolve();

  const enqueue = (step: () => Promise<void>): void => {
    work = work.then(step).catch((error: unknown) => console.log(String(error)));
  };
  const probe = async (address: string): Promise<void> => {
    const device = deviceOf(address);
    if (device === undefined || probing.has(address)) return;
    probing.add(address);
    const isFound = await answersArp(address, device);
    probing.delete(address);
    if (isFound) carryOut(router.answered(address, performance.now()));
  };
  const carryOut = (effects: readonly RouterEffect[]): void => {
    for (const effect of effects)
      switch (effect.kind) {
        case "send":
          lispSocket.send(effect);
          break;
        case "ask":
          lispSocket.sendBytes(mapServer, wrapped(effect.request, locator, effect.address));
          break;
        case "route":
          console.log(`${effect.address} is ${effect.locator === undefined ? "here" : `at ${effect.locator}`}`);
          enqueue(async () => await routeTo(effect.address, effect.locator));
          break;
        case "announce": {
          const device = deviceOf(effect.address);
          if (device === undefined) break;
          enqueue(async () => await deleteNeighbour(effect.address, device));
          void announceAddress(effect.address, device);
          break;
        }
        case "probe":
          void probe(effect.address);
      }
  };

  lispSocket.hear((message, from) => {
    const now = performance.now();
    if (message.message === "map-notify" && from === mapServer) carryOut(router.notified(message, now));
    else if (message.message === "map-reply") carryOut(router.replied(message, now));
    else if (message.message === "map-request") carryOut(router.asked(message, now));
    else if (message.message === "encapsulated") {
      const request = unwrapped(message.payload);
      if (request !== undefined) carryOut(router.asked(request, now));
    }
  });
  await watchNeighbours(({ kind, address, device }) => {
    const isOwn = device === deviceOf(address);
    if (kind === "heard" && isOwn && !router.isLocal(address)) void probe(address);
    if (kind === "missed" && (isOwn || device === UNKNOWN_DEVICE)) carryOut(router.missed(address, performance.now()));
  }, signal);
  every(LISP_RETRY_MS / 2, signal, () => carryOut(router.tick(performance.now())));
}

const isRegistration = (message: Lisp): message is Registration & Lisp =>
  message.message === "map-register" || message.message === "map-notify-ack";

function every(intervalMs: number, signal: AbortSignal, act: () => void): void {
  act();
  const timer = setInterval(act, intervalMs);
  signal.addEventListener("abort", () => clearInterval(timer), { once: true });
}
