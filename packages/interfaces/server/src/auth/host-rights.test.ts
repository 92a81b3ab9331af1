import { expect, it } from "vitest";
import type { Caller } from "./credentials.ts";
import { requireRightsFor } from "./host-rights.ts";

const operator = { role: "operator" } as Caller;
const admin = { role: "admin" } as Caller;
const plain = "qemu+ssh://root@kvm1/system";

const withProgramOrFile = [
  "?no_tty=1;command=x",
  "?no_tty=1&%63ommand=x",
  "?COMMAND=x",
  "?no_tty=1;command=x&mode=auto",
  "?netcat=x",
  "?keyfile=/x",
  "?pkipath=/x",
  "?socket=/x",
  "?name=qemu:///embed",
  "?new=1",
  "#?command=x",
].map((rest) => `${plain}${rest}`);

it.each([
  ...withProgramOrFile.flatMap((uri) => [{ uri }, { uri: plain, peerUri: uri }]),
  { uri: "qemu+ssh://a%60b%60@kvm1/system" },
  { uri: "qemu:///embed" },
  { uri: plain, peerUri: "qemu+ext:///system" },
  { uri: plain, peerUri: "qemu+ssh://-oX/system" },
  { uri: plain, shell: ["sh"] },
  { uri: plain, virtualSwitch: { bridge: "br0", ovsdb: "tcp:kvm1:6640", control: "unix:/run/x" } },
])("only an admin without scopes may name %j", (host) => {
  expect(() => requireRightsFor(host, operator)).toThrow("only an admin");
  expect(() => requireRightsFor(host, { ...admin, scopes: ["hosts"] })).toThrow("only an admin");
  expect(() => requireRightsFor(host, admin)).not.toThrow();
});

it.each([
  { uri: "ann@example.org@kvm1" },
  { uri: "qemu:///system" },
  { uri: "qemu+ssh://root@[fd00::2]:2222/system?no_tty=1;proxy=native", peerUri: "qemu+tls://kvm1/system" },
  { uri: plain, virtualSwitch: { bridge: "br0", ovsdb: "tcp:kvm1:6640" } },
])("an operator may name %j", (host) => {
  expect(() => requireRightsFor(host, operator)).not.toThrow();
});
