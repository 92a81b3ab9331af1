import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { versionHeader } from "@trunkline/api";
import { vi } from "vitest";
import { runProgram } from "../run-program.ts";
import { version } from "../version.ts";

export interface CommandResult {
  readonly exitCode: number;
  readonly output: string;
}

/** Runs a command in this process, and collects standard output and standard error. */
export async function runCaptured(args: readonly string[]): Promise<CommandResult> {
  const output: string[] = [];
  const keep = (chunk: string | Uint8Array): boolean => output.push(String(chunk)) > 0;
  const spies = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, "write").mockImplementation(keep));
  try {
    return { exitCode: await runProgram(args), output: output.join("") };
  } finally {
    for (const spy of spies) spy.mockRestore();
    process.exitCode = 0;
  }
}

/**
 * Runs a command against a server with the command's own version. The client does not validate the answers of such a
 * server, so they need only the fields that the command reads.
 */
export async function runWithController(
  args: readonly string[],
  answerTo: (request: string, body: string) => unknown,
  status = 200,
): Promise<CommandResult> {
  const server = createServer((request, response) => {
    const { method = "", url = "" } = request;
    response.writeHead(status, { "content-type": "application/json", [versionHeader]: version });
    void text(request).then((body) =>
      response.end(JSON.stringify(answerTo(`${method} ${url.replace(/\?.*/, "")}`, body))),
    );
  });
  await new Promise<void>((resolve) => {
    server.listen(0, "127.0.0.1", resolve);
  });
  vi.stubEnv("TRUNKLINE_TOKEN", "any");
  try {
    const { port } = server.address() as AddressInfo;
    return await runCaptured([...args, "--server", `http://127.0.0.1:${port}`]);
  } finally {
    vi.unstubAllEnvs();
    server.close();
  }
}
