/**
 * OpenID Connect login by the authorization code flow with PKCE (OpenID Connect Core 1.0, section 3.1; RFC 7636). The
 * browser keeps the login's state, so a stolen code is useless without that browser.
 */
import { TrunklineError, messageOf } from "@trunkline/model";
import type { Clock, LoginProvider, ProviderClaims, StartedLogin } from "@trunkline/ports";
import type * as OpenIdClient from "openid-client";
import type { ClientAuth, Configuration } from "openid-client";
import { z } from "zod";
import type { ServiceConfig } from "@trunkline/config";
import { readTextFile } from "@trunkline/config";
import { claimOf, sharedLimits } from "@trunkline/ports";

const limits = {
  /** Timeout for the provider's replies, and lifetime of its cached settings. */
  providerAnswerMs: 10_000,
  providerKnownMs: 3_600_000,
} as const;

export type ProviderConfig = NonNullable<ServiceConfig["login"]["oidc"]>;

const pendingShape = z.strictObject({
  state: z.string(),
  nonce: z.string(),
  verifier: z.string(),
  returnTo: z.url(),
});

export class OpenIdProvider implements LoginProvider {
  readonly name: string;
  readonly #config: ProviderConfig;
  readonly #clock: Clock;
  #known: { readonly configuration: Promise<Configuration>; readonly sinceMs: number } | undefined;

  constructor(config: ProviderConfig, clock: Clock) {
    this.name = config.name;
    this.#config = config;
    this.#clock = clock;
  }

  async begin(returnTo: string): Promise<StartedLogin> {
    const client = await import("openid-client");
    const configuration = await this.#discovered();
    const pending = {
      state: client.randomState(),
      nonce: client.randomNonce(),
      verifier: client.randomPKCECodeVerifier(),
      returnTo,
    };
    const url = client.buildAuthorizationUrl(configuration, {
      redirect_uri: returnTo,
      scope: this.#config.scopes,
      state: pending.state,
      nonce: pending.nonce,
      code_challenge: await client.calculatePKCECodeChallenge(pending.verifier),
      code_challenge_method: "S256",
    });
    return { url: url.href, pending: Buffer.from(JSON.stringify(pending)).toString("base64url") };
  }

  async finish(text: string, answer: Readonly<Record<string, string>>): Promise<ProviderClaims> {
    const { state, nonce, verifier, returnTo } = pendingIn(text);
    const client = await import("openid-client");
    const configuration = await this.#discovered();
    const url = new URL(returnTo);
    for (const [name, value] of Object.entries(answer)) url.searchParams.set(name, value);
    try {
      const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier, idTokenExpected: true };
      const tokens = await client.authorizationCodeGrant(configuration, url, checks);
      const claims = tokens.claims();
      if (claims === undefined) throw new TrunklineError("auth.invalid", "the provider sent no ID token");
      const person = { issuer: claims.iss, subject: claims.sub, claims };
      const { nameClaim, roleClaim } = this.#config;
      if ([nameClaim, roleClaim].every((name) => claimOf(claims, name) !== undefined)) return person;
      return await withUserInfo(client, configuration, tokens.access_token, person);
    } catch (error) {
      throw refusalOf(error);
    }
  }

  /** Reads the provider's settings and the client secret again after `providerKnownMs`, because both can change. */
  async #discovered(): Promise<Configuration> {
    const nowMs = this.#clock.nowMs();
    if (this.#known === undefined || nowMs - this.#known.sinceMs > limits.providerKnownMs) {
      const known = { configuration: this.#discover(), sinceMs: nowMs };
      this.#known = known;
      known.configuration.catch(() => {
        if (this.#known === known) this.#known = undefined;
      });
    }
    return await this.#known.configuration;
  }

  async #discover(): Promise<Configuration> {
    const client = await import("openid-client");
    const { issuer, clientId, clientSecretFile } = this.#config;
    const secret =
      clientSecretFile === undefined
        ? undefined
        : readTextFile(clientSecretFile, "login.provider-failed", sharedLimits.secretFileBytes).trim();
    const server = new URL(issuer);
    try {
      return await client.discovery(server, clientId, secret, authenticationBy(client, secret), {
        timeout: limits.providerAnswerMs / 1_000,
        // Checks the ID token's signature, although TLS would be sufficient by the standard.
        execute: [
          client.enableNonRepudiationChecks,
          ...(server.protocol === "http:" ? [client.allowInsecureRequests] : []),
        ],
      });
    } catch (cause) {
      throw failed(cause);
    }
  }
}

/**
 * Adds the claims of the UserInfo endpoint, which delivers claims requested by scope (OpenID Connect Core 1.0, 5.4).
 * Signed values in the ID token take precedence. If UserInfo fails, the ID token alone may suffice.
 */
async function withUserInfo(
  client: typeof OpenIdClient,
  configuration: Configuration,
  accessToken: string,
  person: ProviderClaims,
): Promise<ProviderClaims> {
  if (configuration.serverMetadata().userinfo_endpoint === undefined) return person;
  try {
    const more = await client.fetchUserInfo(configuration, accessToken, person.subject);
    return { ...person, claims: { ...more, ...person.claims } };
  } catch (error) {
    return { ...person, problem: `the provider's UserInfo could not be read: ${wordsOf(error)}` };
  }
}

/** Uses the provider's supported method. The default is the header (OpenID Connect Discovery 1.0, section 3). */
function authenticationBy(client: typeof OpenIdClient, secret: string | undefined): ClientAuth {
  if (secret === undefined) return client.None();
  return (server, ...request) => {
    const takesBody = server.token_endpoint_auth_methods_supported?.includes("client_secret_post") === true;
    (takesBody ? client.ClientSecretPost(secret) : client.ClientSecretBasic(secret))(server, ...request);
  };
}

function pendingIn(text: string): z.output<typeof pendingShape> {
  try {
    return pendingShape.parse(JSON.parse(Buffer.from(text, "base64url").toString()));
  } catch (cause) {
    throw new TrunklineError("auth.invalid", "this login was not started on this server, or it has expired", { cause });
  }
}

const failed = (cause: unknown): TrunklineError =>
  cause instanceof TrunklineError
    ? cause
    : new TrunklineError("login.provider-failed", `the OpenID provider could not be used: ${wordsOf(cause)}`, {
        cause,
      });

/** Errors caused by the provider or the configuration, not by the individual login. */
const notThisLogin = new Set([
  "OAUTH_TIMEOUT",
  "OAUTH_RESPONSE_IS_NOT_JSON",
  "OAUTH_RESPONSE_IS_NOT_CONFORM",
  "OAUTH_MISSING_SERVER_METADATA",
  "OAUTH_INVALID_SERVER_METADATA",
]);

function refusalOf(error: unknown): TrunklineError {
  const fields = new Map<string, unknown>(Object.entries(error instanceof Error ? error : {}));
  const isFailure = error instanceof TypeError || notThisLogin.has(String(fields.get("code")));
  if (error instanceof TrunklineError || isFailure || fields.get("error") === "invalid_client") return failed(error);
  return new TrunklineError("auth.invalid", `the answer of the OpenID provider is not valid: ${wordsOf(error)}`, {
    cause: error,
    hint: "Log in again.",
  });
}

/** Returns the library's message and its cause, never a token. */
function wordsOf(error: unknown): string {
  const below = error instanceof Error && error.cause instanceof Error ? ` (${error.cause.message})` : "";
  return `${messageOf(error)}${below}`;
}
