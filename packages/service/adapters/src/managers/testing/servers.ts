/** Starts servers for tests and benchmarks in their own processes. Each prints one line, and then one for each command. */
import { execFile, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, renameSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

export interface ManagerServer extends AsyncDisposable {
  readonly url: string;
  readonly pid: number;
  /** Runs one of the server's commands, and returns its answer. */
  run(...words: readonly string[]): Promise<string>;
}

export interface ProxmoxProcess extends ManagerServer {
  readonly fingerprint: string;
  readonly tokens: Readonly<Record<"read" | "move" | "none", string>>;
  ask(request: string): Promise<{ readonly nodes: Readonly<Record<string, string>>; readonly migrations: number }>;
}

const goPath = "/usr/share/gocode";
const library = join(goPath, "src/github.com/vmware/govmomi/simulator");

export const whyNoSimulator: string | undefined =
  existsSync(library) && existsSync("/usr/bin/go")
    ? undefined
    : "the packages of tools/install/vsphere.list are missing";

export const simulatorLogin = { kind: "password", user: "user", password: "pass" } as const;

/** Starts VMware's simulator of vCenter. @param flags of simulator.go. */
export async function startSimulator(...flags: readonly string[]): Promise<ManagerServer> {
  const { greeting, ...server } = await startServer([await builtSimulator(), ...flags]);
  return { ...server, url: greeting };
}

/**
 * Starts stand-in-process.fixture.ts, which describes `spec` and the commands.
 * @param prefix a command that runs the server elsewhere, such as in a lab's namespace.
 */
export async function startProxmoxProcess(spec: object, prefix: readonly string[] = []): Promise<ProxmoxProcess> {
  const program = fileURLToPath(new URL("../proxmox/stand-in-process.fixture.ts", import.meta.url));
  const command = [...prefix, process.execPath, "--conditions=source", program];
  const { greeting, ...server } = await startServer(command, JSON.stringify(spec));
  return {
    ...server,
    ...(JSON.parse(greeting) as Pick<ProxmoxProcess, "url" | "fingerprint" | "tokens">),
    ask: async (request) => JSON.parse(await server.run(request)) as Awaited<ReturnType<ProxmoxProcess["ask"]>>,
  };
}

async function startServer(
  [file = "", ...words]: readonly string[],
  firstLine?: string,
): Promise<Omit<ManagerServer, "url"> & { readonly greeting: string }> {
  const child = spawn(file, words, {
    cwd: fileURLToPath(new URL(".", import.meta.url)),
    stdio: ["pipe", "pipe", "inherit"],
  });
  const ended = once(child, "exit");
  // `ask` reports a server that has ended.
  child.stdin.on("error", () => undefined);
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const ask = async (line: string | undefined): Promise<string> => {
    if (line !== undefined) child.stdin.write(`${line}\n`);
    const answer = await lines.next();
    if (answer.done === true) throw new Error(`${file} has ended`);
    return answer.value;
  };
  return {
    greeting: await ask(firstLine),
    pid: child.pid ?? 0,
    run: async (...command) => await ask(command.join(" ")),
    [Symbol.asyncDispose]: async () => {
      child.stdin.end();
      await ended;
    },
  };
}

/** The program is kept in the user's cache, because a build takes a minute. */
async function builtSimulator(): Promise<string> {
  const source = fileURLToPath(new URL("simulator.go", import.meta.url));
  const key = createHash("sha256")
    .update(readFileSync(source))
    .update(String(statSync(library).mtimeMs))
    .digest("hex");
  const cache = process.env["XDG_CACHE_HOME"] ?? join(homedir(), ".cache");
  const program = join(cache, "trunkline", `vsphere-simulator-${key.slice(0, 16)}`);
  if (existsSync(program)) return program;
  mkdirSync(dirname(program), { recursive: true });
  const env = { ...process.env, GO111MODULE: "off", GOPATH: goPath, CGO_ENABLED: "0" };
  await promisify(execFile)("/usr/bin/go", ["build", "-o", `${program}.${process.pid}`, source], { env });
  renameSync(`${program}.${process.pid}`, program);
  return program;
}
