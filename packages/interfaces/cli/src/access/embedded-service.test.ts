import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { embedService } from "./embedded-service.ts";
import { openStateStore } from "./state-store.ts";

it("a command without a controller applies the stored settings, but claims no automatic failover", async () => {
  const state = mkdtempSync(join(tmpdir(), "trunkline-embedded-"));
  onTestFinished(() => rmSync(state, { recursive: true, force: true }));
  const store = await openStateStore({ state }, false);
  await store.intents.putSettings({ "balance.threshold": 5, "failover.automation": "automatic" });
  await store.close();
  const service = await embedService({ state }, { acts: false, needsInventory: false });
  onTestFinished(async () => await service.close());
  const options = { signal: new AbortController().signal };
  expect(await service.client.call("balance.show", { query: {} }, options)).toMatchObject({ threshold: 5 });
  expect((await service.client.call("failover.status", {}, options)).automation).not.toBe("automatic");
});
