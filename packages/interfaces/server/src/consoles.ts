/**
 * Serves consoles of VMs over WebSockets. The first message is text and reports whether the console is open. Then both
 * sides exchange bytes.
 * Invariants:
 * - A console ends together with the login or token that opened it.
 * - The audit log contains the start and the end of each console, with the user.
 * - Unsent data for a browser is limited. Above the limit, the console ends.
 */
import type { FastifyBaseLogger } from "fastify";
import type { WebSocket } from "ws";
import { problemOf } from "@trunkline/api";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { ConsoleKind, VmId, VmObservation } from "@trunkline/model";
import type { AuditEntry, AuditLog, Clock, VmConsoleLine } from "@trunkline/ports";
import type { VmPlane } from "@trunkline/controller";
import { namedIn } from "./audit-trail.ts";
import { isExpired } from "./auth/credentials.ts";
import { httpLimits } from "./limits.ts";
import type { Caller } from "./auth/credentials.ts";

export interface ConsoleOptions {
  readonly vms: Pick<VmPlane, "openConsole">;
  readonly known: () => readonly VmObservation[];
  readonly audit: AuditLog;
  readonly clock: Clock;
  readonly logger: Pick<FastifyBaseLogger, "error">;
}

export interface ConsoleRequest {
  readonly vm: VmId;
  readonly kind: ConsoleKind;
  readonly caller: Caller;
  readonly requestId: string;
}

/** Close codes of the WebSocket. Applications may use 4000 to 4999 (RFC 6455, 7.4.2). */
const closeCodes = { ended: 4000, loginEnded: 4001, refused: 4002, tooSlow: 4003 } as const;

interface OpenConsole {
  readonly caller: Caller;
  readonly end: (code: number, why: string) => void;
}

export class Consoles {
  readonly #options: ConsoleOptions;
  readonly #open = new Set<OpenConsole>();
  readonly #watch: NodeJS.Timeout;

  constructor(options: ConsoleOptions) {
    this.#options = options;
    this.#watch = setInterval(() => {
      for (const { caller, end } of this.#open)
        if (isExpired(caller, options.clock)) end(closeCodes.loginEnded, "your session has expired");
    }, httpLimits.heartbeatMs).unref();
  }

  get size(): number {
    return this.#open.size;
  }

  async serve(socket: WebSocket, request: ConsoleRequest): Promise<void> {
    const { clock } = this.#options;
    const gone = new AbortController();
    // Errors before the console opens need no report.
    socket.on("error", () => undefined);
    socket.once("close", () => gone.abort());
    try {
      if (this.#open.size >= httpLimits.consoles)
        throw new TrunklineError("request.too-many", `the limit of ${httpLimits.consoles} open consoles is reached`);
      const signal = AbortSignal.any([gone.signal, clock.deadline(httpLimits.answerMs)]);
      const line = await this.#options.vms.openConsole(request.vm, request.kind, signal);
      if (gone.signal.aborted) line.close();
      else await this.#connect(socket, line, request);
    } catch (error) {
      const refusal = error instanceof TrunklineError ? error : new TrunklineError("internal.defect", messageOf(error));
      const problem = problemOf(refusal, request.requestId);
      await this.#record(request, problem.status, "");
      socket.send(JSON.stringify({ state: "refused", problem }));
      socket.close(closeCodes.refused, shortened(refusal.message));
    }
  }

  endOf(credentialIds: ReadonlySet<string>): void {
    for (const { caller, end } of this.#open)
      if (credentialIds.has(caller.id)) end(closeCodes.loginEnded, "your session has expired");
  }

  close(): void {
    clearInterval(this.#watch);
    for (const { end } of this.#open) end(closeCodes.ended, "the controller is stopping");
  }

  async #connect(socket: WebSocket, line: VmConsoleLine, request: ConsoleRequest): Promise<void> {
    const { clock } = this.#options;
    // A console must not open without an entry in the audit log.
    try {
      await this.#record(request, 200, "opened");
    } catch (error) {
      line.close();
      throw error;
    }
    const startedMs = clock.nowMs();
    let code: number = closeCodes.ended;
    const open: OpenConsole = {
      caller: request.caller,
      end: (with_, why) => {
        code = with_;
        line.close();
        socket.close(with_, shortened(why));
      },
    };
    this.#open.add(open);
    socket.once("close", () => {
      this.#open.delete(open);
      line.close();
      const seconds = Math.round((clock.nowMs() - startedMs) / 1000);
      this.#record(request, 200, `closed after ${seconds} s`).catch((error: unknown) => {
        this.#options.logger.error({ err: error }, "could not record the end of a console session");
      });
    });
    socket.send(JSON.stringify({ state: "open" }));
    socket.on("message", (data: Buffer, isBinary: boolean) => {
      if (isBinary) void line.send(data);
    });
    line.listen(
      (bytes) => {
        if (socket.bufferedAmount > httpLimits.consoleUnsentBytes)
          open.end(closeCodes.tooSlow, "the browser is too slow for the output of the console");
        else socket.send(bytes, { binary: true });
      },
      (why) => socket.close(code, shortened(why)),
    );
  }

  async #record({ vm, kind, caller, requestId }: ConsoleRequest, status: number, what: string): Promise<void> {
    const subject = [vm, kind, what].filter((word) => word !== "").join(" ");
    const entry: AuditEntry = {
      at: this.#options.clock.timestamp(),
      actor: caller.actor,
      role: caller.role,
      action: "vms.console",
      subject,
      ...namedIn(subject, this.#options.known()),
      status,
      requestId,
    };
    await this.#options.audit.append(entry);
  }
}

/** Shortens a close reason to the maximum of 123 bytes (RFC 6455, 5.5). */
function shortened(text: string): string {
  const bytes = Buffer.from(text);
  return bytes.length <= reasonBytes
    ? text
    : new TextDecoder().decode(bytes.subarray(0, reasonBytes - 3)).replace(/\uFFFD$/u, "");
}

const reasonBytes = 123;
