/**
 * Stores loads for charts: the last hour in memory, older loads in the store with decreasing resolution. Also collects
 * the addresses of guests for searches, and the definitions of VMs.
 */
import type { FastifyInstance } from "fastify";
import { LoadAverages } from "@trunkline/controller";
import { LoadRecord } from "@trunkline/controller";
import type { ServerOptions } from "./server-options.ts";

export function addLoadHistory(
  app: FastifyInstance,
  { plane, clock, keepsLoads, store, logger }: ServerOptions,
): LoadRecord {
  const loads = new LoadRecord();
  if (keepsLoads !== true) return loads;
  const averages = new LoadAverages(store.loads, (error) => {
    logger.warn({ err: error }, "could not store the load history of the last 15 minutes");
  });
  const abortController = new AbortController();
  app.addHook("onClose", async () => {
    abortController.abort();
  });
  plane.vms.watchAddresses(abortController.signal);
  plane.vms.keepDefinitions(abortController.signal);
  plane.storage.watch(abortController.signal);
  void loads.watch(
    clock,
    () => {
      const snapshot = plane.cluster.snapshot();
      void averages.add(snapshot);
      return snapshot;
    },
    abortController.signal,
  );
  return loads;
}
