import { TrunklineError } from "@trunkline/model";
import type { HandlersOf, HandlerContext } from "../call.ts";

export function scenarioHandlers({ trials }: HandlerContext): HandlersOf<"scenarios"> {
  return {
    "scenarios.list": async () => ({ status: 200, body: { items: (await trials?.scenarios()) ?? [] } }),
    "scenarios.compare": async ({ params: { name }, query, signal }) => {
      if (trials === undefined) throw new TrunklineError("scenario.unknown", "this controller has no scenarios");
      return { status: 200, body: await trials.compare(name, query, signal) };
    },
  };
}
