import { known } from "@trunkline/migration";
import { expect, it } from "vitest";
import { shellDiagnostics } from "./shell-diagnostics.ts";

it("a login that may not use ping is denied, unless sudo runs ping", async () => {
  const denied = { status: 2, stdout: "", stderr: "ping: socket: Operation not permitted" };
  const accessWith = async (sudo: typeof denied) =>
    await shellDiagnostics({ run: async ([program]) => (program === "sudo" ? sudo : denied) }).pingAccess(
      new AbortController().signal,
    );
  expect(await accessWith({ status: 0, stdout: "1 received", stderr: "" })).toEqual(known({ kind: "allowed" }));
  expect(await accessWith({ status: 1, stdout: "", stderr: "sudo: a password is required" })).toEqual(
    known({ kind: "denied", why: denied.stderr }),
  );
});
