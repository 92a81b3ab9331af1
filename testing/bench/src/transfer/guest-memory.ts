/** Fills the memory of a guest with files in its tmpfs, and verifies them after migrations. */
import { join } from "node:path";
import type { Lab } from "@trunkline/lab";
import { TrunklineError, commandLine, shellWord } from "@trunkline/model";
import { runCommand } from "../command.ts";
import { limits } from "../limits.ts";

export const memoryKinds = ["files", "database", "random"] as const;
export type MemoryKind = (typeof memoryKinds)[number];

const shellPort = 7001;
const dataPort = 7002;
/** Measured size of a row of the table `orders` with its index. */
const bytesPerRow = 190;

/** The rest is for the guest's kernel and programs, and for the buffers of the connection that fills it. */
export const contentBytes = (memoryMiB: number): number => Math.round(memoryMiB * 0.9 - 160) * 2 ** 20;

export class GuestMemory {
  readonly #lab: Lab;
  readonly #vm: string;
  readonly #signal: AbortSignal;
  #check = { command: "true", expected: "" };

  constructor(lab: Lab, vm: string, signal: AbortSignal) {
    this.#lab = lab;
    this.#vm = vm;
    this.#signal = signal;
  }

  /**
   * `files`: programs, libraries and texts from /usr of a host. `database`: SQLite, which updates 100 rows per second.
   * `random`: incompressible, like encrypted data or videos.
   */
  async fill(kind: MemoryKind, bytes: number): Promise<void> {
    await this.#inGuest("touch /data/stop; sleep 1; rm -rf /data/*");
    if (kind === "database") return await this.#startDatabase(bytes);
    const archive = commandLine([...this.#lab.machineCommand("kvm1"), "tar", "-c", "-C", "/", "usr"]);
    // The archive is smaller than a large guest. Its copies lie too far apart for zstd to find them.
    const source = kind === "files" ? `for copy in $(seq 100); do ${archive} || break; done` : "cat /dev/urandom";
    await this.#send(`${source} | head -c ${bytes}`, "cat >/data/content");
    await this.#inGuest(`test $(stat -c %s /data/content) = ${bytes}`);
    const command = "md5sum /data/content";
    this.#check = { command, expected: await this.#inGuest(command) };
  }

  /** True if the content and the guest's own patrol show no damage. */
  async isIntact(): Promise<boolean> {
    const status = await this.#lab.guestStatus(this.#vm, { verify: true });
    return status?.memoryErrors === 0 && (await this.#inGuest(this.#check.command)) === this.#check.expected;
  }

  async #startDatabase(bytes: number): Promise<void> {
    const file = join(this.#lab.plan.folder, "orders.db");
    const rows = Math.round(bytes / bytesPerRow);
    await this.#sh(`rm -f ${shellWord(file)}; sqlite3 ${shellWord(file)} ${shellWord(ordersOf(rows))}`);
    await this.#send(`cat ${shellWord(file)}`, "cat >/data/orders.db");
    await this.#send(`tar -ch /usr/bin/sqlite3 $(ldd /usr/bin/sqlite3 | grep -o '/[^ ]*')`, "tar -x -C /");
    const update = `UPDATE orders SET state = 'shipped', changed = datetime() WHERE id IN (${Array(10)
      .fill(`abs(random()) % ${rows}`)
      .join(", ")});`;
    const load = `while [ ! -e /data/stop ]; do echo ${shellWord(update)}; sleep 0.1; done`;
    await this.#inGuest(`(${load} | sqlite3 -cmd '.timeout 600000' /data/orders.db) </dev/null >/dev/null 2>&1 &`);
    const command =
      "sqlite3 -cmd '.timeout 60000' /data/orders.db 'SELECT count(*), sum(cents), sum(length(note)) FROM orders'";
    this.#check = { command, expected: await this.#inGuest(command) };
  }

  /** Pipes the output of a command of this machine into a command of the guest. */
  async #send(source: string, sink: string): Promise<void> {
    const receiving = this.#inGuest(`nc -l -p ${dataPort} -e /bin/sh -c ${shellWord(sink)}`);
    await Promise.all([receiving, this.#sh(`sleep 2; ${source} | ${this.#netcat(dataPort)}`)]);
  }

  /** @throws lab.failed unless the command succeeds. */
  async #inGuest(command: string): Promise<string> {
    const script = `PATH=/bin:/usr/bin\n${command}\necho "exit $?"\nexit\n`;
    const output = await this.#sh(`printf %s ${shellWord(script)} | ${this.#netcat(shellPort)}`);
    if (output.endsWith("exit 0\n")) return output;
    throw new TrunklineError("lab.failed", `\`${command}\` failed in ${this.#vm}: ${output}`);
  }

  #netcat(port: number): string {
    const address = this.#lab.plan.vms.find(({ name }) => name === this.#vm)?.address ?? "";
    return commandLine([...this.#lab.clientCommand(), "busybox", "nc", address, String(port)]);
  }

  async #sh(script: string): Promise<string> {
    return (await runCommand(["sh", "-c", script], this.#signal, limits.loadMs)).stdout;
  }
}

const ordersOf = (rows: number): string => `
  PRAGMA journal_mode = OFF;
  CREATE TABLE orders (id INTEGER PRIMARY KEY, customer TEXT, cents INTEGER, state TEXT, changed TEXT, note TEXT);
  WITH RECURSIVE n(id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM n WHERE id < ${rows})
  INSERT INTO orders SELECT id, 'customer' || (abs(random()) % 100000) || '@example.com', abs(random()) % 100000, 'ordered',
    datetime(1700000000 + id * 7, 'unixepoch'),
    json_object('token', lower(hex(randomblob(12))), 'article', abs(random()) % 5000, 'delivery', 'standard', 'gift', id % 2)
  FROM n;
  CREATE INDEX by_customer ON orders (customer);`;
