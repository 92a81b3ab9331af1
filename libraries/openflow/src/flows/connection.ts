/**
 * A service connection to a bridge, which can edit flows without being a controller. Open vSwitch accepts such
 * connections at BRIDGE.mgmt and at passive listeners (ptcp:). The bridge keeps its fail mode and its NORMAL flow.
 *
 * Flows remain after the connection has ended. To add a temporary flow, set a hard timeout and renew the flow before it
 * expires.
 */
import { Channel } from "../channel/channel.ts";
import type { Answer, CallOptions, Request } from "../channel/channel.ts";
import { dial } from "../channel/dial.ts";
import { OpenFlowError } from "../errors.ts";
import {
  CONNECT_TIMEOUT_MS,
  MAX_ANSWER_PARTS,
  MAX_FLOWS_DUMPED,
  MAX_FRAME_BYTES,
  MAX_PORTS_DUMPED,
  MIN_FRAME_BYTES,
} from "../limits.ts";
import { encodeAddition, encodeDeletion, encodePacketOut } from "../wire/flow-mod.ts";
import { encodeStatisticsRequest, readStatistics } from "../wire/flow-stats.ts";
import type { FlowStatistics } from "../wire/flow-stats.ts";
import { messageType } from "../wire/message.ts";
import { encodePortStatisticsRequest, readPortStatistics } from "../wire/port-stats.ts";
import type { PortStatistics } from "../wire/port-stats.ts";
import { checkDeletion, checkFilter, checkFlows, checkPort } from "./flow.ts";
import type { CookieFilter, Flow } from "./flow.ts";

export interface OpenFlowOptions {
  /** Only aborts connecting. */
  readonly signal?: AbortSignal;
  /** Timeout for connecting, including the handshake. */
  readonly connectTimeoutMs?: number;
  readonly callTimeoutMs?: number;
  /** Interval of echo requests on a silent connection. 0 disables them. */
  readonly probeIntervalMs?: number;
}

export interface OpenFlowCallOptions {
  readonly signal?: AbortSignal;
}

export interface OpenFlowConnection {
  /**
   * Resolves when all flows are active. Replaces flows with the same match and priority. If the switch rejects a flow,
   * the call fails with `openflow.remote` (details: type, code, request) for the first one. The other flows are active:
   * delete them by cookie if necessary.
   */
  addFlows(flows: readonly Flow[], options?: OpenFlowCallOptions): Promise<void>;
  /** Rejects filters that include cookie 0. */
  deleteFlows(filter: CookieFilter, options?: OpenFlowCallOptions): Promise<void>;
  dumpFlows(filter?: CookieFilter, options?: OpenFlowCallOptions): Promise<readonly FlowStatistics[]>;
  dumpPorts(options?: OpenFlowCallOptions): Promise<readonly PortStatistics[]>;
  /** Sends an Ethernet frame directly to a port, without applying any flow. */
  sendFrame(frame: Uint8Array, port: number, options?: OpenFlowCallOptions): Promise<void>;
  /** Resolves with the reason when the connection has ended. Never rejects. */
  readonly closed: Promise<OpenFlowError>;
  readonly isOpen: boolean;
  close(): Promise<void>;
}

/** @throws OpenFlowError `openflow.address`, `.transport`, `.timeout`, `.aborted`, `.closed`, `.protocol`, `.remote` */
export async function connectOpenFlow(address: string, options: OpenFlowOptions = {}): Promise<OpenFlowConnection> {
  const timeoutMs = options.connectTimeoutMs ?? CONNECT_TIMEOUT_MS;
  const deadline = performance.now() + timeoutMs;
  const socket = await dial(address, { timeoutMs, signal: options.signal });
  const channel = new Channel(socket, address, options);
  await waitForHandshake(channel, address, deadline - performance.now(), timeoutMs, options.signal);
  return new ServiceConnection(channel);
}

async function waitForHandshake(
  channel: Channel,
  address: string,
  remainingMs: number,
  timeoutMs: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  const details = { address };
  const onAbort = (): void =>
    channel.abandon(
      new OpenFlowError("openflow.aborted", `Connecting to ${address} was aborted by the caller.`, { details }),
    );
  const timer = setTimeout(() => {
    channel.abandon(
      new OpenFlowError("openflow.timeout", `${address} sent no HELLO within ${timeoutMs} ms.`, { details }),
    );
  }, remainingMs);
  signal?.addEventListener("abort", onAbort, { once: true });
  if (signal?.aborted === true) onAbort();
  try {
    const failure = await Promise.race([channel.handshake, channel.closed]);
    if (failure !== undefined) throw failure;
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", onAbort);
  }
}

const barrier: Request = { type: messageType.barrierRequest, body: new Uint8Array(), name: "the barrier" };
const barrierAnswer: Answer = { type: messageType.barrierReply, add: () => true };

class ServiceConnection implements OpenFlowConnection {
  readonly closed: Promise<OpenFlowError>;
  readonly #channel: Channel;

  constructor(channel: Channel) {
    this.#channel = channel;
    this.closed = channel.closed;
  }

  get isOpen(): boolean {
    return this.#channel.isOpen;
  }

  async addFlows(flows: readonly Flow[], options: CallOptions = {}): Promise<void> {
    checkFlows(flows);
    const requests = flows.map((flow, index) => ({
      type: messageType.flowMod,
      body: encodeAddition(flow),
      name: `flow ${index + 1} of ${flows.length}`,
    }));
    await this.#channel.call([...requests, barrier], barrierAnswer, options);
  }

  async deleteFlows(filter: CookieFilter, options: CallOptions = {}): Promise<void> {
    checkDeletion(filter);
    const request = { type: messageType.flowMod, body: encodeDeletion(filter), name: "the deletion of flows" };
    await this.#channel.call([request, barrier], barrierAnswer, options);
  }

  async dumpFlows(
    filter: CookieFilter = { cookie: 0n, cookieMask: 0n },
    options: CallOptions = {},
  ): Promise<readonly FlowStatistics[]> {
    checkFilter(filter);
    const flows: FlowStatistics[] = [];
    let parts = 0;
    const add = (body: Buffer): boolean => {
      const part = readStatistics(body);
      parts += 1;
      flows.push(...part.flows);
      if (flows.length > MAX_FLOWS_DUMPED || parts > MAX_ANSWER_PARTS)
        throw new OpenFlowError("openflow.protocol", `The switch listed more than ${MAX_FLOWS_DUMPED} flows.`);
      return part.isLast;
    };
    const request = {
      type: messageType.multipartRequest,
      body: encodeStatisticsRequest(filter),
      name: "the request for flows",
    };
    await this.#channel.call([request], { type: messageType.multipartReply, add }, options);
    return flows;
  }

  async dumpPorts(options: CallOptions = {}): Promise<readonly PortStatistics[]> {
    const ports: PortStatistics[] = [];
    let parts = 0;
    const add = (body: Buffer): boolean => {
      const part = readPortStatistics(body);
      parts += 1;
      ports.push(...part.ports);
      if (ports.length > MAX_PORTS_DUMPED || parts > MAX_ANSWER_PARTS)
        throw new OpenFlowError("openflow.protocol", `The switch listed more than ${MAX_PORTS_DUMPED} ports.`);
      return part.isLast;
    };
    const request = {
      type: messageType.multipartRequest,
      body: encodePortStatisticsRequest(),
      name: "the request for ports",
    };
    await this.#channel.call([request], { type: messageType.multipartReply, add }, options);
    return ports;
  }

  async sendFrame(frame: Uint8Array, port: number, options: CallOptions = {}): Promise<void> {
    checkPort(port);
    if (frame.length < MIN_FRAME_BYTES || frame.length > MAX_FRAME_BYTES)
      throw new OpenFlowError(
        "openflow.refused",
        `A frame of ${frame.length} bytes cannot be sent. It must have ${MIN_FRAME_BYTES} to ${MAX_FRAME_BYTES} bytes.`,
      );
    const request = { type: messageType.packetOut, body: encodePacketOut(frame, port), name: "the frame" };
    await this.#channel.call([request, barrier], barrierAnswer, options);
  }

  async close(): Promise<void> {
    await this.#channel.close();
  }
}
