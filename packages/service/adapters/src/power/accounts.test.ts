import { chmodSync, copyFileSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { PowerAccounts, credentialsOf } from "./accounts.ts";

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-accounts-"));
});
afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

const file = (): string => join(folder, "power-accounts.logins.json");

describe("accounts of management controllers", () => {
  it("can be read by another process, listed without passwords, and removed", () => {
    new PowerAccounts(folder).set("rack-1", { user: "trunkline", password: "geheim ß 7" });
    const accounts = new PowerAccounts(folder);
    expect(accounts.open("rack-1")).toEqual({ user: "trunkline", password: "geheim ß 7" });
    expect(accounts.list()).toEqual([{ name: "rack-1", user: "trunkline" }]);
    expect([accounts.remove("rack-1"), accounts.remove("rack-1"), accounts.list()]).toEqual([true, false, []]);
  });

  it("are encrypted on disk and readable only by their owner", () => {
    new PowerAccounts(folder).set("rack-1", { user: "trunkline", password: "geheim-7" });
    for (const path of [file(), join(folder, "secrets.key")]) {
      const content = readFileSync(path, "utf8");
      expect(content).not.toContain("geheim-7");
      expect(content).not.toContain(Buffer.from("geheim-7").toString("base64").slice(0, 8));
      expect(statSync(path).mode & 0o777).toBe(0o600);
    }
  });

  it("cannot be decrypted without their key, or under another name or user", () => {
    const accounts = new PowerAccounts(folder);
    accounts.set("rack-1", { user: "trunkline", password: "geheim-7" });
    const sealed = readFileSync(file(), "utf8");
    writeFileSync(file(), sealed.replace("rack-1", "rack-2"));
    expect(() => accounts.open("rack-2")).toThrow(/cannot be decrypted/);
    writeFileSync(file(), sealed.replace("trunkline", "root"));
    expect(() => accounts.open("rack-1")).toThrow(/cannot be decrypted/);
    writeFileSync(file(), sealed);
    const elsewhere = mkdtempSync(join(folder, "copy-"));
    copyFileSync(file(), join(elsewhere, "power-accounts.logins.json"));
    expect(() => new PowerAccounts(elsewhere).open("rack-1")).toThrow(/cannot be decrypted/);
    expect(accounts.open("rack-1").password).toBe("geheim-7");
  });

  it("report how to add a missing account", () => {
    expect(() => new PowerAccounts(folder).open("__proto__")).toThrow(/there is no power account/);
    expect(() => credentialsOf({ account: "rack-1" }, undefined)).toThrow(
      /no login for the power control is configured/,
    );
  });

  it("accept a password file only if no other user can read it", () => {
    const passwordFile = join(folder, "bmc");
    writeFileSync(passwordFile, "geheim-7\n", { mode: 0o600 });
    expect(credentialsOf({ user: "root", passwordFile }, undefined)).toEqual({ user: "root", password: "geheim-7" });
    chmodSync(passwordFile, 0o640);
    expect(() => credentialsOf({ user: "root", passwordFile }, undefined)).toThrow(
      /other users can read the password file/,
    );
  });
});
