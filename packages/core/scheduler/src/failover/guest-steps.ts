/**
 * Detects hanging guests, one check at a time. Pure.
 *
 * A guest is reset when its agent has stopped answering and the VM has no disk or network I/O, like VM Monitoring of
 * vSphere HA (vSphere Availability: 30 s without heartbeats, 120 s without I/O, three resets an hour). Unknown values
 * never lead to a reset.
 */
import type { GuestSigns } from "@trunkline/model";
import { limits } from "../limits.ts";

export interface GuestWatch {
  /** Last answer of the agent; undefined: none since the guest started. */
  readonly answeredMs: number | undefined;
  readonly ioBytes: number | undefined;
  readonly idleSinceMs: number;
  readonly resets: readonly number[];
}

export interface GuestStep {
  readonly watch: GuestWatch;
  readonly resets: string | undefined;
}

export function nextGuestStep(before: GuestWatch | undefined, signs: GuestSigns, nowMs: number): GuestStep {
  const { agent, ioBytes } = signs;
  const isIdle = ioBytes !== undefined && ioBytes === before?.ioBytes;
  const watch: GuestWatch = {
    answeredMs: agent === "answers" ? nowMs : agent === "silent" ? before?.answeredMs : undefined,
    ioBytes,
    idleSinceMs: isIdle ? before.idleSinceMs : nowMs,
    resets: (before?.resets ?? []).filter((atMs) => nowMs - atMs < limits.guestResetsMs),
  };
  const silentMs = nowMs - (watch.answeredMs ?? nowMs);
  const idleMs = nowMs - watch.idleSinceMs;
  const hangs = silentMs >= limits.guestSilentMs && idleMs >= limits.guestIdleMs;
  if (!hangs || watch.resets.length >= limits.guestResets) return { watch, resets: undefined };
  const why = `its guest agent has not answered for ${seconds(silentMs)}, and it has had no disk or network activity for ${seconds(idleMs)}`;
  // The agent has to answer again before the next reset.
  return { watch: { ...watch, answeredMs: undefined, resets: [...watch.resets, nowMs] }, resets: why };
}

const seconds = (ms: number): string => `${Math.round(ms / 1000)} s`;
