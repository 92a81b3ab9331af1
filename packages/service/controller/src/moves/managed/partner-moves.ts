/**
 * Guests that Proxmox's HA manager moves together. The first migration of such a group lasts until all have moved, and
 * keeps its links for that time. The other guests get a record each, and no request of their own is sent.
 */
import { haPartners, managedMoveLimits } from "@trunkline/migration";
import { moveId, isBefore } from "@trunkline/model";
import type { CheckResult, MoveRequest, Snapshot, VmObservation, VmPlace, Timeline } from "@trunkline/model";
import { clusterOfHost } from "@trunkline/ports";
import type { Journal, ManagedView } from "@trunkline/ports";
import type { Arrival } from "@trunkline/scheduler";
import type { InformedWorld } from "../../knowledge/knowledge.ts";
import { clusterOfMove } from "./judge-managed.ts";
import { recordObserved } from "./observed-moves.ts";

const limits = {
  /** Newest migrations of a VM or host in which those of a group are searched. */
  searchedMoves: 100,
} as const;

type Partner = NonNullable<NonNullable<MoveRequest["manager"]>["partners"]>[number];

export function partnersOf(world: ManagedView, { id, host }: Pick<VmObservation, "id" | "host">) {
  const reading = clusterOfHost(world, host)?.reading;
  const vm = reading?.vms.find((one) => one.id === id);
  return reading === undefined || vm === undefined ? [] : haPartners(reading, vm);
}

/** For the choice of a target: a rule whose other members follow the VM forbids no host. */
export function withoutCarriedRules(world: ManagedView, snapshot: Snapshot, vm: VmObservation): Snapshot {
  const carried = new Set([vm, ...partnersOf(world, vm)].map(({ id }) => id));
  if (carried.size === 1) return snapshot;
  return {
    ...snapshot,
    rules: snapshot.rules.filter(({ kind, vms }) => kind !== "together" || !vms.every(({ id }) => carried.has(id))),
  };
}

/** Gives an ID to each record in advance, so that no record is written twice after a crash. */
export function withPartnerIds(world: InformedWorld, request: MoveRequest, planned: readonly Arrival[]): MoveRequest {
  const { manager, target } = request;
  if (manager?.partners === undefined) return request;
  const partners = manager.partners.map((partner) =>
    partner.source === target || planned.some((move) => move.vm === partner.vm && move.target === target)
      ? partner
      : { ...partner, move: moveId(world.random.uuid()) },
  );
  return { ...request, manager: { ...manager, partners } };
}

/** Returns the request as it was carried out, if another migration has taken its VM along while it waited. */
export async function asTakenAlong(
  journal: Journal,
  request: MoveRequest,
  timeline: Timeline,
): Promise<MoveRequest | undefined> {
  const { id, vm, target, asked } = request;
  const requestedAt = (await journal.findMove(id))?.createdAt ?? "";
  for (const { request: leader, changedAt } of await journal.pageMoves({
    host: target,
    isOver: true,
    limit: limits.searchedMoves,
  })) {
    const partner = leader.manager?.partners?.find((one) => one.vm === vm && one.source !== target);
    const isRelated =
      !isBefore(timeline, changedAt, requestedAt) ||
      (asked.parent !== undefined && asked.parent === leader.asked.parent);
    if (partner === undefined || leader.target !== target || !isRelated) continue;
    if (partner.move !== undefined && (await journal.findMove(partner.move)) !== undefined) return undefined;
    return { ...request, source: partner.source, asked: { ...asked, why: alongText(leader) } };
  }
  return undefined;
}

const alongText = ({ vmName }: MoveRequest): string => `the HA manager moved it together with ${vmName}`;

export class PartnerWatch {
  readonly #world: InformedWorld;
  readonly #journal: Journal;
  readonly #request: MoveRequest;
  readonly #places = new Map<Partner, VmPlace>();
  #activeMs: number | undefined;

  constructor({
    world,
    journal,
    request,
  }: {
    readonly world: InformedWorld;
    readonly journal: Journal;
    readonly request: MoveRequest;
  }) {
    this.#world = world;
    this.#journal = journal;
    this.#request = request;
  }

  /** Records the partners that have arrived. @returns true if others may still follow. */
  async poll(locate: (key: string) => Promise<VmPlace>): Promise<boolean> {
    const { manager, target } = this.#request;
    if (manager?.partners === undefined) return false;
    const { reading, silence } = clusterOfMove(this.#world, this.#request);
    const isContainer = ({ vm }: Partner): boolean => reading?.vms.find(({ id }) => id === vm)?.isContainer === true;
    const moving = manager.partners.filter((partner) => partner.source !== target && !isContainer(partner));
    for (const partner of moving.filter((one) => !this.#hasArrived(one))) {
      const place = await locate(partner.key);
      if (place.kind === "present" && place.host === target) await this.#record(partner);
      this.#places.set(partner, place);
    }
    const missing = moving.filter((partner) => !this.#hasArrived(partner));
    const isActive =
      silence === undefined &&
      reading?.migrations.some(({ vm }) => missing.some((partner) => partner.vm === vm)) === true;
    const nowMs = this.#world.clock.nowMs();
    if (isActive || this.#activeMs === undefined) this.#activeMs = nowMs;
    return missing.length > 0 && nowMs - this.#activeMs < managedMoveLimits.beginMs;
  }

  evidence(): readonly CheckResult[] {
    return [...this.#places].map(([partner, place]): CheckResult => {
      const about = { rule: "manager-group", subject: partner.name } as const;
      if (place.kind !== "present")
        return { ...about, severity: "unknown", message: `it is unknown whether ${partner.name} has moved too` };
      if (this.#hasArrived(partner))
        return {
          ...about,
          severity: "pass",
          message: `the HA manager has also moved ${partner.name} to ${place.host}`,
        };
      return {
        ...about,
        severity: "warn",
        message: `${partner.name} has not followed, and is on ${place.host}`,
        fix: "on a node: ha-manager status",
      };
    });
  }

  #hasArrived(partner: Partner): boolean {
    const place = this.#places.get(partner);
    return place?.kind === "present" && place.host === this.#request.target;
  }

  async #record({ move: id, name: vmName, ...partner }: Partner): Promise<void> {
    const { target, asked } = this.#request;
    if (id === undefined || (await this.#journal.findMove(id)) !== undefined) return;
    const waiting = await this.#journal.pageMoves({ vm: partner.vm, isOver: false, limit: limits.searchedMoves });
    if (waiting.some(({ request }) => request.target === target)) return;
    await recordObserved(this.#journal, clusterOfMove(this.#world, this.#request), {
      ...partner,
      id,
      vmName,
      target,
      isHaManaged: true,
      asked: { ...asked, why: alongText(this.#request) },
    });
  }
}
