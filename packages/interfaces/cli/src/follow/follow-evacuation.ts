import { randomUUID } from "node:crypto";
import type { Client } from "@trunkline/api";
import { TrunklineError, hostName, assert, listText } from "@trunkline/model";
import type { Evacuation, EvacuationPlan } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { followTask } from "./follow-task.ts";
import { MigrationListPrinter } from "./migration-list-printer.ts";
import type { ListOptions } from "./migration-list-printer.ts";

export interface EvacuationRequest {
  readonly moveStopped: boolean;
  readonly shutDown: readonly string[] | undefined;
}

interface FollowOptions extends ListOptions {
  readonly waits: boolean;
  readonly plan: Pick<EvacuationPlan, "waves" | "predictedMs"> &
    Partial<Pick<EvacuationPlan, "blocked" | "stays" | "managerStep">>;
}

export async function followEvacuation(
  client: Client,
  name: string,
  request: EvacuationRequest,
  options: FollowOptions,
): Promise<Evacuation> {
  const begin = async (): Promise<readonly Evacuation[]> => {
    const input = { params: { name: hostName(name) }, body: { action: "enter" as const, ...request } };
    const callOptions = { signal: requestTimeout(), idempotencyKey: randomUUID() };
    const answer = await client.call("maintenance.change", input, callOptions);
    if (answer.action !== "enter") throw new TypeError("the controller returned an unexpected answer");
    return [answer.evacuation];
  };
  const [ended] = await followEvacuations(client, begin, options);
  assert(ended !== undefined, "each host has an evacuation");
  return ended;
}

/** Shows one progress for the evacuations of one request. */
export async function followEvacuations(
  client: Client,
  begin: () => Promise<readonly Evacuation[]>,
  { waits, plan, ...output }: FollowOptions,
): Promise<readonly Evacuation[]> {
  const printer = new MigrationListPrinter(output);
  const durations = new Map(plan.waves.flat().map(({ vm, predicted }) => [vm, predicted.totalMs]));
  const printed = (all: readonly Evacuation[]): readonly Evacuation[] => {
    const vms = all.flatMap((one) => one.vms).map((vm) => ({ ...vm, weight: durations.get(vm.vm) ?? 0 }));
    if (waits) printer.update(vms, plan.predictedMs);
    return all;
  };
  const readOne = async (known: Evacuation): Promise<Evacuation> => {
    const input = { params: { name: known.host } };
    const { evacuation } = await client.call("maintenance.show", input, { signal: requestTimeout() });
    return evacuation ?? { ...known, state: "cancelled" };
  };
  const read = async (known: readonly Evacuation[]) => await Promise.all(known.map(readOne));
  const ended = await followTask<readonly Evacuation[]>(client, {
    begin: async () => printed(await begin()),
    waits,
    isOver: (all) => all.every(({ state }) => state !== "running"),
    read,
    // Events use the name from the inventory, which may differ from the typed name.
    onMessage: (message, known) => {
      printer.message(message);
      if (message.kind !== "event" || message.event.event.kind !== "evacuation") return undefined;
      const { evacuation } = message.event.event;
      const at = known.findIndex(({ host }) => host === evacuation.host);
      return at < 0 ? undefined : printed(known.with(at, evacuation));
    },
    remark: printer.remark,
  }).finally(() => printer.end());
  if (ended.every(({ state }) => state === "cancelled"))
    throw new TrunklineError(
      "move.cancelled",
      `the evacuation of ${listText(ended.map(({ host }) => host))} was cancelled`,
    );
  // Events lack the containers that stay, and the advice for the guests of a manager.
  const hasAdvice = plan.managerStep !== undefined || [plan.stays, plan.blocked].some((left = []) => left.length > 0);
  return waits && hasAdvice ? await read(ended) : ended;
}
