/**
 * Encrypts secrets on disk with AES-256-GCM. The key is in a separate file in the same folder. A copy of the data file
 * alone reveals nothing, but root can read both files.
 */
import { createCipheriv, createDecipheriv, randomBytes } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { z } from "zod";
import { writeOwn } from "@trunkline/config";

export const sealedSchema = z.strictObject({ nonce: z.string(), sealed: z.string(), tag: z.string() });
export type Sealed = z.output<typeof sealedSchema>;

const cipher = "aes-256-gcm";
const keyBytes = 32;
/** Length of the nonce that NIST SP 800-38D, 5.2.1.1, recommends for GCM. */
const nonceBytes = 12;

export class Seals {
  readonly #keyFile: string;

  constructor(keyFile: string) {
    this.#keyFile = keyFile;
  }

  /** @param owner identifies the entry, so that a secret copied to another entry cannot be decrypted. */
  seal(secret: string, owner: readonly string[]): Sealed {
    const nonce = randomBytes(nonceBytes);
    const sealing = createCipheriv(cipher, this.#key(), nonce).setAAD(boundTo(owner));
    const sealed = Buffer.concat([sealing.update(secret, "utf8"), sealing.final()]);
    return { nonce: text(nonce), sealed: text(sealed), tag: text(sealing.getAuthTag()) };
  }

  open({ nonce, sealed, tag }: Sealed, owner: readonly string[]): string {
    const opening = createDecipheriv(cipher, this.#key(), bytes(nonce)).setAAD(boundTo(owner)).setAuthTag(bytes(tag));
    return Buffer.concat([opening.update(bytes(sealed)), opening.final()]).toString("utf8");
  }

  #key(): Buffer {
    if (!existsSync(this.#keyFile)) writeOwn(this.#keyFile, text(randomBytes(keyBytes)));
    return bytes(readFileSync(this.#keyFile, "utf8"));
  }
}

const boundTo = (owner: readonly string[]): Buffer => Buffer.from(JSON.stringify(owner));
const text = (data: Buffer): string => data.toString("base64");
const bytes = (data: string): Buffer => Buffer.from(data, "base64");

export function jsonOf(content: string): unknown {
  try {
    return JSON.parse(content);
  } catch {
    return undefined;
  }
}
