import { copyFileSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { keyFileIn } from "@trunkline/config";
import type { SharedLogins, StoredLogin } from "@trunkline/ports";
import { afterAll, expect, it } from "vitest";
import { ManagerFile } from "../managers/manager-file.ts";
import { SwitchRegistry } from "../physical-switch/switch-registry.ts";
import { PowerAccounts } from "../power/accounts.ts";
import { AllLogins } from "./all-logins.ts";

/** Written by version 0.4.0. */
const oldFiles = {
  "managers.json": {
    version: 1,
    managers: [
      {
        name: "pve",
        access: { url: "https://pve.test:8006", product: "proxmox" },
        cluster: "lab",
        user: "a@pve",
        allows: ["migrate"],
        addedAt: "2027-01-04T00:00:00.000Z",
        hosts: ["ada"],
        secret: {
          nonce: "1Vr5ZVvWZGIQxb5U",
          sealed: "27hR8EI6Kn5S3um0VsmgeRE5mA2ygmO3Atg5KM4gbq25uOoTIll/",
          tag: "lplqJaPsHy6YEl8R3LYQMg==",
        },
      },
    ],
  },
  "managers.key": "ynlPjmA4XZ4YpARWYRXbnU6JSx3b2zqyiX+wckFqAGQ=",
  "power-accounts.json": {
    version: 1,
    accounts: {
      "rack-1": {
        user: "trunkline",
        nonce: "aSw62cMP7r7W35AG",
        sealed: "x96FAl5J1XetZw==",
        tag: "BJFyF5f3CGjSZt0+WonXYg==",
      },
    },
  },
  "power-accounts.key": "+Jy9ieCfxv8EwQHDUB33JSUCcOli1YIhqgEIzq1jlDE=",
  "switches.json": {
    version: 1,
    switches: {
      leaf1: {
        address: "192.0.2.7",
        port: 161,
        login: { version: "2c" },
        secrets: { nonce: "g71s+QH3vaSW02GD", sealed: "BuMpKUQ22MWhB67jCY0G", tag: "w2SwYatKsRabslho+QFk6A==" },
      },
    },
  },
  "switches.key": "A9DJfjaCgWiiWsWG3PCLJh5NX/Y9ydpWjkExmyXFNks=",
};

const root = mkdtempSync(join(tmpdir(), "trunkline-logins-"));
afterAll(() => rmSync(root, { recursive: true }));

const newFolder = (): string => mkdtempSync(join(root, "state-"));

function oldFolder(): string {
  const folder = newFolder();
  for (const [name, content] of Object.entries(oldFiles))
    writeFileSync(join(folder, name), typeof content === "string" ? content : JSON.stringify(content));
  return folder;
}

function database(): SharedLogins {
  const rows = new Map<string, StoredLogin>();
  return {
    logins: async () => [...rows.values()],
    shareLogin: async (login) => void rows.set(`${login.kind} ${login.name}`, login),
  };
}

const secretsIn = (folder: string): readonly unknown[] => [
  new PowerAccounts(folder).open("rack-1").password,
  new SwitchRegistry(folder).open("leaf1").login,
  new ManagerFile(folder).login("pve"),
];
const secrets = ["hush-power", { version: "2c", community: "hush-switch" }, { kind: "token", token: "hush-manager" }];

async function share(shared: SharedLogins, ...folders: readonly string[]): Promise<void> {
  for (const folder of folders) await new AllLogins(folder).share(shared);
}

it("the logins of version 0.4.0 get one key, and their files stay until a controller starts", () => {
  const folder = oldFolder();
  expect(secretsIn(folder)).toEqual(secrets);
  expect(readdirSync(folder)).toEqual(expect.arrayContaining(Object.keys(oldFiles)));
  new AllLogins(folder).removeOldFiles();
  expect(readdirSync(folder).filter((name) => !name.endsWith(".logins.json"))).toEqual(["secrets.key"]);
  expect(secretsIn(folder)).toEqual(secrets);
});

it("controllers with the same key share new, changed and removed logins, and the database has no secret", async () => {
  const [shared, one, other, late] = [database(), oldFolder(), newFolder(), oldFolder()];
  await share(shared, one);
  copyFileSync(keyFileIn(one), keyFileIn(other));
  await share(shared, other);
  expect(secretsIn(other)).toEqual(secrets);
  expect(JSON.stringify(await shared.logins())).not.toContain("hush-");
  new PowerAccounts(other).set("rack-1", { user: "root", password: "new" });
  new SwitchRegistry(other).remove("leaf1");
  // The copies of the old files on a controller that is upgraded later must not undo these changes.
  await share(shared, other, late, one);
  for (const folder of [one, late]) {
    expect(new PowerAccounts(folder).open("rack-1")).toEqual({ user: "root", password: "new" });
    expect(new SwitchRegistry(folder).list().size).toBe(0);
  }
});

it.each(["first", "last"])("the newer one of two old files counts, if its controller is upgraded %s", async (turn) => {
  const [shared, outdated, newer] = [database(), oldFolder(), oldFolder()];
  utimesSync(join(outdated, "switches.json"), 0, 0);
  const switchesOf = (folder: string) => new SwitchRegistry(folder).list();
  const expected = switchesOf(newer);
  await share(shared, ...(turn === "first" ? [newer, outdated] : [outdated, newer]), outdated, newer);
  expect([switchesOf(outdated), switchesOf(newer)]).toEqual([expected, expected]);
});

it("a controller with another key keeps its own logins, names the others, and gets them with the key", async () => {
  const [shared, one, other] = [database(), oldFolder(), newFolder()];
  new PowerAccounts(other).set("rack-1", { user: "trunkline", password: "own" });
  await share(shared, other, one, other);
  expect(new PowerAccounts(one).open("rack-1").password).toBe("hush-power");
  expect(new AllLogins(other).unreadable(await shared.logins()).map(({ what }) => what)).toEqual([
    "the login of the switch leaf1",
    "the login of the manager pve",
  ]);
  copyFileSync(keyFileIn(one), keyFileIn(other));
  new PowerAccounts(one).set("rack-1", { user: "trunkline", password: "hush-power" });
  await share(shared, one, other);
  expect([secretsIn(other), new AllLogins(other).unreadable(await shared.logins())]).toEqual([secrets, []]);
});

it("a backup adds the missing logins, and leaves newer ones alone", () => {
  const [folder, empty] = [oldFolder(), newFolder()];
  const backup = new AllLogins(folder).list();
  new PowerAccounts(folder).set("rack-1", { user: "trunkline", password: "newer" });
  for (const one of [folder, empty]) new AllLogins(one).restore(backup);
  expect(new PowerAccounts(folder).open("rack-1").password).toBe("newer");
  expect(new AllLogins(empty).unreadable()).toHaveLength(3);
  copyFileSync(keyFileIn(folder), keyFileIn(empty));
  expect(secretsIn(empty)).toEqual(secrets);
});
