/** Builds and starts VMware's simulator of vCenter. The program is kept in the user's cache, because a build takes a minute. */
import { execFile, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, renameSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

const goPath = "/usr/share/gocode";
const library = join(goPath, "src/github.com/vmware/govmomi/simulator");

export const whyNoSimulator: string | undefined =
  existsSync(library) && existsSync("/usr/bin/go") ? undefined : "the packages of install/vsphere.list are missing";

export const simulatorLogin = { kind: "password", user: "user", password: "pass" } as const;

export interface VsphereSimulator extends AsyncDisposable {
  readonly url: string;
  readonly pid: number;
  /** Runs a command of simulator.go. */
  run(...words: readonly string[]): Promise<void>;
}

/** @param flags of simulator.go. */
export async function startSimulator(...flags: readonly string[]): Promise<VsphereSimulator> {
  const child = spawn(await builtProgram(), flags, { stdio: ["pipe", "pipe", "inherit"] });
  const ended = once(child, "exit");
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string> => {
    const line = await lines.next();
    if (line.done === true) throw new Error("the simulator has ended");
    return line.value;
  };
  return {
    url: await nextLine(),
    pid: child.pid ?? 0,
    run: async (...words) => {
      child.stdin.write(`${words.join(" ")}\n`);
      await nextLine();
    },
    [Symbol.asyncDispose]: async () => {
      child.stdin.end();
      await ended;
    },
  };
}

async function builtProgram(): Promise<string> {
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
