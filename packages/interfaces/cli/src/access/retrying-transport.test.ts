/** A local server that refuses requests like a controller whose request limit was exceeded. */
import { createServer } from "node:http";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { problemOf, problemType } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import { afterEach, expect, it, vi } from "vitest";
import { runProgram } from "../run-program.ts";

let server: Server | undefined;
afterEach(async () => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  await new Promise((resolve) => server?.close(resolve));
});

/** Refuses the first requests, then answers with an empty list. @returns how `batch list --json` ends. */
async function listMoves({ refusals, retryAfter }: { readonly refusals: number; readonly retryAfter: string }) {
  let requests = 0;
  server = createServer((_, response) => {
    requests += 1;
    if (requests > refusals) {
      response.setHeader("content-type", "application/json").end('{"items":[],"nextCursor":null}');
      return;
    }
    const problem = problemOf(new TrunklineError("request.too-many", "more than 1 requests a minute"), "r1");
    response.writeHead(429, { "content-type": problemType, "retry-after": retryAfter }).end(JSON.stringify(problem));
  });
  await new Promise<void>((resolve) => server?.listen(0, "127.0.0.1", resolve));
  vi.stubEnv("TRUNKLINE_TOKEN", "any");
  const out: string[] = [];
  vi.spyOn(process.stdout, "write").mockImplementation((chunk) => out.push(String(chunk)) > 0);
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const exitCode = await runProgram(["batch", "list", "--json", "--server", url]);
  process.exitCode = 0;
  return { exitCode, requests, answer: JSON.parse(out.join("")) as unknown };
}

it("a command waits for the time in Retry-After, and then gets its answer", async () => {
  const { exitCode, requests, answer } = await listMoves({ refusals: 2, retryAfter: "1" });
  expect({ exitCode, requests }).toEqual({ exitCode: 0, requests: 3 });
  expect(answer).not.toHaveProperty("error");
});

it.each([
  ["is longer than the maximum wait of a command", "86400", 1],
  ["is not a number of seconds", "soon", 1],
  ["passes without success", "0", 6],
])("a command fails if Retry-After %s", async (_, retryAfter, requests) => {
  expect(await listMoves({ refusals: 100, retryAfter })).toMatchObject({
    exitCode: 1,
    requests,
    answer: { error: { code: "request.too-many" } },
  });
});
