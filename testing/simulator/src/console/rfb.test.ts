import { expect, it } from "vitest";
import { RfbServer } from "./rfb.ts";
import { GuestTerminal } from "./terminal.ts";

const text = (bytes: Uint8Array): string => String.fromCodePoint(...bytes);

/** A viewer that has received the first picture. */
function opened(): { readonly server: RfbServer; readonly sent: Uint8Array[] } {
  const sent: Uint8Array[] = [];
  const server = new RfbServer("web-01", (bytes) => sent.push(bytes));
  server.receive(Uint8Array.from("RFB 003.008\n", (character) => character.charCodeAt(0)));
  // Security type 1, shared access and a request for the whole picture, in one piece as a network may deliver them.
  server.receive(Uint8Array.of(1, 1, 3, 0, 0, 0, 0, 0, 3, 0, 1, 0));
  return { server, sent };
}

it("follows RFC 6143: version, security, size and name, then the requested picture", () => {
  const { sent } = opened();
  expect(text(sent[0] ?? new Uint8Array())).toBe("RFB 003.008\n");
  expect([...(sent[1] ?? [])]).toEqual([1, 1]);
  expect([...(sent[2] ?? [])]).toEqual([0, 0, 0, 0]);
  expect(text((sent[3] ?? new Uint8Array()).slice(24))).toBe("web-01");
  expect(sent[4]?.slice(0, 4)).toEqual(Uint8Array.of(0, 0, 0, 22));
  expect(sent[4]?.some((byte) => byte === 0xff)).toBe(true);
  expect(sent).toHaveLength(5);
});

it("draws the line of a typed key when the viewer requests an update", () => {
  const { server, sent } = opened();
  const key = Uint8Array.of(4, 1, 0, 0, 0, 0, 0, 0x78);
  server.receive(key);
  expect(sent).toHaveLength(5);
  server.receive(Uint8Array.of(3, 1, 0, 0, 0, 0, 3, 0, 1, 0));
  expect(sent).toHaveLength(6);
  expect(sent[5]?.slice(0, 4)).toEqual(Uint8Array.of(0, 0, 0, 1));
});

it("a terminal echoes, deletes characters, and answers after a login", () => {
  const guest = new GuestTerminal("web-01");
  expect(guest.greeting()).toMatch(/web-01 login: $/);
  expect(guest.type("axy\u007F\u007Fda\r")).toBe("axy\b \b\b \bda\r\nada@web-01:~$ ");
  expect(guest.type("hostname\r")).toBe("hostname\r\nweb-01\r\nada@web-01:~$ ");
  expect(guest.type("rm -rf /\r")).toContain("rm: this guest is simulated");
});
