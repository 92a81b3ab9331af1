import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import type { SnmpAccess } from "@trunkline/model";
import { SwitchRegistry } from "./switch-registry.ts";

const folder = mkdtempSync(join(tmpdir(), "trunkline-switches-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});
const file = join(folder, "switches.logins.json");
const leaf1: SnmpAccess = { address: "192.0.2.7", port: 161, login: { version: "2c", community: "a-secret" } };
const leaf2: SnmpAccess = {
  address: "2001:db8::7",
  port: 1161,
  login: {
    version: "3",
    user: "reader",
    authentication: { protocol: "sha256", passphrase: "authentic1" },
    privacy: { protocol: "aes", passphrase: "secretive1" },
    context: "vrf-a",
  },
};

it("logins of switches are restored unchanged, but are encrypted on disk and readable only by the owner", () => {
  const switchRegistry = new SwitchRegistry(folder);
  switchRegistry.set("leaf1", leaf1);
  switchRegistry.set("leaf2", leaf2);
  expect([...new SwitchRegistry(folder).list().keys()]).toEqual(["leaf1", "leaf2"]);
  expect([switchRegistry.open("leaf1"), switchRegistry.open("leaf2")]).toEqual([leaf1, leaf2]);
  expect(readFileSync(file, "utf8")).not.toMatch(/a-secret|authentic1|secretive1/);
  expect(statSync(file).mode & 0o077).toBe(0);
});

it("a stored login cannot be decrypted for another address", () => {
  const switchRegistry = new SwitchRegistry(folder);
  switchRegistry.set("leaf1", leaf1);
  writeFileSync(file, readFileSync(file, "utf8").replace("192.0.2.7", "192.0.2.66"));
  expect(() => switchRegistry.open("leaf1")).toThrow(/cannot be decrypted/);
});

it("a removed switch is unknown, and an invalid file is refused", () => {
  const switchRegistry = new SwitchRegistry(folder);
  expect([switchRegistry.remove("leaf2"), switchRegistry.remove("leaf2")]).toEqual([true, false]);
  expect(() => switchRegistry.open("leaf2")).toThrow(/there is no switch "leaf2/);
  writeFileSync(file, "{}");
  expect(() => switchRegistry.list()).toThrow(/is damaged, or belongs to another version/);
});
