/**
 * Encrypts stored secrets with AES-256-GCM. The key is a file in the state folder, and never in the store, so a backup
 * of the store reveals nothing. Controllers with the same key file can read each other's secrets.
 */
import { createCipheriv, createDecipheriv, randomBytes } from "node:crypto";
import { closeSync, existsSync, fsyncSync, linkSync, openSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { TrunklineError } from "@trunkline/model";
import { writeOwn } from "./own-files.ts";

const cipher = "aes-256-gcm";
const keyBytes = 32;
/** Length of the nonce that NIST SP 800-38D, 5.2.1.1, recommends for GCM. */
const nonceBytes = 12;
const tagBytes = 16;

export const keyFileIn = (folder: string): string => join(folder, "secrets.key");

/** Versions before 0.5.0 had a key for each kind of login, which administrators copied to all controllers. */
const oldKeyFiles = ["power-accounts.key", "switches.key", "managers.key"];

export class Seals {
  readonly #keyFile: string | undefined;
  #memoryKey: Buffer | undefined;

  /** @param keyFile absent: the key lasts as long as this object. */
  constructor(keyFile?: string) {
    this.#keyFile = keyFile;
  }

  /**
   * @param owner identifies the entry, so that a secret copied to another entry cannot be decrypted.
   * @returns nonce, encrypted text and tag in base64, joined by dots.
   * @throws store.failed if the key file is damaged.
   */
  seal(secret: string, owner: readonly string[]): string {
    this.createKey();
    const key = this.#key();
    if (key?.length !== keyBytes)
      throw new TrunklineError("store.failed", `${this.#keyFile} contains no key`, {
        hint: "Restore the file from a backup. Or remove it, and enter the passwords again that trunkline doctor names.",
      });
    const nonce = randomBytes(nonceBytes);
    const sealing = createCipheriv(cipher, key, nonce).setAAD(boundTo(owner));
    const sealed = Buffer.concat([sealing.update(secret, "utf8"), sealing.final()]);
    return [nonce, sealed, sealing.getAuthTag()].map((part) => part.toString("base64")).join(".");
  }

  /** @returns undefined if the key is missing or another one, or if the secret or its owner was changed. */
  open(text: string, owner: readonly string[]): string | undefined {
    const [nonce, sealed, tag] = text.split(".").map((part) => Buffer.from(part, "base64"));
    const key = this.#key();
    if (key === undefined || nonce === undefined || sealed === undefined || tag === undefined) return undefined;
    try {
      const opening = createDecipheriv(cipher, key, nonce, { authTagLength: tagBytes });
      opening.setAAD(boundTo(owner)).setAuthTag(tag);
      return Buffer.concat([opening.update(sealed), opening.final()]).toString("utf8");
    } catch {
      return undefined;
    }
  }

  /** Keeps a key that exists. Takes over an old key, so that controllers which have shared their logins still do. */
  createKey(): void {
    const file = this.#keyFile;
    if (file === undefined || existsSync(file)) return;
    const old = oldKeyFiles.map((name) => join(dirname(file), name)).find((path) => existsSync(path));
    const staged = `${file}.${process.pid}`;
    writeOwn(staged, old === undefined ? randomBytes(keyBytes).toString("base64") : readFileSync(old, "utf8"));
    try {
      // The key must be on the disk before any secret that needs it. Unlike a rename, a link replaces no file.
      flush(staged);
      linkSync(staged, file);
      flush(dirname(file));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    } finally {
      rmSync(staged);
    }
  }

  /** Reads the file each time, because an administrator may put the right key there while the controller runs. */
  #key(): Buffer | undefined {
    if (this.#keyFile === undefined) return (this.#memoryKey ??= randomBytes(keyBytes));
    return existsSync(this.#keyFile) ? Buffer.from(readFileSync(this.#keyFile, "utf8"), "base64") : undefined;
  }
}

const boundTo = (owner: readonly string[]): Buffer => Buffer.from(JSON.stringify(owner));

function flush(path: string): void {
  const file = openSync(path, "r");
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}
