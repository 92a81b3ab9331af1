import type { Fabric } from "@trunkline/fabric";
import type { MoveFacts } from "@trunkline/migration";
import { countText, messageOf, timestampAfter } from "@trunkline/model";
import type { CheckResult, ClientFigures } from "@trunkline/model";
import type { ProbeFigures, ProbeWatch, World } from "@trunkline/ports";
import type { Listener, ListenerResult } from "./listener.ts";

const limits = {
  /** Timeout and polling interval for an announcement. QEMU announces a guest five times within 550 ms by default (announce-max 550, announce-rounds 5). */
  announceMs: 800,
  announcePollMs: 50,
  answerMs: 20_000,
} as const;

/** @returns a check if the session could not be opened; undefined if the inventory has no probe or service. */
export async function openSession(
  world: World,
  { vm, fabric }: Pick<MoveFacts, "vm" | "fabric">,
  signal: AbortSignal,
): Promise<Listener | CheckResult | undefined> {
  const [probe] = world.probes();
  const service = world.inventory.services.find((candidate) => candidate.vm === vm.name);
  if (probe === undefined || service === undefined) return undefined;
  const subject = `${probe.point} to ${service.address}:${service.echoPort}`;
  const macs = vm.nics.map((nic) => nic.mac);
  try {
    const watch = await probe.watch({ address: service.address, echoPort: service.echoPort, macs }, signal);
    watch.resetGap();
    watch.setPace("seldom");
    const hearsAnnouncements = !isBehindRouter(fabric, probe.point, vm.name);
    return new ClientSession(
      world,
      { subject, nic: macs[0] ?? "", hearsAnnouncements, isIpv6: service.address.includes(":") },
      watch,
    );
  } catch (error) {
    const message = `could not open a session before the migration: ${messageOf(error)}`;
    return { rule: "session-answered", severity: "unknown", subject, message };
  }
}

/** Announcements stay in the VM's segment. If the segments are unknown, announcements are expected. */
function isBehindRouter({ endpoints }: Fabric, point: string, vm: string): boolean {
  const segmentsOf = (name: string): readonly string[] =>
    endpoints.filter((endpoint) => endpoint.name === name).flatMap(({ nics }) => nics.map(({ segment }) => segment));
  const [there, here] = [segmentsOf(point), segmentsOf(vm)];
  return there.length > 0 && here.length > 0 && !there.some((segment) => here.includes(segment));
}

interface Watched {
  readonly subject: string;
  readonly nic: string;
  readonly hearsAnnouncements: boolean;
  readonly isIpv6: boolean;
}

class ClientSession implements Listener {
  readonly wasHeard = true;
  readonly timeoutMs = limits.answerMs;
  readonly #world: World;
  readonly #watched: Watched;
  readonly #watch: ProbeWatch;
  #resumedMs: number | undefined;
  #silence: string | undefined;

  constructor(world: World, watched: Watched, watch: ProbeWatch) {
    this.#world = world;
    this.#watched = watched;
    this.#watch = watch;
  }

  watchClosely(): void {
    this.#watch.setPace("closely");
  }

  guestResumed(): void {
    this.#resumedMs ??= this.#world.clock.nowMs();
  }

  async isAnswered(timeoutMs: number): Promise<boolean> {
    try {
      await this.#watch.nextEcho(timeoutMs);
      this.#silence = undefined;
    } catch (error) {
      this.#silence = messageOf(error);
    }
    return this.#silence === undefined;
  }

  /** QEMU can send all its frames before the guest runs again and sends its advertisement. */
  #isAnnounced(): boolean {
    const { announceFrames, advertisementFrames } = this.#watch.figures();
    return announceFrames > 0 && !(this.#watched.isIpv6 && advertisementFrames === 0);
  }

  async end(): Promise<ListenerResult> {
    const { clock } = this.#world;
    const { subject, nic, hearsAnnouncements } = this.#watched;
    const untilMs = hearsAnnouncements ? (this.#resumedMs ?? 0) + limits.announceMs : 0;
    while (!this.#isAnnounced() && clock.nowMs() < untilMs)
      await clock.sleep(limits.announcePollMs, new AbortController().signal);
    const figures = await this.#watch.stop();
    const received = {
      by: subject,
      from: "elsewhere",
      nic,
      answeredBefore: true,
      answeredAfter: figures.silentMs === 0,
      silenceMs: figures.longestGapMs,
      lastAnswerAt: timestampAfter(clock.timestamp(), -figures.silentMs),
    } as const;
    const evidence = evidenceOf(this.#watched, figures, this.#silence);
    return { heard: [received], client: clientFigures(figures), evidence };
  }
}

const clientFigures = (figures: ProbeFigures): ClientFigures => ({
  clientGapMs: figures.longestGapMs,
  tcpSessionSurvived: figures.sessionSurvived,
  tcpBytesLost: figures.bytesSent - figures.bytesEchoed + figures.bytesWrong,
  announceFrames: figures.announceFrames,
  ...(figures.packetsLost === undefined ? {} : { packetsLost: figures.packetsLost }),
});

function evidenceOf(
  { subject, hearsAnnouncements }: Watched,
  figures: ProbeFigures,
  silent: string | undefined,
): readonly CheckResult[] {
  const { longestGapMs, silentMs, bytesEchoed, bytesSent } = figures;
  const bytes = `${bytesEchoed} of ${bytesSent} bytes were returned`;
  const answered = { rule: "session-answered", subject } as const;
  const silence = { rule: "client-silence", subject } as const;
  return [
    silent === undefined
      ? {
          ...answered,
          severity: "pass",
          message: "a session that was opened before the migration still works",
        }
      : {
          ...answered,
          severity: "warn",
          message: silent,
          fix: "check the VM's address, VLAN and routes on the target",
        },
    silentMs === 0
      ? { ...silence, severity: "pass", message: `longest client outage ${longestGapMs} ms; ${bytes}` }
      : {
          ...silence,
          severity: "warn",
          message: `no answer for the last ${silentMs} ms of monitoring; the outage may continue; ${bytes}`,
        },
    ...announcement({ subject, hearsAnnouncements }, figures),
  ];
}

function announcement(
  { subject, hearsAnnouncements }: Pick<Watched, "subject" | "hearsAnnouncements">,
  { announceFrames, advertisementFrames = 0 }: ProbeFigures,
): readonly CheckResult[] {
  const rule = "announced";
  if (announceFrames > 0) {
    const advertised =
      advertisementFrames > 0 ? ` and ${countText(advertisementFrames, "IPv6 neighbour advertisement")}` : "";
    const message = `the probe point received ${countText(announceFrames, "reverse-ARP frame")}${advertised} from the VM's address`;
    return [{ rule, severity: "pass", subject, message }];
  }
  if (!hearsAnnouncements) return [];
  const message = "the probe point received no reverse-ARP frame from the VM's address";
  const fix = "check that the VLAN reaches the probe point, and that tcpdump is installed on it";
  return [{ rule, severity: "warn", subject, message, fix }];
}
