import { longestPowerActionMs } from "@trunkline/model";

const timeoutMs = { usual: 60_000, long: 300_000, power: longestPowerActionMs } as const;

const timers = new WeakMap<AbortSignal, () => void>();

/** @param duration `long` for requests that query every host about every VM. */
export function requestTimeout(duration: keyof typeof timeoutMs = "usual"): AbortSignal {
  const timeout = new AbortController();
  const start = (): NodeJS.Timeout =>
    setTimeout(() => {
      timeout.abort(new DOMException("The controller did not answer in time", "TimeoutError"));
    }, timeoutMs[duration]).unref();
  let timer = start();
  timers.set(timeout.signal, () => {
    clearTimeout(timer);
    timer = start();
  });
  return timeout.signal;
}

/** Restarts the timeout of a request after a requested wait. Ignores signals of other origin. */
export function restartTimeout(signal: AbortSignal): void {
  timers.get(signal)?.();
}
