/** Measures one migration: its duration, the interruption for a client, and the parts of the interruption. */
import type { realWorld } from "@trunkline/adapters";
import type { Lab } from "@trunkline/lab";
import { systemClock } from "@trunkline/adapters";
import { TrunklineError } from "@trunkline/model";
import { runCommand } from "../command.ts";
import { limits } from "../limits.ts";
import { captureEcho } from "./capture.ts";
import type { Capture } from "./capture.ts";
import { silenceAround } from "./packets.ts";
import type { OwnShare } from "./own-share.ts";
import { verifyIntegrity } from "./proof.ts";
import type { IntegrityResult } from "./proof.ts";
import { SwitchOverWatch } from "./switch-over.ts";
import type { Moved, Mover } from "./movers.ts";

export interface MeasuredMove extends IntegrityResult {
  readonly source: string;
  readonly target: string;
  readonly totalMs: number;
  /** Longest time without an echo during the whole migration, measured by the probe. */
  readonly silenceMs: number;
  /** QEMU's downtime, from `virsh domjobinfo --completed` on the target. */
  readonly downtimeMs: number;
  /**
   * Unix times of the libvirt events "suspended" on the source and "resumed" on the target. NaN if an event is missing.
   */
  readonly suspendedAtMs: number;
  readonly resumedAtMs: number;
  /** Interruption at the switch-over, measured by tcpdump at the client. */
  readonly switchSilenceMs: number;
  /** Parts of the interruption: until the source stopped, until the target resumed, and until the first echo. */
  readonly beforeStopMs: number;
  readonly stoppedMs: number;
  readonly afterResumeMs: number;
  /** Data packets that the client sent during the interruption, the retransmitted ones among them, and their times. */
  readonly packetsSent: number;
  readonly packetsResent: number;
  readonly resentAfterMs: readonly number[];
  readonly framesHandedOver: number | undefined;
  readonly phases: Moved["phases"] | undefined;
  readonly share: OwnShare | undefined;
}

type World = ReturnType<typeof realWorld>;
type Session = Awaited<ReturnType<ReturnType<World["probes"]>[number]["watch"]>>;

export class MoveWatch {
  readonly #lab: Lab;
  readonly #vm: string;
  readonly #world: World;
  readonly #capture: Capture;
  readonly #session: Session;
  readonly #switchOver: SwitchOverWatch;

  static async open(lab: Lab, world: World, vm: string, signal: AbortSignal): Promise<MoveWatch> {
    const [probe] = world.probes();
    const service = world.inventory.services.find((candidate) => candidate.vm === vm);
    if (probe === undefined || service === undefined)
      throw new TrunklineError("inventory.invalid", `the lab has no client or no echo service for ${vm}`);
    const uris = world.inventory.hosts.map(({ uri }) => uri);
    const switchOver = await SwitchOverWatch.open(uris, vm, signal);
    const capture = await captureEcho(lab.clientCommand(), service.echoPort);
    try {
      const target = { address: service.address, echoPort: service.echoPort, macs: [] };
      const session = await probe.watch(target, signal);
      return new MoveWatch(lab, vm, world, capture, session, switchOver);
    } catch (error) {
      await Promise.all([capture.stop(), switchOver.close()]);
      throw error;
    }
  }

  private constructor(
    lab: Lab,
    vm: string,
    world: World,
    capture: Capture,
    session: Session,
    switchOver: SwitchOverWatch,
  ) {
    this.#lab = lab;
    this.#vm = vm;
    this.#world = world;
    this.#capture = capture;
    this.#session = session;
    this.#switchOver = switchOver;
  }

  async measure(mover: Mover, signal: AbortSignal): Promise<MeasuredMove> {
    const task = { vm: this.#vm, ...(await this.sourceAndTarget()) };
    await systemClock.sleep(settleMs, signal);
    this.#switchOver.take();
    this.#session.resetGap();
    const { totalMs, share, framesHandedOver, phases } = await mover.move(task, signal);
    await this.#session.nextEcho(limits.echoMs);
    await systemClock.sleep(settleMs, signal);
    const { longestGapMs } = this.#session.figures();
    const { suspendedAtMs = Number.NaN, resumedAtMs = Number.NaN } = this.#switchOver.take();
    const silence = silenceAround(this.#capture.packets, suspendedAtMs, resumedAtMs);
    const { source, target } = task;
    return {
      source,
      target,
      totalMs,
      silenceMs: longestGapMs,
      suspendedAtMs,
      resumedAtMs,
      downtimeMs: await this.#downtimeOf(target, signal),
      switchSilenceMs: silence?.silenceMs ?? Number.NaN,
      beforeStopMs: suspendedAtMs - (silence?.lastEchoAtMs ?? Number.NaN),
      stoppedMs: resumedAtMs - suspendedAtMs,
      afterResumeMs: (silence?.firstEchoAtMs ?? Number.NaN) - resumedAtMs,
      packetsSent: silence?.sent ?? Number.NaN,
      packetsResent: silence?.resent ?? Number.NaN,
      resentAfterMs: silence?.resentAfterMs ?? [],
      framesHandedOver,
      phases,
      share,
      ...(await verifyIntegrity(this.#lab, this.#vm)),
    };
  }

  async close(): Promise<{ readonly sessionSurvived: boolean; readonly bytesLost: number }> {
    const { sessionSurvived, bytesSent, bytesEchoed, bytesWrong } = await this.#session.stop();
    await Promise.all([this.#capture.stop(), this.#switchOver.close()]);
    return { sessionSurvived, bytesLost: bytesSent - bytesEchoed + bytesWrong };
  }

  async sourceAndTarget(): Promise<{ readonly source: string; readonly target: string }> {
    const { vms, hosts } = await this.#lab.status();
    const source = vms.find(({ name, state }) => name === this.#vm && state === "running")?.host;
    const target = hosts.find(({ name }) => name !== source)?.name;
    if (source !== undefined && source !== null && target !== undefined) return { source, target };
    throw new TrunklineError("lab.failed", `${this.#vm} is not running on any host of the lab`);
  }

  async #downtimeOf(host: string, signal: AbortSignal): Promise<number> {
    const uri = this.#world.inventory.hosts.find(({ name }) => name === host)?.uri ?? "";
    const { stdout } = await runCommand(["virsh", "-c", uri, "domjobinfo", "--completed", this.#vm], signal);
    return Number(/^Total downtime:\s+(\d+)\s+ms/m.exec(stdout)?.[1] ?? Number.NaN);
  }
}

/** Longer than the five announcements (550 ms) and the probe's report interval (100 ms). */
const settleMs = 700;
