/**
 * Implements `Transfer` by libvirt's migration protocol, version 3 with typed parameters. This process makes the five calls, as
 * `virsh migrate` does without `--p2p`:
 *
 *   begin (source) ─▶ prepare (target) ─▶ perform (source) ─▶ finish (target) ─▶ confirm (source)
 *
 * Each call returns an opaque cookie for the next. A transfer has its own connection to each host: Perform lasts as long as the
 * copy, and libvirtd serves five calls per connection at a time (`max_client_requests`). If this process dies, the connections
 * close and libvirt cancels the migration on both hosts.
 *
 * Perform and Confirm use a third connection, which leads through the guard. libvirt gives the job to the connection of Perform.
 */
import { isIP, isIPv6 } from "node:net";
import {
  domByUuid,
  migrateFlags,
  migrateParam,
  remoteErrorCode,
  typedParam,
  domainState,
  xmlFlags,
} from "@trunkline/libvirt";
import type { Connection, Dom, LibvirtError, TypedParam } from "@trunkline/libvirt";
import { defaultThrottleTrigger } from "@trunkline/migration";
import { assert, messageOf, powerTimeoutMs, TrunklineError } from "@trunkline/model";
import type { InventoryHost } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { Transfer, TransferOptions } from "@trunkline/ports";
import { loopback, uriOf } from "../relay/qemu-places.ts";
import type { Places } from "../relay/qemu-places.ts";
import { unreachedBps } from "../relay/relay.ts";
import type { Relay } from "../relay/relay.ts";
import type { SshConnections } from "../ssh/ssh-connections.ts";
import type { GuardedStream, SwitchOverGuard } from "../switch-over/switch-over-guard.ts";
import { systemClock } from "../system/system-clock.ts";
import { hostError, remoteCodeOf, withoutProxyAnswer } from "./errors.ts";
import { mibPerS } from "./figures.ts";
import { activateDisks } from "./storage/activate-disks.ts";
import { askMonitor } from "./monitor.ts";
import { libvirtOf } from "./open-libvirt.ts";
import { startError } from "./start-timeout.ts";
import { libvirtLimits } from "./limits.ts";
import { renamedXml } from "./renamed-xml.ts";

/** Each returns undefined if a host has no shell. */
export interface HostPrograms {
  readonly relay?: () => Relay | undefined;
  readonly guard?: () => SwitchOverGuard | undefined;
}

export async function openTransfer(
  source: InventoryHost,
  target: InventoryHost,
  options: TransferOptions,
  signal: AbortSignal,
  connections?: SshConnections,
  start?: HostPrograms,
): Promise<Transfer> {
  assert(options.relay === undefined || options.tls === undefined, "a relay does not carry QEMU's TLS");
  const dialling = [dial(source, signal, connections), dial(target, signal, connections)] as const;
  const dialled = await Promise.allSettled(dialling);
  try {
    const [from, to] = await Promise.all(dialling);
    const transfer = new LibvirtTransfer(
      { host: source, connection: from },
      { host: target, connection: to },
      options,
      start?.relay,
    );
    const guard = options.pauseLimitMs === undefined ? undefined : start?.guard?.();
    if (guard !== undefined) transfer.connectGuard(guard, signal);
    return transfer;
  } catch (error) {
    for (const side of dialled) if (side.status === "fulfilled") await side.value.close();
    throw error;
  }
}

interface Side {
  readonly host: InventoryHost;
  readonly connection: Connection;
}

class LibvirtTransfer implements Transfer {
  readonly #source: Side;
  readonly #target: Side;
  readonly #options: TransferOptions;
  readonly #dom: Dom;
  #isEncrypted: boolean;
  #transport: TransferOptions["transport"];
  #transportProblem: string | undefined;
  #relay: Relay | undefined;
  readonly #startRelay: HostPrograms["relay"];
  #hasLostRelay = false;
  #hasRelayAborted = false;
  #guard: SwitchOverGuard | undefined;
  #guarded: Promise<Connection | undefined> | undefined;
  #guardProblem: string | undefined;
  /** The connection that has libvirt's job on the source. */
  #owner: Connection;
  #isPermitted = false;
  /** Where the QEMU that the next call concerns meets the relay. */
  #places: Places | undefined;
  #connections: number | undefined;
  #isPostCopy: boolean;
  #isPaused = false;
  #whyUnencrypted: string | undefined;
  /** The last successful call, so that `unwind` cancels only completed steps. */
  #reached: "nothing" | "begun" | "prepared" | "performed" | "finishing" | "finished" | "over" = "nothing";
  #xml = "";
  #storedDefinition: readonly TypedParam[] = [];
  #uri: string | null = null;
  #cookie: Uint8Array = emptyCookie;

  constructor(source: Side, target: Side, options: TransferOptions, startRelay: HostPrograms["relay"]) {
    this.#source = source;
    this.#target = target;
    this.#owner = source.connection;
    this.#options = options;
    this.#dom = domByUuid(options.vm);
    this.#isEncrypted = options.tls !== undefined;
    this.#transport = options.transport;
    this.#startRelay = startRelay;
    this.#relay = options.relay && startRelay?.();
    this.#connections = options.connections;
    this.#isPostCopy = options.recoversPostCopy === true;
  }

  /** The guard starts beside Begin and Prepare. If it fails, the migration continues without it. */
  connectGuard(guard: SwitchOverGuard, signal: AbortSignal): void {
    this.#guard = guard;
    this.#guarded = guard.connect(this.#source.host.uri, this.#source.connection, signal).catch((error: unknown) => {
      this.#goUnguarded(error);
      return undefined;
    });
  }

  #goUnguarded(cause: unknown): void {
    this.#guardProblem = messageOf(cause);
    this.#guard = this.#guarded = undefined;
  }

  guardProblem(): string | undefined {
    return this.#guardProblem;
  }

  encryption(): ReturnType<Transfer["encryption"]> {
    if (this.#options.relay?.encrypts === true) return { by: "relay" };
    return { by: this.#isEncrypted ? "qemu" : "none", why: this.#whyUnencrypted };
  }

  transportProblem(): string | undefined {
    return this.#transportProblem;
  }

  relayedBytes(): number | undefined {
    return this.#relay?.compresses === true ? this.#relay.sentBytes : undefined;
  }

  async begin(signal: AbortSignal): Promise<void> {
    assert(this.#reached === "nothing", "begin comes first and once");
    await this.#setThrottleTrigger(this.#throttleTrigger, signal);
    await this.#preparePaused(signal);
    await this.#on(this.#source, "begin the migration", async ({ connection }) => {
      await this.#begin(connection, signal);
    }).catch((error: unknown) => {
      throw withTlsAdvice(error);
    });
  }

  async #begin(connection: Connection, signal: AbortSignal): Promise<void> {
    const args = { dom: this.#dom, params: this.#params(), flags: this.#sourceFlags };
    const { cookie, xml } = await connection.call("domainMigrateBegin3Params", args, withTimeout(signal));
    this.#cookie = cookie;
    this.#owner = connection;
    this.#reached = "begun";
    this.#xml = renamedXml(xml, this.#options.renames);
    if (this.#options.recoversPostCopy === true) return;
    // Begin holds a job, so nobody can change the stored definition after this reading.
    this.#storedDefinition = await this.#renamedDefinition("persistent_xml", signal);
    this.#isPaused = await this.#isSourcePaused(signal);
  }

  /** Returns the parameter that replaces the running or the stored definition on the target, if it changes. */
  async #renamedDefinition(
    name: "destination_xml" | "persistent_xml",
    signal: AbortSignal,
  ): Promise<readonly TypedParam[]> {
    const { renames, isPersistent } = this.#options;
    const isStored = name === "persistent_xml";
    if (renames === undefined || (isStored && !isPersistent)) return [];
    const args = { dom: this.#dom, flags: xmlFlags.secure | (isStored ? xmlFlags.inactive : xmlFlags.migratable) };
    const { xml } = await this.#source.connection.call("domainGetXmlDesc", args, withTimeout(signal));
    return [typedParam.string(name, renamedXml(xml, renames))];
  }

  async #isSourcePaused(signal: AbortSignal): Promise<boolean> {
    const args = { dom: this.#dom, flags: 0 };
    const { state } = await this.#source.connection.call("domainGetState", args, withTimeout(signal));
    return state === domainState.paused;
  }

  /** The disks of a guest that arrived paused must be active before it migrates again. */
  async #preparePaused(signal: AbortSignal): Promise<void> {
    if (this.#options.recoversPostCopy === true) return;
    await this.#on(this.#source, "prepare the paused VM", async (source) => {
      this.#isPaused = await this.#isSourcePaused(signal);
      if (this.#isPaused) await this.#activateDisks(source, signal);
    });
  }

  async #activateDisks({ connection }: Side, signal: AbortSignal): Promise<void> {
    await activateDisks(
      async (procedure, args) => await connection.call(procedure, args, withTimeout(signal)),
      this.#dom,
    );
  }

  async prepare(signal: AbortSignal): Promise<void> {
    assert(this.#reached === "begun", "prepare follows begin");
    const relay = await this.#listeningRelay(false, signal);
    // The sender connects while the target's QEMU starts.
    const [prepared, connected] = await Promise.allSettled([this.#prepare(signal), relay?.connect(signal)]);
    if (prepared.status === "fulfilled" && connected.status === "fulfilled") {
      this.#places = connected.value;
      return;
    }
    if (prepared.status === "rejected") this.#giveUpFeature(prepared.reason, signal);
    if (connected.status === "rejected") await this.#giveUpRelay(connected.reason, signal);
    // Each attempt needs new sockets.
    else if (relay !== undefined) await this.#restartRelay();
    await this.#prepareAgain(signal);
  }

  /** Returns undefined if the migration has no relay, or continues without it. */
  async #listeningRelay(isPeerToPeer: boolean, signal: AbortSignal): Promise<Relay | undefined> {
    if (this.#options.relay === undefined || this.#hasLostRelay) return undefined;
    try {
      if (this.#relay === undefined) throw new TrunklineError("host.failed", noShell);
      // Without an address, libvirt would use the target's name too.
      const address =
        this.#options.targetAddress ??
        (await this.#target.connection.call("connectGetHostname", {}, withTimeout(signal))).hostname;
      this.#places = await this.#relay.listen(address, isPeerToPeer, signal);
    } catch (error) {
      await this.#giveUpRelay(error, signal);
    }
    return this.#relay;
  }

  /** @throws if the relay was to encrypt. Otherwise QEMU sends by itself, over one connection. */
  async #giveUpRelay(error: unknown, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const why = messageOf((await this.#relay?.confirmedFailure()) ?? error);
    await this.#relay?.close();
    if (this.#options.relay?.encrypts === true)
      throw new TrunklineError("host.failed", `the migration cannot be encrypted: ${why}; ${clearTextAdvice}`, {
        cause: error,
      });
    this.#transportProblem = why;
    this.#hasLostRelay = true;
    this.#transport = this.#relay = this.#places = this.#connections = undefined;
  }

  async #restartRelay(): Promise<void> {
    await this.#relay?.close();
    this.#places = undefined;
    this.#relay = this.#startRelay?.();
  }

  /** Where the source sends. libvirt reports the port for disks only in its cookie (qemu_migration_cookie.c). */
  get #stream(): GuardedStream {
    if (this.#relay !== undefined) return this.#relay.stream;
    const host = /^tcp:\/*\[?(.*?)\]?:\d+$/.exec(this.#uri ?? "")?.[1] ?? "";
    const ofDisks = this.#options.disks && portIn(new TextDecoder().decode(this.#cookie), /<nbd port='(\d+)'/);
    const ports = [portIn(this.#uri ?? "", /:(\d+)$/), ...(ofDisks === undefined ? [] : [ofDisks])];
    return { peers: ports.map((port) => ({ host, port })) };
  }

  async #prepareAgain(signal: AbortSignal): Promise<void> {
    await this.#on(this.#source, "begin the migration again", async ({ connection }) => {
      if (this.#reached === "prepared") await this.#cancelTransfer(signal);
      else await this.#sendConfirm(1, signal);
      this.#reached = "nothing";
      this.#xml = "";
      this.#uri = null;
      await this.#begin(connection, signal);
    });
    await this.prepare(signal);
  }

  /**
   * Gives up the transport if a QEMU does not support it, or TLS if a host has no certificates and TLS is
   * `opportunistic`. Each is given up only once.
   * @throws `error` in all other cases. A timeout, for example, does not prove that certificates are missing.
   */
  #giveUpFeature(error: unknown, signal: AbortSignal): void {
    if (this.#transport !== undefined && this.#transport !== "relay" && lacksTransport(error) && !signal.aborted) {
      this.#transport = undefined;
      this.#transportProblem = messageOf(error);
      return;
    }
    const isOptional = this.#isEncrypted && this.#options.tls?.isRequired === false;
    if (!isOptional || !lacksCertificates(error) || signal.aborted) throw withTlsAdvice(error);
    this.#isEncrypted = false;
    this.#whyUnencrypted = messageOf(error);
  }

  async #prepare(signal: AbortSignal): Promise<void> {
    const doing = "prepare for the VM";
    await this.#on(this.#target, doing, async ({ connection, host }) => {
      // Only Prepare gets `destination_xml`. From Perform, libvirt 10 and later would store it as the persistent
      // definition and lose changes for the next boot (virsh … --config).
      const params = [...this.#params(), typedParam.string("destination_xml", this.#xml)];
      const args = { params, cookie: this.#cookie, flags: this.#commonFlags };
      const timeoutMs = powerTimeoutMs(this.#options.memoryMiB ?? 0);
      const { cookie, uri } = await connection
        .call("domainMigratePrepare3Params", args, { signal, timeoutMs })
        .catch((error: unknown) => {
          throw startError(host.name, doing, error);
        });
      this.#cookie = cookie;
      this.#uri = uri;
      this.#reached = "prepared";
    });
  }

  /**
   * The two libvirtds have no connection to each other. If the target's libvirtd dies, the source would complete the
   * copy and leave the guest paused. So the copy is cancelled when the target's connection closes.
   */
  async perform(signal: AbortSignal): Promise<void> {
    assert(this.#reached === "prepared", "perform follows prepare");
    try {
      await this.#perform(signal);
    } catch (error) {
      if (this.#guard?.failure !== undefined) {
        // The target may hang, and must not delay the result.
        void this.dropTarget();
        throw this.#guard.failure;
      }
      await this.#throwFailureOfRelay(error);
      // The source reads its certificates here, before it sends any memory.
      this.#giveUpFeature(error, signal);
      if (this.#relay !== undefined) await this.#restartRelay();
      await this.#prepareAgain(signal);
      await this.perform(signal);
    }
  }

  async #throwFailureOfRelay(cause: unknown): Promise<void> {
    const failure = await this.#relay?.confirmedFailure();
    if (failure !== undefined) throw new TrunklineError(failure.code, failure.message, { cause });
    if (this.#hasRelayAborted)
      throw new TrunklineError("host.failed", `the connection to QEMU on ${this.#target.host.name} broke`, {
        cause,
      });
  }

  /** The relay hides a failure from a QEMU with several connections, which would crash. So the migration is cancelled. */
  #abortIfRelayBreaks(copying: { readonly isOver: boolean }, signal: AbortSignal): void {
    void this.#relay?.broken.then(async () => {
      if (copying.isOver) return;
      const abort = this.#source.connection.call("domainAbortJob", { dom: this.#dom }, withTimeout(signal));
      this.#hasRelayAborted = true;
      await Promise.allSettled([abort, this.#relay?.confirmedFailure().then(async () => await this.#relay?.close())]);
    });
  }

  async #perform(signal: AbortSignal): Promise<void> {
    const copying: { isOver: boolean; targetLost?: LibvirtError } = { isOver: false };
    this.#abortIfRelayBreaks(copying, signal);
    void this.#target.connection.closed.then(async (reason) => {
      if (copying.isOver) return;
      copying.targetLost = reason;
      // The result of Perform shows whether the abort came in time.
      const abort = this.#source.connection.call("domainAbortJob", { dom: this.#dom }, withTimeout(signal));
      await abort.catch(() => undefined);
    });
    try {
      await this.#on(this.#source, "send the VM", async () => {
        const connection = await this.#guardedConnection();
        const args = {
          dom: this.#dom,
          targetUri: null,
          params: [...this.#params(), ...this.#storedDefinition],
          cookie: this.#cookie,
          flags: this.#sourceFlags,
        };
        const { cookie } = await connection.call("domainMigratePerform3Params", args, { signal, timeoutMs: null });
        this.#cookie = cookie;
        this.#reached = "performed";
      });
    } catch (error) {
      throw copying.targetLost === undefined
        ? error
        : hostError(this.#target.host.name, "take the VM", copying.targetLost);
    } finally {
      copying.isOver = true;
    }
  }

  async #guardedConnection(): Promise<Connection> {
    const { pauseLimitMs: limitMs, disks } = this.#options;
    const connection = await this.#guarded;
    if (connection === undefined || limitMs === undefined) return this.#owner;
    if (!connection.isOpen) {
      this.#goUnguarded(await connection.closed);
      return this.#owner;
    }
    this.#guard?.watch({ stream: this.#stream, copiesDisks: disks !== undefined, limitMs });
    return (this.#owner = connection);
  }

  /** Finish must not go to a daemon that hangs already: nobody could then tell whether it will run the guest. */
  async permit(signal: AbortSignal): Promise<void> {
    assert(this.#reached === "prepared" || this.#reached === "performed", "the permit comes before finish");
    const timeoutMs = this.#options.pauseLimitMs ?? libvirtLimits.phaseCallMs;
    try {
      await this.#on(this.#target, "ask it before the switch-over", async ({ connection }) => {
        await connection.call("domainGetState", { dom: this.#dom, flags: 0 }, { signal, timeoutMs });
      });
      await this.#guard?.permit(AbortSignal.any([signal, systemClock.deadline(timeoutMs)]));
      this.#isPermitted = true;
    } catch (error) {
      // A repeated request must not end a post-copy that the first one has allowed.
      if (!this.#isPostCopy) void this.dropTarget();
      throw error;
    }
  }

  get #mayRunOnTarget(): boolean {
    return this.#isPermitted || this.#options.pauseLimitMs === undefined;
  }

  async startPostCopy(signal: AbortSignal): Promise<void> {
    assert(this.#mayRunOnTarget, "post-copy needs the permit");
    assert(this.#options.mayPostCopy === true, "post-copy is started where both QEMUs were made ready for it");
    await this.#relay?.beginPostCopy(AbortSignal.any([signal, systemClock.deadline(libvirtLimits.phaseCallMs)]));
    this.#isPostCopy = true;
    await this.#on(this.#source, "switch to post-copy", async ({ connection }) => {
      await connection.call("domainMigrateStartPostCopy", { dom: this.#dom, flags: 0 }, withTimeout(signal));
    });
  }

  async finish(signal: AbortSignal): Promise<void> {
    assert(this.#reached === "performed" && this.#mayRunOnTarget, "finish follows perform and the permit");
    // From here on the target may run the VM, even if its reply is lost. So `unwind` must not cancel the migration.
    this.#reached = "finishing";
    const fromSource = this.#cookie;
    // Confirm needs the target's cookie. If the reply of Finish is lost, the cookie stays empty, because the source
    // rejects its own.
    this.#cookie = emptyCookie;
    await this.#on(this.#target, "run the VM", async ({ connection }) => {
      const args = { params: this.#params(), cookie: fromSource, flags: this.#commonFlags, cancelled: 0 };
      // In post-copy, Finish returns after the last page and needs no timeout.
      const options = this.#isPostCopy ? { signal, timeoutMs: null } : withTimeout(signal);
      const { cookie } = await connection.call("domainMigrateFinish3Params", args, options).catch((error: unknown) => {
        throw withoutProxyAnswer(error);
      });
      this.#cookie = cookie;
      this.#reached = "finished";
    });
  }

  async confirm(signal: AbortSignal): Promise<void> {
    assert(this.#reached === "finished", "confirm follows a finish that succeeded");
    await this.#on(this.#source, "release its copy", async () => {
      await this.#sendConfirm(0, signal);
      this.#reached = "over";
    });
    await this.#relay?.close();
    // Other programs may migrate the guest next.
    if (this.#isPaused) await this.#activateDisks(this.#target, signal).catch(() => undefined);
  }

  async performPeerToPeer(signal: AbortSignal): Promise<void> {
    assert(this.#reached === "nothing", "a peer-to-peer migration is one call");
    const { targetPeerUri } = this.#options;
    assert(targetPeerUri !== undefined, "a peer-to-peer migration requires the target URI for the source host");
    await this.#setThrottleTrigger(this.#throttleTrigger, signal);
    await this.#preparePaused(signal);
    const copying = { isOver: false };
    const move = async (): Promise<void> => {
      const relay = await this.#listeningRelay(true, signal);
      await relay?.connect(signal).catch(async (error: unknown) => await this.#giveUpRelay(error, signal));
      this.#abortIfRelayBreaks(copying, signal);
      await this.#on(this.#source, "migrate the VM", async ({ connection }) => {
        const autoConverge = this.#options.autoConverge === undefined ? 0 : migrateFlags.autoConverge;
        const flags = this.#commonFlags | migrateFlags.peerToPeer | autoConverge;
        const params = [
          ...this.#params(),
          ...(await this.#renamedDefinition("destination_xml", signal)),
          ...(await this.#renamedDefinition("persistent_xml", signal)),
        ];
        const args = { dom: this.#dom, targetUri: targetPeerUri, params, cookie: emptyCookie, flags };
        await connection.call("domainMigratePerform3Params", args, { signal, timeoutMs: null });
        this.#reached = "over";
      });
    };
    const moved = move().catch(async (error: unknown) => {
      await this.#throwFailureOfRelay(error);
      this.#giveUpFeature(error, signal);
      if (this.#relay !== undefined) await this.#restartRelay();
      await move();
    });
    await moved
      .finally(() => (copying.isOver = true))
      .catch(async (error: unknown) => {
        // Reset the throttle trigger here, because `unwind` is not called after a peer-to-peer migration.
        await this.#resetThrottleTrigger(signal);
        throw error;
      });
  }

  async unwind(signal: AbortSignal): Promise<void> {
    // A QEMU that has lost one of several connections can wait for it forever, and Finish would wait for that QEMU.
    if (this.#connections !== undefined && this.#reached === "prepared") await this.dropTarget();
    await this.#cancelTransfer(signal);
    await this.#resetThrottleTrigger(signal);
  }

  async dropTarget(): Promise<void> {
    await Promise.all([this.#target.connection.close(), this.#relay?.close()]);
  }

  async #cancelTransfer(signal: AbortSignal): Promise<void> {
    const reached = this.#reached;
    if (reached !== "begun" && reached !== "prepared" && reached !== "performed") return;
    // Ignores errors, because both hosts are checked afterwards.
    if (reached !== "begun") {
      const args = { params: this.#params(), cookie: emptyCookie, flags: this.#commonFlags, cancelled: 1 };
      await this.#target.connection
        .call("domainMigrateFinish3Params", args, withTimeout(signal))
        .catch(() => undefined);
    }
    await this.#sendConfirm(1, signal).catch(() => undefined);
    this.#reached = "over";
  }

  async resumeSource(signal: AbortSignal): Promise<void> {
    await this.#on(this.#source, "resume the VM", async ({ connection }) => {
      if (this.#holdsJob()) {
        await this.#sendConfirm(1, signal);
        this.#reached = "over";
      } else {
        await connection.call("domainResume", { dom: this.#dom }, withTimeout(signal));
      }
    });
  }

  async releaseSource(signal: AbortSignal): Promise<void> {
    await this.#on(this.#source, "release its copy", async ({ connection }) => {
      if (this.#holdsJob()) {
        await this.#sendConfirm(0, signal);
        this.#reached = "over";
        return;
      }
      await connection.call("domainDestroy", { dom: this.#dom }, withTimeout(signal)).catch((error: unknown) => {
        if (remoteCodeOf(error) !== remoteErrorCode.noDomain) throw error;
      });
    });
  }

  async close(): Promise<void> {
    this.#guard?.close();
    await Promise.all([this.#source.connection.close(), this.#target.connection.close(), this.#relay?.close()]);
  }

  get #commonFlags(): number {
    const definition = migrateFlags.persistDest | migrateFlags.undefineSource;
    const { isPersistent, mayPostCopy, recoversPostCopy } = this.#options;
    const tls = this.#isEncrypted ? migrateFlags.tls : 0;
    const postCopy = mayPostCopy === true || recoversPostCopy === true ? migrateFlags.postCopy : 0;
    const resume = recoversPostCopy === true ? migrateFlags.postCopyResume : 0;
    const parallel = this.#connections === undefined ? 0 : migrateFlags.parallel;
    const compressed = this.#options.compress === true || this.#transport === "zstd" ? migrateFlags.compressed : 0;
    const zeroCopy = this.#transport === "zero-copy" ? migrateFlags.zeroCopy : 0;
    // Without this flag, the target would run a guest that was paused.
    const paused = this.#isPaused ? migrateFlags.paused : 0;
    const path = parallel | compressed | zeroCopy | tls | postCopy | resume | paused;
    return migrateFlags.live | (isPersistent ? definition : 0) | path | this.#diskFlag;
  }

  /** CHANGE_PROTECTION keeps other clients from changing the domain until Confirm. Only the source supports it. */
  get #sourceFlags(): number {
    const autoConverge = this.#options.autoConverge === undefined ? 0 : migrateFlags.autoConverge;
    return this.#commonFlags | migrateFlags.changeProtection | autoConverge;
  }

  get #diskFlag(): number {
    const { disks } = this.#options;
    if (disks === undefined) return 0;
    const writes = disks.synchronousWrites === true ? migrateFlags.nonSharedSynchronousWrites : 0;
    return writes | (disks.copy === "full" ? migrateFlags.nonSharedDisk : migrateFlags.nonSharedInc);
  }

  /** QEMU throttles a guest that dirties more than this percentage of the sent data (`throttle-trigger-threshold`). */
  get #throttleTrigger(): number {
    return this.#options.autoConverge?.share ?? defaultThrottleTrigger;
  }

  /**
   * Sets the threshold through the monitor, because libvirt has no parameter for it. QEMU keeps the value, so it is set
   * before every copy with auto-converge and reset if the VM stays. Old QEMU versions always use 50 %.
   */
  async #setThrottleTrigger(share: number, signal: AbortSignal): Promise<void> {
    if (this.#options.autoConverge === undefined) return;
    const { connection } = this.#source;
    const settings = { "throttle-trigger-threshold": share };
    await askMonitor(
      async (procedure, args) => await connection.call(procedure, args, withTimeout(signal)),
      this.#dom,
      "migrate-set-parameters",
      settings,
    ).catch(() => undefined);
  }

  async #resetThrottleTrigger(signal: AbortSignal): Promise<void> {
    if (this.#throttleTrigger !== defaultThrottleTrigger)
      await this.#setThrottleTrigger(defaultThrottleTrigger, signal);
  }

  #holdsJob(): boolean {
    return this.#reached !== "nothing" && this.#reached !== "over" && this.#owner.isOpen;
  }

  async #sendConfirm(cancelled: 0 | 1, signal: AbortSignal): Promise<void> {
    const cookie = cancelled === 1 ? emptyCookie : this.#cookie;
    const args = { dom: this.#dom, params: this.#params(), cookie, flags: this.#sourceFlags, cancelled };
    await this.#owner.call("domainMigrateConfirm3Params", args, withTimeout(signal));
  }

  #params(): TypedParam[] {
    const { vmName, autoConverge, tls, mayPostCopy, recoversPostCopy, maxRateBps } = this.#options;
    const params = [typedParam.string("destination_name", vmName), ...this.#addressParams()];
    if (maxRateBps !== undefined) {
      const bps = this.#relay?.compresses === true ? unreachedBps : maxRateBps;
      params.push(typedParam.ullong("bandwidth", mibPerS(bps)));
    }
    if (maxRateBps !== undefined && (mayPostCopy === true || recoversPostCopy === true))
      params.push(typedParam.ullong(migrateParam.bandwidthPostCopy, mibPerS(maxRateBps)));
    if (this.#isEncrypted && tls?.certificateName !== undefined)
      params.push(typedParam.string(migrateParam.tlsDestination, tls.certificateName));
    // Without this list, libvirt copies every disk that is not marked as shareable, even disks on a SAN.
    for (const target of this.#options.disks?.targets ?? [])
      params.push(typedParam.string(migrateParam.migrateDisks, target));
    const connections = this.#connections;
    if (connections !== undefined) params.push(typedParam.int(migrateParam.parallelConnections, connections));
    // QEMU's default level is 1, the fastest.
    if (this.#transport === "zstd") params.push(typedParam.string(migrateParam.compression, "zstd"));
    if (autoConverge !== undefined)
      params.push(
        typedParam.int(migrateParam.autoConvergeInitial, autoConverge.initial),
        typedParam.int(migrateParam.autoConvergeIncrement, autoConverge.increment),
      );
    return params;
  }

  #addressParams(): readonly TypedParam[] {
    const { targetAddress, isBehindNat = false } = this.#options;
    const { memory, disks } = this.#places ?? {};
    // By default, QEMU and its NBD server accept memory and disks at all addresses, also at those that guests reach.
    // A name is left out, because the target may resolve it to its loopback address.
    const own = isIP(targetAddress ?? "") === 0 || isBehindNat ? undefined : targetAddress;
    const values =
      memory === undefined
        ? {
            [migrateParam.listenAddress]: own,
            migrate_uri: this.#uri ?? (targetAddress && migrationUriOf(targetAddress)),
          }
        : {
            [migrateParam.listenAddress]: typeof memory === "number" ? loopback : undefined,
            [migrateParam.disksUri]: disks === undefined ? undefined : uriOf(disks),
            migrate_uri: uriOf(memory),
          };
    return Object.entries(values).flatMap(([name, value]) =>
      value === undefined ? [] : typedParam.string(name, value),
    );
  }

  async #on(side: Side, doing: string, work: (side: Side) => Promise<void>): Promise<void> {
    try {
      await work(side);
    } catch (error) {
      throw hostError(side.host.name, doing, error);
    }
  }
}

/**
 * Messages of QEMU for a missing file (crypto/tlscreds.c) and of libvirt for a missing folder setting
 * (qemu_migration_params.c).
 */
const lacksCertificates = (error: unknown): boolean =>
  /Unable to access credentials .*No such file or directory|host migration TLS directory not configured/.test(
    messageOf(error),
  );

/**
 * Messages of a QEMU without zstd (qapi/qapi-visit-core.c), and of libvirt for a QEMU without zero-copy
 * (qemu_migration_params.c) or a host that forbids locking memory (virprocess.c). All come before any memory is sent.
 */
const lacksTransport = (error: unknown): boolean =>
  /does not accept value 'zstd'|'zero-copy-send' is not supported|cannot limit locked memory/.test(messageOf(error));

const clearTextAdvice = "--tls off sends the VM in clear text";

function withTlsAdvice(error: unknown): unknown {
  if (!(error instanceof TrunklineError) || error.message.includes(clearTextAdvice)) return error;
  if (!/TLS\b|tls-creds|certificate|credentials/i.test(error.message)) return error;
  // libvirt's message for `migrate_tls_force` (qemu_migration.c).
  const advice = error.message.includes("only with VIR_MIGRATE_TLS")
    ? "--tls certificates uses QEMU's own TLS"
    : `correct QEMU's TLS configuration; ${clearTextAdvice}`;
  return new TrunklineError(error.code, `${error.message}; ${advice}`, { cause: error, details: error.details });
}

/** IPv6 addresses need brackets (RFC 3986, 3.2.2). */
const migrationUriOf = (address: string): string => `tcp://${isIPv6(address) ? `[${address}]` : address}`;

function portIn(text: string, pattern: RegExp): number {
  const port = pattern.exec(text)?.[1];
  if (port === undefined) throw new TrunklineError("host.failed", "libvirt on the target did not report its port");
  return Number(port);
}

const emptyCookie = new Uint8Array(0);

const withTimeout = (signal: AbortSignal): { signal: AbortSignal; timeoutMs: number } => ({
  signal,
  timeoutMs: libvirtLimits.phaseCallMs,
});

async function dial(host: InventoryHost, signal: AbortSignal, connections?: SshConnections): Promise<Connection> {
  try {
    return await libvirtOf(host, connections)(signal);
  } catch (error) {
    throw hostError(host.name, "open a connection for the migration", error);
  }
}
