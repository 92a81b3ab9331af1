/** Measures one migration like migration-overhead, and additionally counts lost pings of a client. */
import { setTimeout as pause } from "node:timers/promises";
import type { Lab } from "@trunkline/lab";
import type { MeasuredMove, MoveWatch } from "../migration-overhead/measured-move.ts";
import type { Mover } from "../migration-overhead/movers.ts";
import { watchPings } from "./ping-watch.ts";

export interface NoticedMove extends MeasuredMove {
  readonly pingsSent: number;
  /** Pings without a reply, during the switch-over or at another time. */
  readonly pingsLostAtSwitchOver: number;
  readonly pingsLostBesides: number;
  readonly pingsDoubled: number;
  readonly packetsResent: number;
}

export async function noticedMove(
  lab: Lab,
  watch: MoveWatch,
  vm: string,
  mover: Mover,
  signal: AbortSignal,
): Promise<NoticedMove> {
  const address = lab.plan.vms.find(({ name }) => name === vm)?.address;
  if (address === undefined) throw new TypeError(`the lab has no ${vm}`);
  const watched = await watchPings(lab.clientCommand());
  const pings = lab.sendFromClient({ kind: "ping", to: address, count: pingsPerMove, intervalMs });
  pings.catch(() => undefined);
  await pause(leadMs, undefined, { signal });
  const moved = await watch.measure(mover, signal);
  const { sent, received, duplicates } = await pings;
  const lost = sent - received;
  const [from, to] = [moved.suspendedAtMs - aroundMs, moved.resumedAtMs + aroundMs];
  const atSwitchOver = watched.unansweredAtMs().filter((atMs) => atMs >= from && atMs <= to).length;
  const counts = { pingsLostAtSwitchOver: atSwitchOver, pingsLostBesides: lost - atSwitchOver };
  await watched.stop();
  return { ...moved, pingsSent: sent, ...counts, pingsDoubled: duplicates };
}

/**
 * Frames may still be on their way before the guest stops, and switches may not have learned its port yet after it
 * resumes.
 */
const aroundMs = 50;

const intervalMs = 5;
const pingsPerMove = 3_000;
const leadMs = 500;
