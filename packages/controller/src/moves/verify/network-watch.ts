/** Monitors a VM without a configured probe, by pings from Trunkline's machine and the hosts. They start during the copy, so the move does not wait. */
import type { MoveRequest, VmDescription, VmNic } from "@trunkline/model";
import type { AddressWatch, Neighbour, VantagePoint, World } from "@trunkline/ports";
import { linkLocalOf } from "./link-local.ts";
import type { Listener, ListenerResult } from "./listener.ts";
import type { Reception } from "./reach.ts";
import { controllerLimits } from "../../limits.ts";

const limits = {
  /** Timeout for an answer after the second announcement. Neighbours resolve an address again after about 3 s (RFC 4861, section 10). */
  reachAgainMs: 5_000,
  /** Maximum number of monitored NICs, and of parallel ping series for a VM. */
  watchedNics: 4,
  watches: 16,
} as const;

interface ListeningPoint {
  readonly by: string;
  readonly from: Reception["from"];
  readonly nic: string;
  readonly watch: AddressWatch;
  answeredBefore: boolean;
  answeredAfter: boolean;
}

export class NetworkWatch implements Listener {
  readonly timeoutMs = limits.reachAgainMs;
  readonly #world: World;
  readonly #request: MoveRequest;
  readonly #nics: readonly VmNic[];
  readonly #abortController = new AbortController();
  readonly #listeningPoints: ListeningPoint[] = [];
  readonly #found: Promise<void>;
  #hasResumed = false;

  constructor(world: World, request: MoveRequest, vm: VmDescription) {
    this.#world = world;
    this.#request = request;
    this.#nics = vm.nics.slice(0, limits.watchedNics);
    this.#found = this.#listen().catch(() => undefined);
  }

  /** Does nothing, because the ping rate is always the same. */
  watchClosely(): void {
    return;
  }

  guestResumed(): void {
    if (this.#hasResumed) return;
    this.#hasResumed = true;
    for (const capture of this.#listeningPoints) capture.answeredBefore = capture.watch.figures().answers > 0;
  }

  get wasHeard(): boolean {
    return this.#listeningPoints.some(({ from, answeredBefore }) => from !== "target" && answeredBefore);
  }

  /** @returns true if every NIC that answered before the move answers outside the target. If none did, one answering NIC is enough. */
  async isAnswered(timeoutMs: number): Promise<boolean> {
    const outside = this.#listeningPoints.filter(({ from }) => from !== "target");
    const received = outside.filter(({ answeredBefore }) => answeredBefore);
    const asked = received.length > 0 ? received : outside;
    const nics = [...new Set(asked.map(({ nic }) => nic))];
    const answers = await Promise.all(
      nics.map(
        async (nic) =>
          await anyAnswer(
            asked.filter((capture) => capture.nic === nic),
            timeoutMs,
          ),
      ),
    );
    return received.length > 0 ? answers.every(Boolean) : answers.some(Boolean);
  }

  async end(): Promise<ListenerResult> {
    this.#abortController.abort();
    await this.#found;
    await Promise.all(this.#listeningPoints.map(async ({ watch }) => await watch.stop()));
    const heard = this.#listeningPoints.map(({ by, from, nic, watch, answeredBefore, answeredAfter }) => {
      const { silenceMs, lastAnswerAt } = watch.figures();
      return { by, from, nic, answeredBefore, answeredAfter, silenceMs, lastAnswerAt };
    });
    return { heard, evidence: [] };
  }

  async #listen(): Promise<void> {
    const points = this.#points();
    for (const point of points)
      for (const { mac, bridge } of this.#nics)
        if (point.host !== null && bridge !== undefined) this.#ask(point, `${linkLocalOf(mac)}%${bridge}`, mac);
    for (const { address, mac } of await this.#addresses(points))
      for (const point of points) if (!this.#receives(point, mac)) this.#ask(point, address, mac);
  }

  #receives(point: VantagePoint, nic: string): boolean {
    return this.#listeningPoints.some(
      (capture) => capture.by === nameOf(point) && capture.nic === nic && capture.watch.figures().answers > 0,
    );
  }

  #ask(point: VantagePoint, address: string, nic: string): void {
    if (this.#abortController.signal.aborted || this.#listeningPoints.length >= limits.watches) return;
    const { source, target } = this.#request;
    const from = point.host === source ? "source" : point.host === target ? "target" : "elsewhere";
    const watch = point.ask(address, nic);
    this.#listeningPoints.push({ by: nameOf(point), from, nic, watch, answeredBefore: false, answeredAfter: false });
  }

  #points(): readonly VantagePoint[] {
    const { source, target } = this.#request;
    const points = this.#world.vantagePoints();
    const isEnd = ({ host }: VantagePoint): boolean => host === source || host === target;
    return [...points.filter(isEnd), ...points.filter((point) => !isEnd(point))].slice(
      0,
      controllerLimits.vantagePoints,
    );
  }

  /** Finds one address for each NIC in the neighbour tables, else from the guest, its DHCP server or its host. */
  async #addresses(points: readonly VantagePoint[]): Promise<readonly Neighbour[]> {
    const { signal } = this.#abortController;
    const macs = this.#nics.map(({ mac }) => mac);
    const [text, ...tables] = await Promise.all([
      this.#world
        .hypervisor(this.#request.source)
        .guestAddresses(this.#request.vm, signal)
        .catch(() => []),
      ...points.map(async (point) => await point.neighbours(macs, signal)),
    ]);
    const [only] = macs;
    // These addresses have no MAC address, so they are used only for VMs with one NIC.
    const reported = macs.length === 1 && only !== undefined ? text.map((address) => ({ address, mac: only })) : [];
    const known = [...tables.flat(), ...reported].filter(({ address }) => isRoutable(address));
    return macs.flatMap((mac) => known.find((one) => one.mac === mac) ?? []);
  }
}

const nameOf = ({ host }: VantagePoint): string => host ?? "the controller's machine";

async function anyAnswer(captures: readonly ListeningPoint[], timeoutMs: number): Promise<boolean> {
  return await new Promise<boolean>((resolve) => {
    const asked = captures.map(async (capture) => {
      if (!(await capture.watch.nextAnswer(timeoutMs))) return;
      capture.answeredAfter = true;
      resolve(true);
    });
    void Promise.all(asked).then(() => resolve(false));
  });
}

/** Loopback and link-local addresses are not unique in the network (RFC 6890). */
const isRoutable = (address: string): boolean => !/^(?:127\.|169\.254\.|::1$|fe[89ab])/i.test(address);
