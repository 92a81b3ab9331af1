import { randomUUID } from "node:crypto";
import type { Client } from "@trunkline/api";
import { hostName } from "@trunkline/model";
import type { HostStandby } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { limits } from "../limits.ts";
import { standbyPhaseText } from "../output/power-text.ts";
import { note } from "../output/print.ts";
import { followTask } from "./follow-task.ts";

export async function followStandby(
  client: Client,
  name: string,
  action: "standby" | "wake" | "test-wake",
  { waits, json, force = false }: { readonly waits: boolean; readonly json: boolean; readonly force?: boolean },
): Promise<HostStandby> {
  const params = { name: hostName(name) };
  const callOptions = { signal: requestTimeout("long"), idempotencyKey: randomUUID() };
  const printed = (standby: HostStandby, before?: HostStandby): HostStandby => {
    const { phase, why } = standby;
    const isNew = phase !== before?.phase || why !== before.why;
    if (isNew && !json) note(`${name} is ${standbyPhaseText(phase)}${why === null ? "" : `: ${why}`}`);
    return standby;
  };
  return await followTask<HostStandby>(client, {
    begin: async () => printed(await client.call("power.change", { params, body: { action, force } }, callOptions)),
    read: async (before) => printed(await client.call("power.show", { params }, { signal: requestTimeout() }), before),
    waits,
    isOver: isAtRest,
    pollMs: () => limits.standbyAskMs,
  });
}

const isAtRest = ({ phase, wakesNext, why }: HostStandby): boolean =>
  phase === "awake" ||
  phase === "lost" ||
  (phase === "asleep" && !wakesNext) ||
  ((phase === "turning-off" || phase === "checking") && why !== null);

export function isAsAsked({ phase, since, lastExit }: HostStandby, action: "standby" | "wake" | "test-wake"): boolean {
  if (action === "standby") return phase === "asleep";
  // A test that ends before the wake-up keeps the `lastExit` of an earlier wake-up.
  const hasJustWoken = lastExit?.outcome === "succeeded" && Date.parse(lastExit.at) >= Date.parse(since);
  return phase === "awake" && (action === "wake" || hasJustWoken);
}
