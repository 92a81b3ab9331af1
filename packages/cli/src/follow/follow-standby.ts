import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@trunkline/api";
import { hostName } from "@trunkline/model";
import type { HostStandby } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { limits } from "../limits.ts";
import { note } from "../output/print.ts";

export async function followStandby(
  client: Client,
  name: string,
  action: "standby" | "wake" | "test-wake",
  { waits, json, force = false }: { readonly waits: boolean; readonly json: boolean; readonly force?: boolean },
): Promise<HostStandby> {
  const params = { name: hostName(name) };
  const callOptions = { signal: requestTimeout("long"), idempotencyKey: randomUUID() };
  let standby: HostStandby = await client.call("power.change", { params, body: { action, force } }, callOptions);
  const printStatus = ({ phase, why }: HostStandby): void => {
    if (!json) note(`${name} is ${phase}${why === null ? "" : `: ${why}`}`);
  };
  printStatus(standby);
  if (!waits) return standby;
  while (!isAtRest(standby)) {
    await sleep(limits.standbyAskMs);
    const next = await client.call("power.show", { params }, { signal: requestTimeout() });
    if (next.phase !== standby.phase || next.why !== standby.why) printStatus(next);
    standby = next;
  }
  return standby;
}

const isAtRest = ({ phase, wakesNext, why }: HostStandby): boolean =>
  phase === "awake" ||
  phase === "lost" ||
  (phase === "asleep" && !wakesNext) ||
  (phase === "turning-off" && why !== null);

export function isAsAsked({ phase, lastExit }: HostStandby, action: "standby" | "wake" | "test-wake"): boolean {
  if (action === "standby") return phase === "asleep";
  return phase === "awake" && (action === "wake" || lastExit?.outcome === "succeeded");
}
