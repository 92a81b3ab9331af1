/** Tests how the client handles lost answers. */
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { createClient } from "./client.ts";
import type { Transport } from "./transport.ts";

/** Loses the first answers, then reports an unknown host. */
function lossyTransport(answers: number): Transport & { readonly requests: () => number } {
  let requests = 0;
  return {
    name: "a service behind a bad line",
    requests: () => requests,
    send: async () => {
      requests += 1;
      if (requests <= answers) throw new Error("read ECONNRESET");
      return {
        status: 404,
        header: () => "application/problem+json",
        text: async () => JSON.stringify({ title: "answered" }),
        chunks: async function* () {},
      };
    },
  };
}

const signal = new AbortController().signal;
const params = { name: hostName("h1") };

it("repeats a read request once", async () => {
  const transport = lossyTransport(1);
  await expect(createClient({ transport }).call("power.show", { params }, { signal })).rejects.toThrow(
    /does not match this version/,
  );
  expect(transport.requests()).toBe(2);
});

it("throws with the cause if a read request is never answered", async () => {
  const transport = lossyTransport(9);
  await expect(createClient({ transport }).call("power.show", { params }, { signal })).rejects.toMatchObject({
    code: "service.unreachable",
    message: "a service behind a bad line does not answer: read ECONNRESET",
  });
  expect(transport.requests()).toBe(2);
});

it("repeats a request that changes something only if it has an idempotency key", async () => {
  const body = { action: "wake" } as const;
  const [withoutKey, withKey] = [lossyTransport(1), lossyTransport(1)];
  await expect(
    createClient({ transport: withoutKey }).call("power.change", { params, body }, { signal }),
  ).rejects.toThrow(/ECONNRESET/);
  expect(withoutKey.requests()).toBe(1);
  const options = { signal, idempotencyKey: "one" };
  await expect(createClient({ transport: withKey }).call("power.change", { params, body }, options)).rejects.toThrow(
    /does not match this version/,
  );
  expect(withKey.requests()).toBe(2);
});
