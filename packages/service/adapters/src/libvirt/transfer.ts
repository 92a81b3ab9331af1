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
import type { Relay } from "../relay/relay.ts";
import type { SshConnections } from "../ssh/ssh-connections.ts";
import type { SwitchOverGuard } from "../switch-over/switch-over-guard.ts";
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
  const { transport, tls, mayPostCopy = false, recoversPostCopy = false } = options;
  assert(
    transport !== "relay" || (tls === undefined && !mayPostCopy && !recoversPostCopy),
    "a relay carries neither TLS nor post-copy",
  );
  const dialling = [dial(source, signal, connections), dial(target, signal, connections)] as const;
  const dialled = await Promise.allSettled(dialling);
  try {
    const [from, to] = await Promise.all(dialling);
    const relay = transport === "relay" ? start?.relay?.() : undefined;
    const transfer = new LibvirtTransfer(
      { host: source, connection: from },
      { host: target, connection: to },
      options,
      relay,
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
  #guard: SwitchOverGuard | undefined;
  #guarded: Promise<Connection | undefined> | undefined;
  #guardProblem: string | undefined;
  /** The connection that has libvirt's job on the source. */
  #owner: Connection;
  #isPermitted = false;
  #disksUri: string | undefined;
  #isPostCopy: boolean;
  #isPaused = false;
  #whyUnencrypted: string | undefined;
  /** The last successful call, so that `unwind` cancels only completed steps. */
  #reached: "nothing" | "begun" | "prepared" | "performed" | "finishing" | "finished" | "over" = "nothing";
  #xml = "";
  #storedDefinition: readonly TypedParam[] = [];
  #uri: string | null = null;
  #cookie: Uint8Array = emptyCookie;

  constructor(source: Side, target: Side, options: TransferOptions, relay: Relay | undefined) {
    this.#source = source;
    this.#target = target;
    this.#owner = source.connection;
    this.#options = options;
    this.#dom = domByUuid(options.vm);
    this.#isEncrypted = options.tls !== undefined;
    this.#transport = options.transport;
    this.#relay = relay;
    if (options.transport === "relay" && relay === undefined) this.#transportProblem = noShell;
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

  encryption(): { readonly isEncrypted: boolean; readonly why?: string } {
    const why = this.#whyUnencrypted;
    return { isEncrypted: this.#isEncrypted, why };
  }

  transportProblem(): string | undefined {
    return this.#transportProblem;
  }

  relayedBytes(): number | undefined {
    return this.#relay?.sentBytes;
  }

  async begin(signal: AbortSignal): Promise<void> {
    assert(this.#reached === "nothing", "begin comes first and once");
    await this.#setThrottleTrigger(this.#throttleTrigger, signal);
    await this.#preparePaused(signal);
    await this.#on(this.#source, "begin the migration", async ({ connection }) => {
      await this.#begin(connection, signal);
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
    try {
      await this.#prepare(signal);
    } catch (error) {
      this.#giveUpFeature(error, signal);
      return await this.#prepareAgain(signal);
    }
    if (this.#relay !== undefined) await this.#connectRelay(this.#relay, signal);
  }

  /** Points the source at the relay. If the relay does not work, prepares an ordinary migration instead. */
  async #connectRelay(relay: Relay, signal: AbortSignal): Promise<void> {
    const { targetAddress, disks } = this.#options;
    try {
      assert(targetAddress !== undefined, "a relay needs the address of the target");
      const ports = await relay.connect(targetAddress, this.#ports, signal);
      this.#uri = `${migrationUriOf(loopback)}:${ports.memory}`;
      this.#disksUri = disks && `${migrationUriOf(loopback)}:${ports.disks}`;
    } catch (error) {
      signal.throwIfAborted();
      await relay.close();
      this.#transportProblem = messageOf(relay.failure ?? error);
      this.#transport = this.#relay = undefined;
      await this.#prepareAgain(signal);
    }
  }

  /** Where the source's QEMU sends. libvirt reports the port for disks only in its cookie (qemu_migration_cookie.c). */
  get #ports(): { readonly memory: number; readonly disks?: number } {
    const ofDisks = (): number =>
      this.#disksUri === undefined
        ? portIn(new TextDecoder().decode(this.#cookie), /<nbd port='(\d+)'/)
        : portIn(this.#disksUri, /:(\d+)$/);
    return { memory: portIn(this.#uri ?? "", /:(\d+)$/), disks: this.#options.disks && ofDisks() };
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
    if (!this.#isEncrypted || this.#options.tls?.isRequired !== false || signal.aborted) throw error;
    if (!lacksCertificates(error)) throw withTlsAdvice(error);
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
      const failure = await this.#relay?.confirmedFailure();
      if (failure !== undefined)
        throw new TrunklineError(failure.code, `${failure.message}; --transport plain migrates without it`, {
          cause: error,
        });
      // The source reads its certificates here, before it sends any memory.
      this.#giveUpFeature(error, signal);
      await this.#prepareAgain(signal);
      await this.perform(signal);
    }
  }

  async #perform(signal: AbortSignal): Promise<void> {
    const copying: { isOver: boolean; targetLost?: LibvirtError } = { isOver: false };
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
    const host = /^tcp:\/*\[?(.*?)\]?:\d+$/.exec(this.#uri ?? "")?.[1] ?? "";
    const ports = Object.values(this.#ports).flatMap((port: number | undefined) => port ?? []);
    this.#guard?.watch({ host, ports, copiesDisks: disks !== undefined, limitMs });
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
    assert(this.#relay === undefined, "only a client can put a relay between the hosts");
    const { targetPeerUri } = this.#options;
    assert(targetPeerUri !== undefined, "a peer-to-peer migration requires the target URI for the source host");
    await this.#setThrottleTrigger(this.#throttleTrigger, signal);
    await this.#preparePaused(signal);
    const move = async (): Promise<void> =>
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
    const moved = move().catch(async (error: unknown) => {
      this.#giveUpFeature(error, signal);
      await move();
    });
    await moved.catch(async (error: unknown) => {
      // Reset the throttle trigger here, because `unwind` is not called after a peer-to-peer migration.
      await this.#resetThrottleTrigger(signal);
      throw error;
    });
  }

  async unwind(signal: AbortSignal): Promise<void> {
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
    const parallel = this.#options.connections === undefined ? 0 : migrateFlags.parallel;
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
    const { vmName, autoConverge, tls, mayPostCopy, recoversPostCopy } = this.#options;
    const { targetAddress, maxRateBps } = this.#relay === undefined ? this.#options : behindRelay(this.#options);
    const params = [typedParam.string("destination_name", vmName)];
    // By default, QEMU and its NBD server accept memory and disks at all addresses, also at those that guests reach.
    // A name is left out, because the target may resolve it to its loopback address.
    const isOwnAddress = this.#relay !== undefined || this.#options.isBehindNat !== true;
    if (targetAddress !== undefined && isIP(targetAddress) !== 0 && isOwnAddress)
      params.push(typedParam.string(migrateParam.listenAddress, targetAddress));
    if (this.#disksUri !== undefined) params.push(typedParam.string(migrateParam.disksUri, this.#disksUri));
    if (this.#uri !== null) params.push(typedParam.string("migrate_uri", this.#uri));
    else if (targetAddress !== undefined) params.push(typedParam.string("migrate_uri", migrationUriOf(targetAddress)));
    if (maxRateBps !== undefined) params.push(typedParam.ullong("bandwidth", mibPerS(maxRateBps)));
    if (maxRateBps !== undefined && (mayPostCopy === true || recoversPostCopy === true))
      params.push(typedParam.ullong(migrateParam.bandwidthPostCopy, mibPerS(maxRateBps)));
    if (this.#isEncrypted && tls?.certificateName !== undefined)
      params.push(typedParam.string(migrateParam.tlsDestination, tls.certificateName));
    // Without this list, libvirt copies every disk that is not marked as shareable, even disks on a SAN.
    for (const target of this.#options.disks?.targets ?? [])
      params.push(typedParam.string(migrateParam.migrateDisks, target));
    const { connections } = this.#options;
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

function withTlsAdvice(error: unknown): unknown {
  if (!(error instanceof TrunklineError) || !/\bTLS\b|tls-creds|certificate|credentials/i.test(error.message))
    return error;
  const advice = "correct the TLS configuration, or send the memory unencrypted with --tls off";
  return new TrunklineError(error.code, `${error.message}; ${advice}`, { cause: error, details: error.details });
}

/** IPv6 addresses need brackets (RFC 3986, 3.2.2). */
const migrationUriOf = (address: string): string => `tcp://${isIPv6(address) ? `[${address}]` : address}`;

const loopback = "127.0.0.1";

/** The relay keeps the rate limit. QEMU gets one that it never reaches, in place of a limit stored with the VM. */
const behindRelay = ({ maxRateBps }: TransferOptions): Pick<TransferOptions, "targetAddress" | "maxRateBps"> => ({
  targetAddress: loopback,
  maxRateBps: maxRateBps === undefined ? undefined : 1e13,
});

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
