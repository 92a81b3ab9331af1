import { mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PowerAccounts } from "@trunkline/adapters";
import { LiveConfig, keyFileIn, readConfig } from "@trunkline/config";
import { expect, it, onTestFinished } from "vitest";
import { openStateStore } from "./state-store.ts";
import { unreadableSecrets } from "./unreadable-secrets.ts";

it("names the secrets that must be entered again, but only while the key is missing", async () => {
  const state = mkdtempSync(join(tmpdir(), "trunkline-secrets-"));
  const store = await openStateStore({ state }, false);
  onTestFinished(async () => {
    await store.close();
    rmSync(state, { recursive: true });
  });
  const settings = await LiveConfig.open(readConfig(undefined), new Set(), store.intents, store.seals);
  await settings.changeMail({
    server: "smtps://ops@mail.test",
    from: "a@mail.test",
    to: ["b@mail.test"],
    password: "a",
  });
  await settings.changeWebhook({ url: "https://hook.test/b" });
  new PowerAccounts(state).set("rack-1", { user: "root", password: "c" });
  renameSync(keyFileIn(state), join(state, "elsewhere"));
  expect((await unreadableSecrets(state, store)).map(({ what }) => what)).toEqual([
    "the password of the mail server",
    "the address and token of the webhook",
    "the power account rack-1",
  ]);
  renameSync(join(state, "elsewhere"), keyFileIn(state));
  expect(await unreadableSecrets(state, store)).toEqual([]);
});
