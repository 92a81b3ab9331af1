/** Sends one request to a Redfish service (DMTF DSP0266). */
import { request } from "node:http";
import type { IncomingMessage } from "node:http";
import { TrunklineError, messageOf } from "@trunkline/model";
import { z } from "zod";
import type { Credentials } from "../accounts.ts";
import { without } from "../reading.ts";
import { adapterLimits } from "../../limits.ts";
import { systemClock } from "../../system/system-clock.ts";
import type { TrustedAgent } from "../../system/trusted-agent.ts";

const limits = {
  /** Maximum size of a reply. The system resource of a large server has about 20 KiB. */
  redfishBytes: 1024 * 1024,
} as const;

interface Answer {
  readonly status: number;
  readonly headers: IncomingMessage["headers"];
  readonly body: unknown;
}

export interface Asks {
  readonly agent: TrustedAgent;
  readonly host: string;
  readonly credentials: Credentials;
  readonly signal: AbortSignal;
}

interface Question {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: unknown;
}

export async function ask({ agent, host, credentials, signal }: Asks, question: Question): Promise<Answer> {
  const { method, path, body } = question;
  const content = body === undefined ? undefined : JSON.stringify(body);
  const headers = {
    accept: "application/json",
    "odata-version": "4.0",
    ...question.headers,
    ...(content === undefined
      ? {}
      : { "content-type": "application/json", "content-length": String(Buffer.byteLength(content)) }),
  };
  const bounded = AbortSignal.any([signal, systemClock.deadline(adapterLimits.powerQuestionMs)]);
  let answer: Answer;
  try {
    answer = await new Promise<Answer>((resolve, reject) => {
      const sent = request({ agent, method, path, headers, signal: bounded }, (response) => {
        read(response).then(resolve, reject);
      });
      sent.once("error", reject);
      sent.end(content);
    });
  } catch (cause) {
    if (cause instanceof TrunklineError) throw cause;
    throw new TrunklineError(
      "power.unreachable",
      `the Redfish service of ${host} does not answer: ${messageOf(cause)}`,
      {
        cause,
      },
    );
  }
  if (answer.status < 300) return answer;
  const words = without(credentials.password, wordsOf(answer.body));
  const output = `the Redfish service of ${host} answered ${method} ${path} with HTTP status ${answer.status}${words === "" ? "" : `: ${words}`}`;
  throw new TrunklineError([401, 403].includes(answer.status) ? "power.refused" : "power.failed", output);
}

async function read(response: IncomingMessage): Promise<Answer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > limits.redfishBytes) throw new Error("the answer is too large");
    chunks.push(chunk);
  }
  const text = Buffer.concat(chunks).toString("utf8");
  return { status: response.statusCode ?? 0, headers: response.headers, body: text === "" ? undefined : jsonOf(text) };
}

export function parse<T extends z.ZodType>(schema: T, body: unknown, what: string): z.output<T> {
  const parsed = schema.safeParse(body);
  if (parsed.success) return parsed.data;
  throw new TrunklineError(
    "power.failed",
    `${what} does not conform to the Redfish standard: ${z.prettifyError(parsed.error)}`,
  );
}

const errorSchema = z.object({
  error: z.object({
    message: z.string().optional(),
    "@Message.ExtendedInfo": z.array(z.object({ Message: z.string() })).optional(),
  }),
});

function wordsOf(body: unknown): string {
  const { data } = errorSchema.safeParse(body);
  return data?.error["@Message.ExtendedInfo"]?.[0]?.Message ?? data?.error.message ?? "";
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
