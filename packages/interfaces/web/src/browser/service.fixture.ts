/** Starts the real service (`trunkline serve`) with the simulator or a running lab. */
import { execFile, spawn } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify, stripVTControlCharacters } from "node:util";
import { createClient, fetchTransport } from "@trunkline/api";
import type { Client } from "@trunkline/api";

const launcher = join(import.meta.dirname, "../../../../../trunkline");

export interface ServiceFixture extends AsyncDisposable {
  readonly url: string;
  readonly adminToken: string;
  /** Uses `adminToken`. */
  readonly client: Client;
  /** Runs a command against this service, and returns its output. */
  readonly command: (...words: readonly string[]) => Promise<string>;
  /** Ends the service with SIGKILL, like a crash. */
  readonly kill: () => void;
  /** Sets the clock of a service started with `isDayBehind` to the current day. */
  readonly reachToday: () => void;
}

export interface ServiceOptions {
  /** Content of the configuration file. */
  readonly config?: string;
  /** Starts the service with its clock one day behind. Timers are not affected. */
  readonly isDayBehind?: boolean;
}

/** Loaded into the service process before its own code. SIGUSR2 sets the clock to the current day. */
const dayBehind = `
let behindMs = 86400000;
const Today = Date;
globalThis.Date = class extends Today {
  constructor(...given) { given.length === 0 ? super(Today.now() - behindMs) : super(...given); }
  static now() { return Today.now() - behindMs; }
  static [Symbol.hasInstance](value) { return value instanceof Today; }
};
process.on("SIGUSR2", () => { behindMs = 0; });`;

export type ServedCluster = "demo" | "simulated" | "without hosts" | { readonly lab: string };

export async function startService(
  cluster: ServedCluster = "simulated",
  { config, isDayBehind = false }: ServiceOptions = {},
): Promise<ServiceFixture> {
  const folder = await mkdtemp(join(tmpdir(), "trunkline-web-"));
  const isLab = typeof cluster === "object";
  const world = isLab ? ["--lab", cluster.lab] : cluster === "simulated" ? ["--simulated"] : [];
  // Otherwise the service would use the inventory of a lab that runs on this machine.
  const env = {
    ...process.env,
    ...(isLab ? {} : { TRUNKLINE_LAB_ROOT: folder }),
    ...(isDayBehind ? { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(dayBehind)}` } : {}),
  };
  const file = join(folder, "trunkline.yaml");
  if (config !== undefined) await writeFile(file, config);
  const configured = config === undefined ? [] : ["--config", file];
  const options = [
    cluster === "demo" ? "demo" : "serve",
    ...world,
    ...configured,
    "--json",
    "--port",
    "0",
    "--state",
    folder,
  ];
  const child = spawn(launcher, options, { env, stdio: ["ignore", "pipe", "pipe"] });
  const output: string[] = [];
  child.stderr.on("data", (chunk: Buffer) => output.push(chunk.toString()));
  const ended = new Promise<void>((resolve) => child.once("exit", () => resolve()));
  const text: string[] = [];
  const start = (async () => {
    for await (const line of createInterface(child.stdout)) {
      text.push(line);
      if (line === "}" || /^\{.*\}$/.test(line))
        return JSON.parse(text.join("\n")) as { readonly url: string; readonly adminToken: string };
    }
    throw new Error(`the service ended before it began:\n${output.join("")}`);
  })();
  const { url, adminToken } = await start;
  return {
    url,
    adminToken,
    client: createClient({ transport: fetchTransport(url), token: adminToken }),
    command: async (...words) =>
      stripVTControlCharacters((await promisify(execFile)(launcher, [...words, "--state", folder], { env })).stdout),
    kill: () => void child.kill("SIGKILL"),
    reachToday: () => void child.kill("SIGUSR2"),
    [Symbol.asyncDispose]: async () => {
      child.kill("SIGTERM");
      await ended;
      await rm(folder, { recursive: true, force: true });
    },
  };
}
