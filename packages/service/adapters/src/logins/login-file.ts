/**
 * Keeps the logins of one kind in the state folder, with sealed secrets. The file is read on every access, so a running
 * controller uses the changes of commands at once. all-logins.ts exchanges its records with the store.
 */
import { existsSync, readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { Seals, keyFileIn, writeOwn } from "@trunkline/config";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { StoredLogin } from "@trunkline/ports";
import { jsonOf } from "../system/json-of.ts";

export interface LoginKind<Entry> {
  /** Also names the files. */
  readonly kind: string;
  /** For messages, such as "power account". */
  readonly noun: string;
  /** The fields that are not secret. A secret cannot be decrypted once they were changed outside Trunkline. */
  readonly entry: z.ZodType<Entry>;
  /** Returns the commands that store the login again. */
  enterAgain(name: string, entry: Entry): string;
  /** Reads the file of versions before 0.5.0. @throws if it is damaged. */
  readOld(json: unknown): readonly OldLogin<Entry>[];
}

interface OldLogin<Entry> {
  readonly name: string;
  readonly entry: Entry;
  readonly secret: z.output<typeof oldSecretSchema>;
  readonly owner: readonly string[];
}

export const oldSecretSchema = z.object({ nonce: z.string(), sealed: z.string(), tag: z.string() });

const recordSchema = z.object({
  name: z.string(),
  content: z.object({ entry: z.string(), sealed: z.string() }).nullable(),
  /** `changed`: newer than the store. `imported`: from an old file, of which other controllers may have a copy. */
  state: z.enum(["changed", "imported", "shared"]),
  oldFileMs: z.number().optional(),
});
const fileSchema = z.object({ version: z.literal(1), logins: z.array(recordSchema) });

export type LoginRecord = z.output<typeof recordSchema>;

export class LoginFile<Entry> {
  readonly kind: LoginKind<Entry>;
  readonly #file: string;
  /** Path of the old files, without their endings. */
  readonly #old: string;
  readonly #seals: Seals;

  constructor(folder: string, kind: LoginKind<Entry>) {
    this.kind = kind;
    this.#file = join(folder, `${kind.kind}.logins.json`);
    this.#old = join(folder, kind.kind);
    this.#seals = new Seals(keyFileIn(folder));
  }

  /** @throws store.foreign, as do all other methods. */
  list(): ReadonlyMap<string, Entry> {
    const entries = this.records().flatMap(({ name, content }) => {
      if (content === null) return [];
      const entry = this.kind.entry.safeParse(jsonOf(content.entry));
      if (!entry.success) throw damaged(this.#file);
      return [[name, entry.data] as const];
    });
    return new Map(entries);
  }

  /** @returns undefined if there is no such login, or its secret cannot be decrypted. */
  secretOf(name: string): string | undefined {
    const record = this.records().find((one) => one.name === name);
    return record && this.open(record);
  }

  open({ name, content }: Pick<StoredLogin, "name" | "content">): string | undefined {
    return content === null ? undefined : this.#seals.open(content.sealed, [this.kind.kind, name, content.entry]);
  }

  set(name: string, entry: Entry, secret: string): void {
    this.replace({ name, content: this.#contentOf(name, entry, secret), state: "changed" });
  }

  /** Keeps a record of the removal, for the other controllers. @returns false if there is no such login. */
  remove(name: string): boolean {
    if (!this.list().has(name)) return false;
    this.replace({ name, content: null, state: "changed" });
    return true;
  }

  /** @param expected the record that the caller has read, or null for none. A record that has changed since then stays. */
  replace(record: LoginRecord, expected?: LoginRecord | null): void {
    const records = this.records();
    const at = records.findIndex(({ name }) => name === record.name);
    if (expected !== undefined && !isDeepStrictEqual(records[at] ?? null, expected)) return;
    this.#write(at < 0 ? [...records, record] : records.with(at, record));
  }

  records(): readonly LoginRecord[] {
    if (!existsSync(this.#file)) return this.#import([]);
    const parsed = fileSchema.safeParse(jsonOf(readFileSync(this.#file, "utf8")));
    if (!parsed.success) throw damaged(this.#file);
    return parsed.data.logins;
  }

  /** Only a controller removes them, because one with the old version may still run while a command imports them. */
  removeOldFiles(): void {
    this.#import(this.records());
    this.#seals.createKey();
    for (const ending of ["json", "key"]) rmSync(`${this.#old}.${ending}`, { force: true });
  }

  /** Adds the logins of the old file that have no record yet. */
  #import(known: readonly LoginRecord[]): readonly LoginRecord[] {
    const file = `${this.#old}.json`;
    if (!existsSync(file)) return known;
    const oldSeals = new Seals(`${this.#old}.key`);
    let old: readonly OldLogin<Entry>[];
    try {
      old = this.kind.readOld(jsonOf(readFileSync(file, "utf8")));
    } catch (cause) {
      throw damaged(file, cause);
    }
    const oldFileMs = statSync(file).mtimeMs;
    const added = old.filter(({ name }) => known.every((record) => record.name !== name));
    const records = added.map(({ name, entry, secret: { nonce, sealed, tag }, owner }): LoginRecord => {
      const secret = oldSeals.open([nonce, sealed, tag].join("."), owner);
      return { name, content: this.#contentOf(name, entry, secret), state: "imported", oldFileMs };
    });
    this.#write([...known, ...records]);
    return [...known, ...records];
  }

  /** @param secret undefined if it is lost. The entry then stays, so that Trunkline can ask for the secret. */
  #contentOf(name: string, fields: Entry, secret: string | undefined): LoginRecord["content"] {
    const entry = JSON.stringify(fields);
    return { entry, sealed: secret === undefined ? "" : this.#seals.seal(secret, [this.kind.kind, name, entry]) };
  }

  #write(logins: readonly LoginRecord[]): void {
    try {
      writeOwn(this.#file, `${JSON.stringify({ version: 1, logins }, null, 2)}\n`);
    } catch (cause) {
      throw new TrunklineError("store.failed", `could not write ${this.#file}: ${messageOf(cause)}`, { cause });
    }
  }
}

const damaged = (file: string, cause?: unknown): TrunklineError =>
  new TrunklineError("store.foreign", `${file} is damaged, or belongs to another version of Trunkline`, {
    hint: "Delete the file. With several controllers, the logins then return from the database. Otherwise, add them again.",
    cause,
  });
