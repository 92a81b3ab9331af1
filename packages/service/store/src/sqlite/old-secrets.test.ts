import { mkdirSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { gunzipSync, gzipSync } from "node:zlib";
import { LiveConfig, keyFileIn, readConfig } from "@trunkline/config";
import { vmId } from "@trunkline/model";
import { afterEach, beforeEach, expect, it } from "vitest";
import { sqlOf } from "../sql/tables.ts";
import { openStore } from "./open-store.ts";
import { migrations } from "./schema.ts";
import { frozenClock, storeFolder } from "./store.fixture.ts";
import type { StoreFolder } from "./store.fixture.ts";

/** The schema of version 0.4.0, the last one with secrets in clear text. */
const oldVersion = 26;

const vm = vmId("00000000-0000-4000-8000-000000000001");
const xml = `<source protocol='https' name='a' query='sig=hush-query'><cookies><cookie name='a'>hush-cookie</cookie></cookies></source>`;
const settings = {
  "alarms.mail.server": "smtps://ops@mail.test",
  "alarms.mail.from": "a@mail.test",
  "alarms.mail.to": ["b@mail.test"],
  "alarms.mail.password": "hush-mail",
  "alarms.webhook.url": "https://hook.test/hush-path",
  "alarms.webhook.token": "hush-token",
};
const packed = gzipSync(JSON.stringify({ vm, name: "web", host: "h1", readAt: "", xml, lacks: [] })).toString("base64");

let folder: StoreFolder;
/** Stays open, so that the log remains as after a crash. */
let old: DatabaseSync;

beforeEach(() => {
  folder = storeFolder();
  mkdirSync(dirname(folder.path), { recursive: true });
  old = new DatabaseSync(folder.path);
  old.exec("pragma journal_mode = wal; pragma foreign_keys = off");
  for (const statement of migrations.slice(0, oldVersion).flat()) old.exec(statement);
  old.exec(`pragma user_version = ${oldVersion}`);
  const putSettings = old.prepare("replace into setting values (1, ?)");
  putSettings.run(JSON.stringify({ "alarms.webhook.token": "hush-former ".repeat(2_000) }));
  old.exec("pragma wal_checkpoint");
  putSettings.run(JSON.stringify(settings));
  old.prepare("insert into definition values (?, 'web', 'h1', '', ?)").run(vm, packed);
  const replaced = JSON.stringify({ vm, name: "web", host: "h2", at: "", xml });
  old.prepare("insert into replaced_definition values (?, ?, ?)").run(JSON.stringify([vm, "h2"]), vm, replaced);
});
afterEach(() => {
  old.close();
  folder.remove();
});

function filesWithSecrets(): readonly string[] {
  const state = dirname(folder.path);
  const hasSecret = (content: string): boolean => content.includes("hush-") || content.includes(packed);
  // Closing the index of the log would drop the locks that this process holds on it.
  const names = readdirSync(state).filter((name) => !name.endsWith("-shm"));
  return names.filter((name) => hasSecret(readFileSync(join(state, name), "latin1")));
}

it("the upgrade seals all secrets, and leaves their text in no page, log or backup", async () => {
  expect(filesWithSecrets()).toHaveLength(2);
  const store = await openStore({ path: folder.path, clock: frozenClock });
  await store.backup(join(dirname(folder.path), "backup.db"));
  expect(filesWithSecrets()).toEqual([]);
  const [row] = await store.access.all(sqlOf.selectFrom("definition").select("packed"));
  expect(gunzipSync(Buffer.from(row?.packed ?? "", "base64")).toString()).not.toContain("hush-");
  const config = await LiveConfig.open(readConfig(undefined), new Set(), store.intents, store.seals);
  expect(config.storedMail?.password).toBe("hush-mail");
  expect(config.storedWebhook).toEqual({ url: "https://hook.test/hush-path", token: "hush-token" });
  expect(await store.definitions.find(vm)).toMatchObject({ xml, lacks: [] });
  expect(await store.definitions.replaced(vm)).toMatchObject([{ xml }]);
  await store.close();
});

it("without the key, a definition says that it lacks the login of its disk", async () => {
  const store = await openStore({ path: folder.path, clock: frozenClock });
  rmSync(keyFileIn(dirname(folder.path)));
  expect((await store.definitions.find(vm))?.lacks).toEqual([expect.stringContaining("cannot be decrypted")]);
  await store.close();
});
