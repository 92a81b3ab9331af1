/** Monitors a VM by pings from Trunkline's machine and the hosts. They start during the copy, so the move does not wait. */
import { withConnectedNics } from "@trunkline/migration";
import type { MoveRequest, VmDescription, VmNic } from "@trunkline/model";
import type { AddressWatch, Neighbour, VantagePoint, World } from "@trunkline/ports";
import { isRoutable } from "../../facts/network/ip-addresses.ts";
import { linkLocalOf } from "./link-local.ts";
import type { Listener, ListenerResult } from "./listener.ts";
import { byNetwork } from "./reach.ts";
import type { Reception } from "./reach.ts";
import { controllerLimits } from "../../limits.ts";

const limits = {
  /** Timeout for an answer after the second announcement. Neighbours resolve an address again after about 3 s (RFC 4861, section 10). */
  reachAgainMs: 5_000,
  /** Maximum number of monitored NICs, and of parallel ping series from one machine. */
  watchedNics: 4,
  watches: 6,
} as const;

interface ListeningPoint {
  readonly by: string;
  readonly from: Reception["from"];
  readonly nic: string;
  readonly address: string;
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
    this.#nics = withConnectedNics(vm).nics.slice(0, limits.watchedNics);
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

  /** @returns true if every network that answered before the move answers outside the target. If none did, one answer is enough. */
  async isAnswered(timeoutMs: number): Promise<boolean> {
    const outside = this.#listeningPoints.filter(({ from }) => from !== "target");
    const received = outside.filter(({ answeredBefore }) => answeredBefore);
    const networks = byNetwork(received.length > 0 ? received : outside);
    const answers = await Promise.all(networks.map(async (network) => await anyAnswer(network, timeoutMs)));
    return received.length > 0 ? answers.every(Boolean) : answers.some(Boolean);
  }

  async end(): Promise<ListenerResult> {
    this.#abortController.abort();
    await this.#found;
    await Promise.all(this.#listeningPoints.map(async ({ watch }) => await watch.stop()));
    const heard = this.#listeningPoints.map(({ by, from, nic, address, watch, answeredBefore, answeredAfter }) => {
      const { silenceMs, lastAnswerAt } = watch.figures();
      return { by, from, nic, address, answeredBefore, answeredAfter, silenceMs, lastAnswerAt };
    });
    return { heard, evidence: [] };
  }

  async #listen(): Promise<void> {
    const points = pointsFor(this.#world, this.#request);
    for (const point of points)
      for (const { mac, bridge } of this.#nics)
        if (point.host !== null && bridge !== undefined) this.#ask(point, `${linkLocalOf(mac)}%${bridge}`, mac);
    const [known, tables] = await this.#addresses(points);
    const networks = byNetwork(known.map(({ address, mac }) => ({ address, nic: mac }))).flatMap((all) =>
      all.slice(0, 1),
    );
    const wanted = networks.flatMap(({ address, nic }) =>
      points.map((point, at) => ({
        point,
        address,
        nic,
        isNeighbour: tables[at]?.some((one) => one.address === address),
      })),
    );
    // If there are too many, the machines that are known to be in a network come first.
    for (const { point, address, nic } of wanted.toSorted(
      (one, other) => Number(other.isNeighbour) - Number(one.isNeighbour),
    ))
      this.#ask(point, address, nic);
  }

  #ask(point: VantagePoint, address: string, nic: string): void {
    const running = this.#listeningPoints.filter(({ by }) => by === nameOf(point)).length;
    if (this.#abortController.signal.aborted || running >= limits.watches) return;
    const { source, target } = this.#request;
    const from = point.host === source ? "source" : point.host === target ? "target" : "elsewhere";
    const watch = point.ask(address, nic);
    this.#listeningPoints.push({
      by: nameOf(point),
      from,
      nic,
      address,
      watch,
      answeredBefore: false,
      answeredAfter: false,
    });
  }

  /** Finds the addresses of the NICs in the neighbour tables, then from the guest, its DHCP server or its host. */
  async #addresses(
    points: readonly VantagePoint[],
  ): Promise<readonly [all: readonly Neighbour[], byPoint: readonly (readonly Neighbour[])[]]> {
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
    return [known, tables];
  }
}

export function pointsFor(world: World, { source, target }: MoveRequest): readonly VantagePoint[] {
  const points = world.vantagePoints();
  const isEnd = ({ host }: VantagePoint): boolean => host === source || host === target;
  return [...points.filter(isEnd), ...points.filter((point) => !isEnd(point))].slice(0, controllerLimits.vantagePoints);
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
