/**
 * Service log with one JSON object per line on standard error. Secrets are removed from fields, bindings, errors and
 * messages.
 */
import { Writable } from "node:stream";
import { destination, pino } from "pino";
import type { ChildLoggerOptions, DestinationStream, Logger } from "pino";
import { printable } from "@trunkline/model";
import type { Clock, ServiceLog } from "@trunkline/ports";
import type { ServiceConfig } from "../config-schema.ts";
import { entriesOf, textWithoutSecrets, withoutSecrets } from "./without-secrets.ts";

function prettyLine(json: string): string {
  const { level, time, msg, err, pid: _pid, ...fields } = JSON.parse(json) as Readonly<Record<string, unknown>>;
  const clock = typeof time === "string" ? time.slice("2026-01-01T".length, -1) : "";
  const pairs = Object.entries(fields).map(([key, value]) => `${printable(key)}=${textOf(value)}`);
  const head = [clock, String(level).toUpperCase().padEnd(longestLevel), textOf(msg ?? ""), ...pairs]
    .join(" ")
    .trimEnd();
  const stack = (err as { readonly stack?: unknown } | undefined)?.stack;
  return typeof stack === "string" ? [head, ...stack.split("\n").map(printable)].join("\n  ") : head;
}

const longestLevel = "ERROR".length;

/** Escapes control characters, so that logged text cannot control the terminal. */
function textOf(value: unknown): string {
  return printable(typeof value === "string" ? value : JSON.stringify(value));
}

export interface LoggerOptions extends Partial<ServiceConfig["log"]> {
  readonly clock: Clock;
  readonly stream?: DestinationStream;
}

export type { Logger } from "pino";

/** Maximum size of the lines that wait while the log cannot be written. Further lines are dropped. */
const unwrittenBytes = 4 * 1024 ** 2;

function standardError(): DestinationStream {
  // Synchronous, so that the last line before a crash is written.
  const stream = destination({ dest: 2, sync: true, maxLength: unwrittenBytes });
  // A full disk must not end the controller. An empty write tries the waiting lines again.
  stream.on("error", () => undefined);
  stream.on("drop", (line: string) => line === "" || stream.write(""));
  return stream;
}

export function createLogger(options: LoggerOptions): Logger {
  const stream = options.stream ?? standardError();
  const logger = pino(
    {
      level: options.level ?? "info",
      base: { pid: process.pid },
      timestamp: () => `,"time":"${options.clock.timestamp()}"`,
      formatters: { level: (label) => ({ level: label }) },
      // Fastify logs requests and replies under these names. Headers and bodies are not logged.
      serializers: { req: requestFields, res: replyFields, err: (error: unknown) => error },
      hooks: {
        // JSON leaves C1 and the characters that change the direction of text as they are. Their escapes have the same value.
        streamWrite: (line) => `${printable(line.trimEnd())}\n`,
        logMethod(args, method) {
          const [first, ...others] = args as readonly unknown[];
          const message = first instanceof Error && others.length === 0 ? [first.message] : others;
          method.apply(this, [loggable(first), ...message.map(loggable)] as Parameters<typeof method>);
        },
      },
    },
    options.pretty === true ? prettyStream(stream) : stream,
  );
  cleanBindings(logger);
  return logger;
}

export const serviceLogOf = (logger: Logger): ServiceLog => ({
  info: (text, details = {}) => {
    logger.info(details, text);
  },
  warn: (text, details = {}) => {
    logger.warn(details, text);
  },
  transition: (text, details) => {
    logger.info(details, text);
  },
  ...(logger.isLevelEnabled("debug")
    ? {
        call: (text, details) => {
          logger.debug(details, text);
        },
      }
    : {}),
});

/**
 * Pino does not apply the formatter for bindings to child loggers, so bindings are cleaned here. Children inherit this
 * function.
 */
function cleanBindings(logger: Logger): void {
  const { child, setBindings } = logger as unknown as Binds;
  Object.assign(logger, {
    child(this: Logger, bindings: object, options?: ChildLoggerOptions) {
      return child.call(this, cleaned(bindings), options);
    },
    setBindings(this: Logger, bindings: object) {
      setBindings.call(this, cleaned(bindings));
    },
  });
}

interface Binds {
  readonly child: (this: Logger, bindings: object, options?: ChildLoggerOptions) => Logger;
  readonly setBindings: (this: Logger, bindings: object) => void;
}

function loggable(value: unknown): unknown {
  if (typeof value === "string") return textWithoutSecrets(value);
  if (value instanceof Error) return { err: withoutSecrets(value) };
  if (typeof value !== "object" || value === null) return value;
  return cleaned(value);
}

function cleaned(fields: object): Record<string, unknown> {
  return Object.fromEntries(
    entriesOf(fields).map(([key, value]) => {
      if (key === "req") return [key, requestFields(value)];
      if (key === "res") return [key, replyFields(value)];
      return [key, (withoutSecrets({ [key]: value }) as Record<string, unknown>)[key]];
    }),
  );
}

/** Drops the query string, which can contain secrets. */
function requestFields(request: unknown): unknown {
  const { id, method, url, ip, remoteAddress } = (request ?? {}) as Readonly<Record<string, unknown>>;
  const path = typeof url === "string" ? textWithoutSecrets(url.split("?")[0] ?? "") : undefined;
  return { id, method, url: path, remoteAddress: remoteAddress ?? ip };
}

function replyFields(reply: unknown): unknown {
  const { statusCode } = (reply ?? {}) as { readonly statusCode?: unknown };
  return { statusCode };
}

function prettyStream(stream: DestinationStream): Writable {
  return new Writable({
    write: (chunk: Buffer, _encoding, done) => {
      for (const line of chunk.toString().split("\n")) if (line !== "") stream.write(`${prettyLine(line)}\n`);
      done();
    },
  });
}
