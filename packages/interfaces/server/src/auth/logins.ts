/**
 * Logins of browsers. Each login is a credential with its secret in a cookie. The end of a login also ends its event
 * streams and consoles.
 */
import type { FastifyReply } from "fastify";
import { assert } from "@trunkline/model";
import type { Role } from "@trunkline/model";
import type { HandlerContext } from "../call.ts";
import { cookieName } from "./caller.ts";
import { isExpired, mintCredential } from "./credentials.ts";
import type { Caller } from "./credentials.ts";

export class Logins {
  readonly #context: HandlerContext;
  readonly #cookie: {
    readonly path: "/";
    readonly httpOnly: true;
    readonly sameSite: "strict";
    readonly secure: boolean;
  };

  constructor(context: HandlerContext) {
    this.#context = context;
    this.#cookie = { path: "/", httpOnly: true, sameSite: "strict", secure: context.isSecure };
  }

  async begin(reply: FastifyReply | undefined, actor: string, role: Role, livesMs: number): Promise<Caller> {
    assert(reply !== undefined, "only a web server is asked for a login");
    const { clock, random, store } = this.#context;
    await this.#removeExpired();
    const { secret, record } = mintCredential({ kind: "login", actor, role, livesMs }, clock, random);
    await store.accounts.putCredential(record);
    // Set the cookie's `secure` flag also if a proxy provides TLS for the service.
    const secure = this.#cookie.secure || reply.request.protocol === "https";
    void reply.setCookie(cookieName, secret, { ...this.#cookie, secure, maxAge: Math.ceil(livesMs / 1000) });
    return record;
  }

  forget(reply: FastifyReply | undefined): void {
    void reply?.clearCookie(cookieName, this.#cookie);
  }

  /** Also ends tokens. */
  async end(credentialId: string): Promise<void> {
    const { store, hub, consoles } = this.#context;
    await store.accounts.removeCredential(credentialId);
    hub.endOf(new Set([credentialId]));
    consoles.endOf(new Set([credentialId]));
  }

  async endOf(name: string, butFor?: string): Promise<void> {
    const logins = (await this.#context.store.accounts.credentials()).filter(
      ({ kind, actor }) => kind === "login" && actor === name,
    );
    for (const { id } of logins) if (id !== butFor) await this.end(id);
  }

  async #removeExpired(): Promise<void> {
    const { clock, store } = this.#context;
    const logins = (await store.accounts.credentials()).filter(({ kind }) => kind === "login");
    for (const login of logins) if (isExpired(login, clock)) await store.accounts.removeCredential(login.id);
  }
}
