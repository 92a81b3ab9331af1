import { randomUUID } from "node:crypto";
import type { Client } from "@trunkline/api";
import { TrunklineError, hostName } from "@trunkline/model";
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
  { waits, plan, ...output }: FollowOptions,
): Promise<Evacuation> {
  const printer = new MigrationListPrinter(output);
  const durations = new Map(plan.waves.flat().map(({ vm, predicted }) => [vm, predicted.totalMs]));
  const printed = (evacuation: Evacuation): Evacuation => {
    const vms = evacuation.vms.map((vm) => ({ ...vm, weight: durations.get(vm.vm) ?? 0 }));
    if (waits) printer.update(vms, plan.predictedMs);
    return evacuation;
  };
  const read = async (known: Evacuation): Promise<Evacuation> => {
    const { evacuation } = await client.call(
      "maintenance.show",
      { params: { name: known.host } },
      { signal: requestTimeout() },
    );
    return evacuation ?? { ...known, state: "cancelled" };
  };
  const ended = await followTask<Evacuation>(client, {
    begin: async () => {
      const input = { params: { name: hostName(name) }, body: { action: "enter" as const, ...request } };
      const callOptions = { signal: requestTimeout(), idempotencyKey: randomUUID() };
      const answer = await client.call("maintenance.change", input, callOptions);
      if (answer.action !== "enter") throw new TypeError("the controller returned an unexpected answer");
      return printed(answer.evacuation);
    },
    waits,
    isOver: ({ state }) => state !== "running",
    read,
    // Events use the name from the inventory, which may differ from the typed name.
    onMessage: (message, { host }) => {
      printer.message(message);
      if (message.kind !== "event") return undefined;
      const { event } = message.event;
      return event.kind === "evacuation" && event.evacuation.host === host ? printed(event.evacuation) : undefined;
    },
    remark: printer.remark,
  }).finally(() => printer.end());
  // Events lack the containers that stay, and the advice for the guests of a manager.
  if (ended.state !== "cancelled")
    return waits && (plan.managerStep !== undefined || [plan.stays, plan.blocked].some((left = []) => left.length > 0))
      ? await read(ended)
      : ended;
  throw new TrunklineError("move.cancelled", `the evacuation of ${ended.host} was cancelled`);
}
