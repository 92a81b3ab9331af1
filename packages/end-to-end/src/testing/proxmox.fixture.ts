/** The stand-in for Proxmox VE as a child process. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

export interface ProxmoxProcess extends AsyncDisposable {
  readonly url: string;
  readonly fingerprint: string;
  readonly tokens: Readonly<Record<"read" | "move" | "none", string>>;
  /** The program's header lists the requests. */
  ask(request: string): Promise<{ readonly nodes: Readonly<Record<string, string>>; readonly migrations: number }>;
}

const program = new URL("../../../adapters/src/managers/proxmox/stand-in-process.fixture.ts", import.meta.url);

/** @param through command line prefix, such as that of a lab's machine. */
export async function startProxmoxProcess(spec: object, through: readonly string[] = []): Promise<ProxmoxProcess> {
  const node = [process.execPath, "--conditions=source", "--import", "tsx", fileURLToPath(program)];
  const [file = "", ...words] = [...through, ...node, JSON.stringify(spec)];
  const child = spawn(file, words, { cwd: import.meta.dirname, stdio: ["pipe", "pipe", "inherit"] });
  const ended = once(child, "close");
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const next = async (): Promise<unknown> => JSON.parse(String((await lines.next()).value));
  return {
    ...((await next()) as Pick<ProxmoxProcess, "url" | "fingerprint" | "tokens">),
    ask: async (request) => {
      child.stdin.write(`${request}\n`);
      return (await next()) as Awaited<ReturnType<ProxmoxProcess["ask"]>>;
    },
    [Symbol.asyncDispose]: async () => {
      child.stdin.end();
      await ended;
    },
  };
}
