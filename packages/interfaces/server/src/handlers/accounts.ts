import { z } from "zod";
import { TrunklineError, mayAct } from "@trunkline/model";
import type { Role, Scope } from "@trunkline/model";
import type { CredentialRecord, UserRecord } from "@trunkline/ports";
import { addToken, isExpired, refuseTakenName } from "../auth/credentials.ts";
import { Logins } from "../auth/logins.ts";
import { hashOfSecret, hashOfPassword, isPassword, nobodysPassword } from "../auth/secrets.ts";
import type { HandlersOf, HandlerContext } from "../call.ts";
import { cursorOf, placeOf } from "../cursors.ts";
import { changesOf, secretChange } from "../changed-values.ts";
import { httpLimits } from "../limits.ts";
import { isFromProvider, providerLoginHandlers } from "./provider-login.ts";
import type { Caller } from "../auth/credentials.ts";
import { operations, scopeOf } from "@trunkline/api";
import type { OperationId } from "@trunkline/api";
import { findAuditEntries } from "../find-audit-entries.ts";

export function accountHandlers(context: HandlerContext): HandlersOf<"accounts" | "users" | "tokens" | "audit"> {
  const { clock, random, limits } = context;
  const { accounts, audit } = context.store;
  const nobodys = nobodysPassword();
  const hashes = new Hashing();
  const loginMs = limits.loginHours * 3_600_000;
  const logins = new Logins(context);
  let lastAddition: Promise<unknown> = Promise.resolve();
  /** Adds one account at a time, so that two requests cannot both find a name free. */
  const inTurn = async <Result>(add: () => Promise<Result>): Promise<Result> => {
    const turn = lastAddition.then(add);
    lastAddition = turn.catch(() => undefined);
    return await turn;
  };

  return {
    ...providerLoginHandlers(context, logins, refuseMore),
    "accounts.login": async ({ body, reply, note }) => {
      const user = (await accounts.users()).find(({ name }) => name === body.name);
      const hasPassword = user !== undefined && !isFromProvider(user);
      const isRight = await hashes.run(async () =>
        isPassword(body.password, hasPassword ? user.passwordHash : nobodys),
      );
      if (!hasPassword || !isRight) throw new TrunklineError("auth.invalid", "wrong username or password");
      note({ by: { actor: user.name, role: user.role } });
      return {
        status: 200,
        body: { ...callerBody(await logins.begin(reply, user.name, user.role, loginMs)), hasPassword },
      };
    },
    "accounts.login-by-token": async ({ body, reply, note }) => {
      const token = await accounts.findCredential(hashOfSecret(body.token));
      if (token?.kind !== "token" || isExpired(token, clock))
        throw new TrunklineError("auth.invalid", "the token is invalid or has expired");
      note({ subject: token.actor, by: token });
      if (token.scopes !== undefined)
        throw new TrunklineError(
          "auth.forbidden",
          `the token ${token.actor} is limited to the scopes ${token.scopes.join(", ")}`,
          {
            hint: "Web pages accept only tokens without scopes. Log in as a user or with another token.",
          },
        );
      const leftMs = token.expiresAt === null ? loginMs : Date.parse(token.expiresAt) - Date.parse(clock.timestamp());
      const login = await logins.begin(reply, token.actor, token.role, Math.min(loginMs, leftMs));
      return { status: 200, body: callerBody(login) };
    },
    "accounts.logout": async ({ caller, reply }) => {
      if (caller.kind === "login") await logins.end(caller.id);
      logins.forget(reply);
      return { status: 204, body: null };
    },
    "accounts.me": async ({ caller }) => {
      const user = (await accounts.users()).find(({ name }) => name === caller.actor);
      const hasPassword = caller.kind === "login" && user !== undefined && !isFromProvider(user);
      return { status: 200, body: { ...callerBody(caller), hasPassword } };
    },
    "accounts.change-password": async ({ body, caller }) => {
      const user = (await accounts.users()).find(({ name }) => name === caller.actor);
      if (user === undefined || caller.kind !== "login" || isFromProvider(user))
        throw new TrunklineError(
          "request.invalid",
          "only users who logged in with a password can change their password",
        );
      const isRight = await hashes.run(async () => isPassword(body.password, user.passwordHash));
      // Not `auth.invalid`, because the login itself is valid.
      if (!isRight) throw new TrunklineError("request.invalid", "the current password is wrong");
      const passwordHash = await hashes.run(async () => hashOfPassword(body.newPassword));
      await accounts.putUser({ ...user, passwordHash });
      await logins.endOf(user.name, caller.id);
      return { status: 204, body: null };
    },
    "users.list": async () => ({ status: 200, body: { items: (await accounts.users()).map(userBody) } }),
    "users.add": async ({ body: { name, role, password }, note }) => {
      const passwordHash = await hashes.run(async () => hashOfPassword(password));
      const user: UserRecord = { name, role, passwordHash, createdAt: clock.timestamp() };
      await inTurn(async () => {
        await refuseMore();
        await refuseTakenName(accounts, name);
        await accounts.putUser(user);
      });
      note({ changes: changesOf({}, { role }) });
      return { status: 201, body: userBody(user) };
    },
    "users.change": async ({ params: { name }, body: { role, password }, note }) => {
      const user = (await accounts.users()).find((one) => one.name === name);
      if (user === undefined) throw unknown("user", name);
      if (isFromProvider(user))
        throw new TrunklineError("request.invalid", `the OpenID provider sets the role and password of ${name}`, {
          hint: "Change them at the provider.",
        });
      if (role !== undefined && role !== "admin") await refuseLastAdmin(user.role, name);
      const passwordHash =
        password === undefined ? user.passwordHash : await hashes.run(async () => hashOfPassword(password));
      const changed = { ...user, role: role ?? user.role, passwordHash };
      await accounts.putUser(changed);
      const changes = changesOf({ role: user.role }, { role: changed.role });
      note({ changes: password === undefined ? changes : [...changes, secretChange("password")] });
      await logins.endOf(name);
      return { status: 200, body: userBody(changed) };
    },
    "users.remove": async ({ params: { name }, note }) => {
      const user = (await accounts.users()).find((one) => one.name === name);
      if (user === undefined) throw unknown("user", name);
      if (!isFromProvider(user)) await refuseLastAdmin(user.role, name);
      await accounts.removeUser(name);
      note({ changes: changesOf({ role: user.role }, {}) });
      await logins.endOf(name);
      return { status: 204, body: null };
    },
    "tokens.list": async () => ({ status: 200, body: { items: (await tokens()).map(tokenBody) } }),
    "tokens.add": async ({ body: { name, role, expiresInDays, scopes }, note }) => {
      refuseUselessScopes(role, scopes);
      const livesMs = expiresInDays === undefined ? null : expiresInDays * 86_400_000;
      const spec = { actor: name, role, livesMs, scopes };
      const { secret, record } = await inTurn(async () => {
        await refuseMore();
        return await addToken(accounts, spec, clock, random);
      });
      note({ changes: changesOf({}, tokenValues(record)) });
      return { status: 201, body: { token: tokenBody(record), secret } };
    },
    "tokens.remove": async ({ params: { name }, note }) => {
      const token = (await tokens()).find(({ actor }) => actor === name);
      if (token === undefined) throw unknown("token", name);
      if (token.scopes === undefined) await refuseLastAdmin(token.role, name);
      await logins.end(token.id);
      note({ changes: changesOf(tokenValues(token), {}) });
      await logins.endOf(name);
      return { status: 204, body: null };
    },
    "audit.list": async ({ query: { limit, cursor, order, after = 0, since, until, words } }) => {
      const span = {
        ...(since === undefined ? {} : { since: new Date(since) }),
        ...(until === undefined ? {} : { until: new Date(until) }),
      };
      const place = cursor === undefined ? undefined : placeOf(cursor, cursorShapes[order])[1];
      const read = async (from: number | undefined, count: number) =>
        order === "newest" ? await audit.page(from, count, span) : await audit.since(from ?? after, count, span);
      const { items, last } = await findAuditEntries(read, { place, limit, words });
      const nextCursor = last === undefined ? null : cursorOf([order === "newest" ? "audit" : "audit-on", last]);
      return { status: 200, body: { items, nextCursor } };
    },
  };

  async function tokens(): Promise<readonly CredentialRecord[]> {
    return (await accounts.credentials()).filter(({ kind }) => kind === "token");
  }

  async function refuseMore(): Promise<void> {
    if ((await accounts.users()).length + (await tokens()).length >= httpLimits.accounts)
      throw new TrunklineError("request.invalid", `the limit of ${httpLimits.accounts} users and tokens is reached`, {
        hint: "Remove users or tokens that are not needed.",
      });
  }

  /**
   * Keeps at least one admin, because only admins can create admins. Accounts of a login provider do not count, because
   * they depend on the provider.
   */
  async function refuseLastAdmin(role: Role, name: string): Promise<void> {
    if (role !== "admin") return;
    const good = (await tokens()).filter((token) => token.scopes === undefined && !isExpired(token, clock));
    const own = (await accounts.users()).filter((user) => !isFromProvider(user));
    const others = [...own, ...good.map((token) => ({ ...token, name: token.actor }))];
    if (others.some((other) => other.role === "admin" && other.name !== name)) return;
    throw new TrunklineError("request.invalid", `${name} is the last admin`, {
      hint: "Give another user the admin role first.",
    });
  }
}

const tokenValues = ({ role, scopes, expiresAt }: CredentialRecord): object => ({ role, scopes, expires: expiresAt });

/** @throws request.invalid if the role allows no operation of a scope. */
function refuseUselessScopes(role: Role, scopes: readonly Scope[] = []): void {
  const ids = Object.keys(operations) as readonly OperationId[];
  const allowed = ids.filter((id) => operations[id].role !== "none" && mayAct(role, operations[id].role));
  const useless = scopes.find((scope) => scope !== "read" && !allowed.some((id) => scopeOf(id) === scope));
  if (useless === undefined) return;
  throw new TrunklineError("request.invalid", `the role ${role} allows nothing in the scope ${useless}`, {
    hint: "Choose a higher role, or leave this scope out.",
  });
}

const unknown = (what: string, name: string): TrunklineError =>
  new TrunklineError("account.unknown", `there is no ${what} named ${name}`);

const callerBody = ({ actor, role, kind, expiresAt, scopes }: Caller) => ({
  actor,
  role,
  kind,
  expiresAt,
  scopes,
});
const userBody = (user: UserRecord) => ({
  name: user.name,
  role: user.role,
  createdAt: user.createdAt,
  ...(isFromProvider(user) ? { isFromProvider: true as const } : {}),
});
const tokenBody = ({ id, actor, role, createdAt, expiresAt, scopes }: CredentialRecord) => ({
  id,
  name: actor,
  role,
  createdAt,
  expiresAt,
  scopes,
});

const cursorShapes = {
  newest: z.tuple([z.literal("audit"), z.int().min(0)]),
  oldest: z.tuple([z.literal("audit-on"), z.int().min(0)]),
} as const;

/** Limits parallel hashes. Each hash takes much memory and a thread, which moves also need. */
class Hashing {
  #running = 0;

  async run<T>(hash: () => Promise<T>): Promise<T> {
    if (this.#running >= httpLimits.hashesAtOnce)
      throw new TrunklineError("request.too-many", "too many logins are being checked at the same time", {
        details: { retryAfterS: 1 },
      });
    this.#running += 1;
    try {
      return await hash();
    } finally {
      this.#running -= 1;
    }
  }
}
