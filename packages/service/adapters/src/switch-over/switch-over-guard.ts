/**
 * Runs guard.py on the source, and gives a libvirt connection that leads through it. The guard resumes a paused guest
 * unless it is asked for the permit in time. docs/contributors/state-machine.md says why the VM cannot run twice.
 */
import { Duplex } from "node:stream";
import { LibvirtError, connect, parseLibvirtUri } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import { TrunklineError, messageOf } from "@trunkline/model";
import { HostProgram } from "../host-programs/host-program.ts";
import type { ProgramHost } from "../host-programs/host-program.ts";
import { daemonSockets } from "../libvirt/open-libvirt.ts";

/** After this time, the migration continues without a guard. */
const connectMs = 20_000;

export interface GuardedStream {
  /** Where the source's QEMU and its relay send memory and disks. */
  readonly peers: readonly { readonly host: string; readonly port: number }[];
  /** Patterns of the Unix sockets at which the relay gets the data. */
  readonly sockets?: readonly string[];
  /** Pattern of the command lines of the relay's processes that carry connections. */
  readonly processes?: string;
}

interface GuardOrder {
  readonly stream: GuardedStream;
  readonly copiesDisks: boolean;
  /** Longest pause without progress, and without a word from this process. */
  readonly limitMs: number;
}

interface GuardEvent {
  readonly data?: string;
  readonly gaveUp?: keyof typeof reasons;
  /** The guard has cancelled the migration. */
  readonly hasEnded?: true;
}

const reasons = {
  stalled: "the target received no more data",
  unasked: "the switch-over did not follow the copy",
  silent: "Trunkline was silent",
} as const;

export class SwitchOverGuard {
  /** Set once the guard has begun to cancel the migration. */
  failure: TrunklineError | undefined;
  readonly #host: string;
  readonly #program: HostProgram<{ readonly isPermitted: boolean }, GuardEvent>;
  readonly #stream: Duplex;

  constructor(host: ProgramHost, vmName: string) {
    this.#host = host.name;
    this.#program = new HostProgram(host, { name: "guard", label: [vmName], onEvent: (event) => this.#hear(event) });
    this.#stream = new Duplex({
      read: () => undefined,
      write: (chunk: Buffer, _encoding, done) => {
        this.#program.tell({ data: chunk.toString("base64") });
        done();
      },
      destroy: (error, done) => {
        void this.#program.close();
        done(error);
      },
    }).on("error", () => undefined);
    void this.#program.ended.then(({ message }) => this.#stream.destroy(new LibvirtError("libvirt.closed", message)));
  }

  /**
   * The connection has no keepalive, because libvirt must keep the job until the guard has decided.
   * @param direct an open connection to the same daemon, which proves that the shell leads to the right host.
   * @throws why the host cannot be guarded.
   */
  async connect(uri: string, direct: Connection, signal: AbortSignal): Promise<Connection> {
    try {
      if (parseLibvirtUri(uri).path !== "/system") throw new Error("it needs libvirt's system daemon");
      this.#program.tell({ sockets: daemonSockets(uri) });
      const options = { stream: this.#stream, keepalive: false, connectTimeoutMs: connectMs, signal } as const;
      const connection = await connect(uri, options);
      const [own, other] = await Promise.all(
        [connection, direct].map(async (one) => (await one.call("connectGetHostname", {}, { signal })).hostname),
      );
      if (own !== other) throw new Error(`its shell leads to ${own}, but its URI to ${other}`);
      void direct.closed.then((reason) => this.#stream.destroy(reason));
      return connection;
    } catch (error) {
      this.close();
      throw new TrunklineError("host.failed", messageOf(error), { cause: error });
    }
  }

  /** Call this before each Perform. */
  watch(order: GuardOrder): void {
    this.#program.tell(order);
  }

  /** After it has resolved, the guard never resumes the guest. It may be called again. */
  async permit(signal: AbortSignal): Promise<void> {
    const answer = await this.#program.ask({ permit: true }, signal).catch((error: unknown) => {
      throw this.failure ?? error;
    });
    if (!answer.isPermitted) throw this.failure ?? new TrunklineError("move.failed", "the guard refused the permit");
  }

  /** Without a permit, the guard then cancels the migration. */
  close(): void {
    this.#stream.destroy();
  }

  #hear({ data, gaveUp, hasEnded }: GuardEvent): void {
    if (data !== undefined) this.#stream.push(Buffer.from(data, "base64"));
    if (gaveUp !== undefined)
      this.failure = new TrunklineError(
        "move.pause-limit",
        `the guest was paused and ${reasons[gaveUp]}, so the guard on ${this.#host} cancelled the migration`,
      );
    if (hasEnded === true) this.close();
  }
}
