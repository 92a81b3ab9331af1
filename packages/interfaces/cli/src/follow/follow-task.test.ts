import { expect, it } from "vitest";
import type { Client, StreamMessage } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import { followEvacuation } from "./follow-evacuation.ts";
import { followTask } from "./follow-task.ts";

/** A controller that answers by operation, and whose event stream stays open after its messages. */
function clientOf(answers: Readonly<Record<string, unknown>>, messages: readonly StreamMessage[]): Client {
  const client: unknown = {
    call: async (id: string) => answers[id],
    async *followEvents({ signal }: { readonly signal: AbortSignal }) {
      yield { kind: "ready", sequence: 0 };
      yield* messages;
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
    },
  };
  return client as Client;
}

const running = { host: "h1", requestedBy: "ann", requestedAt: "then", state: "running", vms: [] };
const follow = async (afterReset: unknown) => {
  const answers = {
    "maintenance.change": { action: "enter", evacuation: running },
    "maintenance.show": { evacuation: afterReset },
  };
  const client = clientOf(answers, [{ kind: "reset", sequence: 9 }]);
  return await followEvacuation(
    client,
    "h1",
    { moveStopped: false, shutDown: undefined },
    { waits: true, json: true, plan: { waves: [], predictedMs: 0 } },
  );
};

it("an evacuation whose last event was lost is read again", async () => {
  expect(await follow({ ...running, state: "done" })).toMatchObject({ state: "done" });
  await expect(follow(null)).rejects.toMatchObject({ code: "move.cancelled" });
});

it("polls continue while the controller restarts, but not after another error", async () => {
  const wait = async (code: "service.unreachable" | "task.unknown"): Promise<number> => {
    let reads = 0;
    const read = async (): Promise<number> => {
      reads += 1;
      if (reads === 1) throw new TrunklineError(code, "no answer");
      return reads;
    };
    return await followTask(clientOf({}, []), {
      begin: async () => 0,
      read,
      isOver: (state) => state > 0,
      pollMs: () => 1,
    });
  };
  expect(await wait("service.unreachable")).toBe(2);
  await expect(wait("task.unknown")).rejects.toMatchObject({ code: "task.unknown" });
});

it("an interrupt during the request cancels the work once, and the command waits for its end", async () => {
  let cancels = 0;
  const ended = await followTask<string>(clientOf({}, []), {
    begin: async () => "running",
    read: async () => (cancels === 0 ? "running" : "cancelled"),
    isOver: (state) => state !== "running",
    waits: false,
    pollMs: () => 1,
    cancel: { signal: AbortSignal.abort(), request: async () => (cancels += 1) },
  });
  expect([ended, cancels]).toEqual(["cancelled", 1]);
});
