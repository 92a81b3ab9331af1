import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { readSwitchAccess } from "./switch-login.ts";

const folder = mkdtempSync(join(tmpdir(), "trunkline-login-"));
const file = (name: string, text: string): string => {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
};
afterAll(() => {
  rmSync(folder, { recursive: true });
});
const communityFile = file("community", "public\r\n");

it.each([
  ["192.0.2.7", "192.0.2.7", 161],
  ["leaf1.example.org:1161", "leaf1.example.org", 1161],
  ["2001:db8::7", "2001:db8::7", 161],
  ["[2001:db8::7]:1161", "2001:db8::7", 1161],
])("the switch address %s means %s with port %i", (place, address, port) => {
  expect(readSwitchAccess(place, { communityFile })).toEqual({
    address,
    port,
    login: { version: "2c", community: "public" },
  });
});

it.each(["", "leaf1:", "leaf1:0", "leaf1:70000", "udp:leaf1:161", "http://leaf1"])(
  "%j is rejected as the address of a switch",
  (place) => {
    expect(() => readSwitchAccess(place, { communityFile })).toThrow(/is not the address of a switch/);
  },
);

it("the login for SNMP v3 has two passphrases, and accepts common spellings of protocols", () => {
  const options = {
    v3User: "reader",
    v3AuthFile: file("auth", "authentic1"),
    v3PrivFile: file("priv", "secretive1\n"),
  };
  expect(readSwitchAccess("leaf1", { ...options, v3AuthProtocol: "SHA-256", v3PrivProtocol: "AES128" }).login).toEqual({
    version: "3",
    user: "reader",
    authentication: { protocol: "sha256", passphrase: "authentic1" },
    privacy: { protocol: "aes", passphrase: "secretive1" },
  });
});

it("a switch with an SSH user is read through SSH", () => {
  expect(readSwitchAccess("leaf1", { sshUser: "admin" })).toEqual({
    address: "leaf1",
    port: 22,
    login: { version: "ssh", user: "admin" },
  });
});

it.each([
  ["ssh and SNMP", { communityFile, sshUser: "admin" }, /both ssh and SNMP/],
  ["no credentials", {}, /the login for the switch is missing/],
  ["a community and a user of SNMP v3", { communityFile, v3User: "reader" }, /a community and a user/],
  ["no passphrase", { v3User: "reader" }, /needs a passphrase for authentication and one for privacy/],
  ["an empty file", { communityFile: file("empty", "\n") }, /has 0 lines/],
  ["two communities in a file", { communityFile: file("two", "public\nprivate\n") }, /has 2 lines/],
  [
    "a short passphrase",
    { v3User: "r", v3AuthFile: file("short", "short"), v3PrivFile: communityFile },
    /fewer than 8/,
  ],
])("a switch login with %s is refused", (_, options, message) => {
  expect(() => readSwitchAccess("leaf1", options)).toThrow(message);
});
