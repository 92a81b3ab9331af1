import { expect, it } from "vitest";
import { operationIds, operations } from "../operations/table.ts";
import { createBriefClient, versionHeader } from "./brief-client.ts";
import { routes } from "./routes.ts";
import type { Transport } from "./transport.ts";

const signal = new AbortController().signal;

/** Answers every request with a document that matches no schema. */
const serviceOfVersion = (version: string | undefined): Transport => ({
  name: "a service",
  send: async () => ({
    status: 200,
    header: (name) => (name === versionHeader ? version : "application/json"),
    text: async () => `{"items":[{"name":"h1","novelty":true}]}`,
    chunks: async function* () {},
  }),
});

it("accepts answers of the same version without validation", async () => {
  const client = createBriefClient("1.2.3", { transport: serviceOfVersion("1.2.3") });
  expect(await client.call("hosts.list", {}, { signal })).toEqual({ items: [{ name: "h1", novelty: true }] });
});

it.each(["1.2.4", undefined])("validates answers of version %s with their schema", async (version) => {
  const client = createBriefClient("1.2.3", { transport: serviceOfVersion(version) });
  await expect(client.call("hosts.list", {}, { signal })).rejects.toMatchObject({ code: "service.unreachable" });
});

it("has a route for every operation", () => {
  expect(Object.keys(routes)).toEqual(operationIds);
  expect(routes["moves.create"]).toEqual({ method: "POST", path: operations["moves.create"].path });
  expect(routes["events.follow"].format).toBe("events");
});
