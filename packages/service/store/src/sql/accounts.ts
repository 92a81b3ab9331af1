import type { Selectable } from "kysely";
import type { Role, Scope } from "@trunkline/model";
import type { Accounts, CredentialRecord, UserRecord } from "@trunkline/ports";
import { run } from "./access.ts";
import type { Access } from "./access.ts";
import { replace } from "./replace.ts";
import { sqlOf } from "./tables.ts";
import type { Tables } from "./tables.ts";

export class SqlAccounts implements Accounts {
  readonly #access: Access;

  constructor(access: Access) {
    this.#access = access;
  }

  async users(): Promise<readonly UserRecord[]> {
    const rows = await this.#access.all(sqlOf.selectFrom("user").selectAll().orderBy("name"));
    return rows.map(({ name, role, password_hash: passwordHash, created_at: createdAt }) => ({
      name,
      role: role as Role,
      passwordHash,
      createdAt,
    }));
  }

  async putUser({ name, role, passwordHash, createdAt }: UserRecord): Promise<void> {
    const row = { name, role, password_hash: passwordHash, created_at: createdAt };
    await this.#access.write(() => run(replace("user", ["name"], row)));
  }

  async removeUser(name: string): Promise<void> {
    await this.#access.write(() => run(sqlOf.deleteFrom("user").where("name", "=", name)));
  }

  async credentials(): Promise<readonly CredentialRecord[]> {
    const query = sqlOf.selectFrom("credential").selectAll().orderBy("created_at").orderBy("id");
    return (await this.#access.all(query)).map(toCredential);
  }

  async findCredential(secretHash: string): Promise<CredentialRecord | undefined> {
    const query = sqlOf.selectFrom("credential").selectAll().where("secret_hash", "=", secretHash);
    const [row] = await this.#access.all(query);
    return row === undefined ? undefined : toCredential(row);
  }

  /** Replaces the credential with the same ID. Fails if another credential has the same secret. */
  async putCredential(credential: CredentialRecord): Promise<void> {
    await this.#access.write(() => run(replace("credential", ["id"], rowOf(credential))));
  }

  async removeCredential(id: string): Promise<void> {
    await this.#access.write(() => run(sqlOf.deleteFrom("credential").where("id", "=", id)));
  }
}

const rowOf = (credential: CredentialRecord): Selectable<Tables["credential"]> => ({
  id: credential.id,
  kind: credential.kind,
  actor: credential.actor,
  role: credential.role,
  secret_hash: credential.secretHash,
  created_at: credential.createdAt,
  expires_at: credential.expiresAt,
  scopes: credential.scopes?.join(" ") ?? null,
});

const toCredential = (row: Selectable<Tables["credential"]>): CredentialRecord => ({
  id: row.id,
  kind: row.kind as CredentialRecord["kind"],
  actor: row.actor,
  role: row.role as Role,
  secretHash: row.secret_hash,
  createdAt: row.created_at,
  expiresAt: row.expires_at,
  ...(row.scopes === null ? {} : { scopes: row.scopes.split(" ") as Scope[] }),
});
