import { sharedLimits } from "@trunkline/ports";

/** Asks a limited number of hosts at a time, in the order of the list. Start each host's time limit inside `ask`. */
export async function forEachHost<Host>(hosts: Iterable<Host>, ask: (host: Host) => Promise<void>): Promise<void> {
  const all = [...hosts];
  const waiting = all.values();
  const askOneByOne = async (): Promise<void> => {
    for (const host of waiting) await ask(host);
  };
  await Promise.all(Array.from({ length: Math.min(sharedLimits.hostsAskedAtOnce, all.length) }, askOneByOne));
}
