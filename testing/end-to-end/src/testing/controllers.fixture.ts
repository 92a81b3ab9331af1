/** Controllers with one PostgreSQL and one simulated cluster. Tests can kill, stop and disconnect each controller process. */
import { fork } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, connect } from "node:net";
import type { Server, Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { createClient } from "@trunkline/api";
import type { Client } from "@trunkline/api";
import { assert } from "@trunkline/model";
import type { SimulatedCluster } from "@trunkline/simulator";
import { httpTransport } from "../../../../packages/interfaces/cli/src/access/http-transport.ts";
import { announcementFile } from "../../../../packages/interfaces/cli/src/access/announced.ts";
import { localTokenFile } from "../../../../packages/interfaces/cli/src/access/running-service.ts";
import type { Announcement } from "../../../../packages/interfaces/cli/src/access/announced.ts";
import { serveCluster } from "./shared-cluster.fixture.ts";

const program = fileURLToPath(new URL("./controller.fixture.ts", import.meta.url));
const pollMs = 100;
/** Timeout for a start from source on a busy machine. */
const startMs = 180_000;

export interface Controller {
  readonly name: string;
  readonly child: ChildProcess;
  readonly client: Client;
  readonly wire: Wire;
  /** Whether this controller is the leader. It may still be settling migrations of the previous leader. */
  leads(): Promise<boolean>;
  log(): string;
}

/** The connection to PostgreSQL. After `cut`, it drops all data without an error. */
export class Wire {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #isCut = false;

  constructor(from: string, to: string) {
    mkdirSync(from);
    this.#server = createServer((near) => {
      const far = connect(socketIn(to));
      for (const [one, other] of [
        [near, far],
        [far, near],
      ] as const) {
        this.#sockets.add(one);
        one.on("data", (bytes) => {
          if (!this.#isCut) other.write(bytes);
        });
        one.on("error", () => other.destroy());
        one.on("close", () => other.destroy());
      }
    });
    this.#server.listen(socketIn(from));
  }

  cut(): void {
    this.#isCut = true;
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
  }
}

const socketIn = (folder: string): string => join(folder, ".s.PGSQL.5432");

export class Controllers {
  readonly #folder = mkdtempSync(join(tmpdir(), "trunkline-controllers-"));
  readonly #cluster: SimulatedCluster;
  readonly #database: string;
  readonly #settings: object;
  readonly #all: Controller[] = [];

  /** @param database folder of PostgreSQL's socket. @param settings additional configuration of all controllers. */
  constructor(cluster: SimulatedCluster, database: string, settings: object = {}) {
    this.#settings = settings;
    this.#cluster = cluster;
    this.#database = database;
  }

  /** Starts a controller, and waits until it answers as leader or follower. */
  async start(): Promise<Controller> {
    const name = `c${this.#all.length + 1}`;
    const [state, config, wired] = ["", ".yaml", "-wire"].map((end) => join(this.#folder, `${name}${end}`));
    assert(state !== undefined && config !== undefined && wired !== undefined, "the controller has three paths");
    const wire = new Wire(wired, this.#database);
    const store = { url: `postgres://trunkline@localhost/postgres?host=${wired}` };
    const failover = { automation: "automatic" };
    const observe = { intervalMs: 1_000 };
    writeFileSync(config, JSON.stringify({ listen: { port: 0 }, store, observe, failover, ...this.#settings }));
    const child = fork(program, [config, state], {
      execArgv: ["--conditions=source"],
      serialization: "advanced",
      stdio: ["ignore", "ignore", "pipe", "ipc"],
    });
    let log = "";
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      log += text;
    });
    serveCluster(this.#cluster, child);
    const { url } = await soon(`${name} answers`, startMs, async () => {
      assert(child.exitCode === null, `${name} ended: ${log}`);
      return announcementIn(state);
    });
    const token = readFileSync(localTokenFile(state), "utf8").trim();
    const client = createClient({ transport: httpTransport(url), token });
    const leads = async (): Promise<boolean> => {
      const signal = AbortSignal.timeout(1_000);
      try {
        return (await client.call("service.about", {}, { signal })).leads === true;
      } catch {
        return false;
      }
    };
    const controller = { name, child, client, wire, leads, log: () => log };
    this.#all.push(controller);
    return controller;
  }

  async stop(): Promise<void> {
    for (const { child, wire } of this.#all) {
      child.kill("SIGKILL");
      wire.close();
    }
    await delay(pollMs);
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

function announcementIn(state: string): Announcement | undefined {
  try {
    return JSON.parse(readFileSync(announcementFile(state), "utf8")) as Announcement;
  } catch {
    return undefined;
  }
}

/** Polls until `check` returns a value. */
export async function soon<Found>(
  what: string,
  withinMs: number,
  check: () => Promise<Found | undefined | false>,
): Promise<Found> {
  const endMs = performance.now() + withinMs;
  for (;;) {
    const found = await check();
    if (found !== undefined && found !== false) return found;
    assert(performance.now() < endMs, `this did not happen within ${withinMs} ms: ${what}`);
    await delay(pollMs);
  }
}
