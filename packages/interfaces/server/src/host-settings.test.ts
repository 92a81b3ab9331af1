import { afterAll, expect, it } from "vitest";
import { bearer, startService } from "./service.fixture.ts";

const service = await startService();
afterAll(async () => await service[Symbol.asyncDispose]());

async function post(path: string, body: object): Promise<number> {
  const headers = bearer(service.tokens.operator);
  return (await service.app.inject({ method: "POST", url: `/api/v1/${path}`, headers, body })).statusCode;
}

it("an operator changes the capacity and the peer URI of an added host, but cannot name a program", async () => {
  const host = { name: "h9", uri: "qemu+tcp://h9/system" };
  const settings = { peerUri: "qemu+tls://h9/system", memoryMiB: 4096, cpuThreads: 2 };
  const change = async (body: object): Promise<number> => await post("hosts/h9/migration-settings", body);
  await post("hosts", host);
  expect(await change(settings)).toBe(204);
  expect(await change({ connections: 2 })).toBe(204);
  expect(await change({ peerUri: "qemu+ssh://h9/system?command=x" })).toBe(403);
  expect(await service.store.intents.hosts()).toEqual([{ ...host, ...settings, migration: { connections: 2 } }]);
  expect(await change({ peerUri: "", memoryMiB: 0, cpuThreads: 0, connections: 0 })).toBe(204);
  expect(await service.store.intents.hosts()).toEqual([host]);
});
