/** Tells the user what a slow request is waiting for. */
import type { Client } from "@trunkline/api";

/** Faster answers need no explanation. */
const quietMs = 2_000;

const checks = "waiting for the checks: CPU, storage, test packets and the rate at which guests change their memory";
const notes: Partial<Record<Parameters<Client["call"]>[0], string>> = {
  "moves.create": checks,
  "batches.create": checks,
  "maintenance.change": "waiting for the plan: each VM is checked on its target host",
  "balance.show": "waiting for the load of the hosts, and for the checks of each recommended migration",
  "compatibility.show": "waiting for the checks of each VM on the other hosts",
  "hosts.add": "waiting for the host to report its VMs, networks and storage",
  "fabric.test": "waiting for the test packets between the hosts",
  "fabric.show": "waiting for the hosts and switches to report their networks",
};

/** Each note is written at most once. */
export function withWaitingNotes(client: Client, write: (note: string) => void): Client {
  const written = new Set<string>();
  const explain = (note: string): void => {
    if (!written.has(note)) write(note);
    written.add(note);
  };
  return {
    ...client,
    call: async (id, input, options) => {
      const note = notes[id];
      const timer = note === undefined ? undefined : setTimeout(() => explain(note), quietMs);
      try {
        return await client.call(id, input, options);
      } finally {
        clearTimeout(timer);
      }
    },
  };
}
