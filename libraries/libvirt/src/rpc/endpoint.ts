/** Server side of the protocol, for simulated hosts. Not for untrusted clients. */
import type { Duplex } from "node:stream";
import { errorLayout } from "../protocol/objects.ts";
import { eventTable } from "../protocol/events.ts";
import type { EventKind, EventLayout } from "../protocol/events.ts";
import { remoteErrorCode } from "../protocol/error-codes.ts";
import { procedureOf, procedures } from "../protocol/procedures.ts";
import type { ProcedureArgs, ProcedureName, ProcedureResult } from "../protocol/procedures.ts";
import { keepaliveProcedure, packetStatus, packetType, program } from "../protocol/programs.ts";
import type { XdrReader } from "../xdr/reader.ts";
import { XdrWriter } from "../xdr/writer.ts";
import { readPacket, writePacket } from "./packet.ts";
import type { PacketHeader } from "./packet.ts";
import { PacketSplitter } from "./splitter.ts";

export type EncodedAnswer = Uint8Array & { readonly brand: "EncodedAnswer" };

export type NoAnswer = { readonly refuse: number; readonly message?: string } | "silence";

export type EndpointAnswers = { readonly [P in ProcedureName]?: (args: ProcedureArgs<P>) => EncodedAnswer | NoAnswer };

export interface Endpoint {
  tell<K extends EventKind>(kind: K, event: EventLayout<K>): void;
}

export function encodeAnswer<P extends ProcedureName>(name: P, result: ProcedureResult<P>): EncodedAnswer {
  const writer = new XdrWriter();
  procedureOf(name).result.encode(writer, result);
  return writer.finish() as Uint8Array as EncodedAnswer;
}

export function answerCalls(stream: Duplex, answers: EndpointAnswers): Endpoint {
  const splitter = new PacketSplitter();
  stream.on("data", (chunk: Buffer) => {
    stream.cork();
    for (const bytes of splitter.push(chunk)) {
      const { header, payload } = readPacket(bytes);
      const answer = answerTo(header, payload, answers);
      if (answer !== undefined) stream.write(answer);
    }
    stream.uncork();
  });
  return {
    tell: (kind, event) => {
      const { procedure, layout } = eventTable[kind];
      const writer = new XdrWriter();
      writer.int(0);
      (layout as { encode(to: XdrWriter, value: EventLayout<typeof kind>): void }).encode(writer, event);
      const header = { program: program.remote, procedure, type: packetType.message, serial: 0, status: 0 };
      stream.write(writePacket(header, writer.finish()));
    },
  };
}

function answerTo(header: PacketHeader, payload: XdrReader, answers: EndpointAnswers): Buffer | undefined {
  if (header.program === program.keepalive)
    return header.procedure === keepaliveProcedure.ping
      ? writePacket({ ...header, procedure: keepaliveProcedure.pong }, noPayload)
      : undefined;
  const reply = { ...header, type: packetType.reply };
  const name = nameByNumber.get(keyOf(header.program, header.procedure));
  const answer = name === undefined ? undefined : answers[name];
  const result: EncodedAnswer | NoAnswer =
    name === undefined || answer === undefined
      ? { refuse: remoteErrorCode.noSupport }
      : (answer as (args: unknown) => EncodedAnswer | NoAnswer)(procedureOf(name).args.decode(payload));
  if (result === "silence") return undefined;
  if ("refuse" in result)
    return writePacket({ ...reply, status: packetStatus.error }, errorOf(result.refuse, result.message));
  return writePacket(reply, result);
}

function errorOf(code: number, message = `the simulated host refuses with error ${code}`): Uint8Array {
  const writer = new XdrWriter();
  const empty = { dom: null, text1: null, text2: null, text3: null, number1: -1, number2: -1, network: null };
  errorLayout.encode(writer, { code, domain: 0, level: 2, message, ...empty });
  return writer.finish();
}

const keyOf = (programNumber: number, procedure: number): string => `${programNumber}/${procedure}`;

const nameByNumber: ReadonlyMap<string, ProcedureName> = new Map(
  (Object.keys(procedures) as ProcedureName[]).map((name) => [
    keyOf(procedures[name].program, procedures[name].number),
    name,
  ]),
);

const noPayload = new Uint8Array(0);
