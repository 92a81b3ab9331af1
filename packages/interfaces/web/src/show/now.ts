/** Shared clock for all relative times. It stops while nothing shows one. */
import { useSyncExternalStore } from "react";

const listeners = new Set<() => void>();
let aheadMs = 0;
let nowMs = Date.now();
let timer: ReturnType<typeof setInterval> | undefined;

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  timer ??= setInterval(() => {
    nowMs = Date.now() + aheadMs;
    for (const each of listeners) each();
  }, 1_000);
  return () => {
    listeners.delete(listener);
    if (listeners.size > 0) return;
    clearInterval(timer);
    timer = undefined;
  };
}

/** The controller's clock may be ahead of the browser's. Nothing that it reports lies in the future. */
export function noteReported(timestamp: string): void {
  aheadMs = Math.max(aheadMs, Date.parse(timestamp) - Date.now());
}

/** Milliseconds since 1970, updated every second. */
export const useNow = (): number => useSyncExternalStore(subscribe, () => nowMs);
