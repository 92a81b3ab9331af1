/** A controller writes a new local token each time it starts. */
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { announceFile, writeLocalToken } from "../serve/announcement.ts";
import { announcedService } from "./running-service.ts";

it("a waiting command uses the token of the restarted controller, and repeats no request with a refused token", async () => {
  const state = mkdtempSync(join(tmpdir(), "trunkline-token-"));
  let valid = "first";
  const received: (string | undefined)[] = [];
  const server = createServer(({ headers: { authorization } }, response) => {
    received.push(authorization);
    response.statusCode = authorization === `Bearer ${valid}` ? 200 : 401;
    response.setHeader("content-type", "application/json").end('{"items":[],"nextCursor":null}');
  });
  onTestFinished(() => {
    server.close();
    rmSync(state, { recursive: true });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  writeLocalToken(state, valid);
  announceFile(state, `http://127.0.0.1:${(server.address() as AddressInfo).port}`, null);
  const service = announcedService({ state });
  const list = async () =>
    await service?.client.call("batches.list", { query: {} }, { signal: AbortSignal.timeout(60_000) });

  valid = "second";
  writeLocalToken(state, valid);
  expect(await list()).toMatchObject({ items: [] });
  valid = "unknown";
  await expect(list()).rejects.toBeInstanceOf(Error);
  expect(received).toEqual(["Bearer first", "Bearer second", "Bearer second"]);
});
