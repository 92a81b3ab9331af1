/** Exchanges the logins of a state folder with a shared database or a backup. Secrets stay sealed on the way. */
import { isDeepStrictEqual } from "node:util";
import type { SharedLogins, StoredLogin } from "@trunkline/ports";
import { managerLogins } from "../managers/manager-file.ts";
import { switchLogins } from "../physical-switch/switch-registry.ts";
import { powerLogins } from "../power/accounts.ts";
import { jsonOf } from "../system/json-of.ts";
import { LoginFile } from "./login-file.ts";
import type { LoginKind, LoginRecord } from "./login-file.ts";

/** A secret that the key of the state folder cannot decrypt. */
export interface UnreadableSecret {
  readonly what: string;
  /** The commands that store the secret again. */
  readonly fix: string;
}

const kinds: readonly LoginKind<unknown>[] = [powerLogins, switchLogins, managerLogins];

export class AllLogins {
  readonly #files: readonly LoginFile<unknown>[];

  constructor(folder: string) {
    this.#files = kinds.map((kind) => new LoginFile(folder, kind));
  }

  list(): readonly StoredLogin[] {
    return this.#files.flatMap((file) => file.records().map((record) => storedOf(file, record)));
  }

  removeOldFiles(): void {
    for (const file of this.#files) file.removeOldFiles();
  }

  /** Sends the changes of this state folder to the database, and takes over those of the other controllers. */
  async share(database: SharedLogins): Promise<void> {
    const stored = await database.logins();
    for (const file of this.#files)
      for (const { own, other } of pairsOf(file, stored)) {
        const step = stepFor(file, own, other);
        if (step === "send" && own !== undefined) {
          await database.shareLogin(storedOf(file, own));
          file.replace({ ...own, state: "shared" }, own);
        } else if (step === "take" && other !== undefined) take(file, other, own);
      }
  }

  /** Adds the logins of a backup that the state folder lacks. Its own logins are newer, and stay if they can be used. */
  restore(stored: readonly StoredLogin[]): void {
    for (const file of this.#files)
      for (const { own, other } of pairsOf(file, stored))
        if (other !== undefined && (own === undefined || (isLocked(file, own) && !isLocked(file, other))))
          take(file, other, own);
  }

  /** @param shared the logins of the database, which a controller with another key does not take over. */
  unreadable(shared: readonly StoredLogin[] = []): readonly UnreadableSecret[] {
    return this.#files.flatMap((file) =>
      pairsOf(file, shared).flatMap(({ own, other }) => {
        const newest = own?.state === "changed" ? own : (other ?? own);
        const entry = file.kind.entry.safeParse(jsonOf(newest?.content?.entry ?? ""));
        if (newest === undefined || !entry.success || !isLocked(file, newest)) return [];
        return { what: `the ${file.kind.noun} ${newest.name}`, fix: file.kind.enterAgain(newest.name, entry.data) };
      }),
    );
  }
}

function stepFor(
  file: LoginFile<unknown>,
  own: LoginRecord | undefined,
  other: StoredLogin | undefined,
): "send" | "take" | undefined {
  if (other === undefined) return "send";
  if (own === undefined) return "take";
  // A controller with another key must not replace a working login by one that it cannot use itself.
  if (isLocked(file, own) !== isLocked(file, other) && own.state !== "changed")
    return isLocked(file, own) ? "take" : undefined;
  // Before 0.5.0, an administrator may have changed a login without copying its file to the other controllers.
  const hasNewerFile = own.state === "imported" && (own.oldFileMs ?? 0) > (other.oldFileMs ?? Infinity);
  if (own.state === "changed" || hasNewerFile) return "send";
  return own.state === "imported" || !isDeepStrictEqual(own.content, other.content) ? "take" : undefined;
}

const isLocked = (file: LoginFile<unknown>, login: Pick<StoredLogin, "name" | "content">): boolean =>
  login.content !== null && file.open(login) === undefined;

const take = (file: LoginFile<unknown>, { name, content }: StoredLogin, own: LoginRecord | undefined): void =>
  file.replace({ name, content, state: "shared" }, own ?? null);

const storedOf = ({ kind: { kind } }: LoginFile<unknown>, { name, content, oldFileMs }: LoginRecord): StoredLogin => ({
  kind,
  name,
  content,
  oldFileMs,
});

function pairsOf(file: LoginFile<unknown>, stored: readonly StoredLogin[]) {
  const own = new Map(file.records().map((record) => [record.name, record]));
  const others = new Map(stored.filter(({ kind }) => kind === file.kind.kind).map((login) => [login.name, login]));
  return [...new Set([...own.keys(), ...others.keys()])].map((name) => ({
    own: own.get(name),
    other: others.get(name),
  }));
}
