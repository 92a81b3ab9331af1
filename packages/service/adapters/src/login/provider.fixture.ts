/**
 * A small OpenID provider on loopback. It has one confidential and one public client, supports PKCE, and signs with its
 * own key.
 */
import { createHash, generateKeyPairSync, randomUUID, sign } from "node:crypto";
import type { KeyObject } from "node:crypto";
import { createServer } from "node:http";
import type { IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";

export interface Signing {
  readonly key: KeyObject;
  readonly algorithm: string;
}

/** Differences from a valid token. */
export interface Falsified {
  readonly claims?: Readonly<Record<string, unknown>>;
  readonly key?: KeyObject;
  readonly algorithm?: "none";
  /** Claims that only the UserInfo endpoint reports. */
  readonly userInfo?: Readonly<Record<string, unknown>>;
}

export interface ProviderFixture extends AsyncDisposable {
  readonly issuer: string;
  /** A user logs in on the provider's page. @returns the parameters that the browser passes back to Trunkline. */
  approve(url: string, claims: Readonly<Record<string, unknown>>, falsified?: Falsified): Record<string, string>;
}

export const clientId = "trunkline";
/** ID of a client without a secret. */
const publicClientId = "public";
export const clientSecret = "a secret of the client";

const newKeys = () => generateKeyPairSync("ec", { namedCurve: "P-256" });
export const strangersKey = (): KeyObject => newKeys().privateKey;

interface Grant {
  readonly challenge: string;
  readonly redirectUri: string;
  readonly idToken: string;
  readonly userInfo: Readonly<Record<string, unknown>>;
}

/** @param atPage claims of the user who logs in on the provider's page. */
export async function startProvider(pageUser?: Readonly<Record<string, unknown>>): Promise<ProviderFixture> {
  const { privateKey, publicKey } = newKeys();
  const grants = new Map<string, Grant>();
  /** UserInfo by Authorization header. */
  const userInfoByHeader = new Map<string, Readonly<Record<string, unknown>>>();
  const approve: ProviderFixture["approve"] = (url, claims, falsified = {}) => {
    const request = new URL(url).searchParams;
    const code = randomUUID();
    const nowS = Math.floor(Date.now() / 1_000);
    const validClaims = {
      iss: issuer,
      aud: request.get("client_id"),
      iat: nowS,
      exp: nowS + 60,
      nonce: request.get("nonce"),
      ...claims,
    };
    const idToken = tokenOf({ ...validClaims, ...falsified.claims }, falsified.key ?? privateKey, falsified.algorithm);
    grants.set(code, {
      challenge: request.get("code_challenge") ?? "",
      redirectUri: request.get("redirect_uri") ?? "",
      idToken,
      userInfo: { sub: claims["sub"], ...falsified.userInfo },
    });
    return { code, state: request.get("state") ?? "" };
  };
  const server = createServer((request, response) => {
    const send = (status: number, body: object): void => {
      response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
    };
    const { pathname } = new URL(request.url ?? "/", issuer);
    switch (pathname) {
      case "/.well-known/openid-configuration":
        send(200, {
          issuer,
          authorization_endpoint: `${issuer}/authorize`,
          token_endpoint: `${issuer}/token`,
          userinfo_endpoint: `${issuer}/userinfo`,
          jwks_uri: `${issuer}/keys`,
          response_types_supported: ["code"],
          subject_types_supported: ["public"],
          id_token_signing_alg_values_supported: ["ES256"],
          code_challenge_methods_supported: ["S256"],
        });
        return;
      case "/keys":
        send(200, { keys: [{ ...publicKey.export({ format: "jwk" }), kid: "1", use: "sig", alg: "ES256" }] });
        return;
      case "/authorize": {
        const returnUrl = new URL(new URL(request.url ?? "/", issuer).searchParams.get("redirect_uri") ?? issuer);
        for (const [name, value] of Object.entries(approve(`${issuer}${request.url ?? ""}`, pageUser ?? {})))
          returnUrl.searchParams.set(name, value);
        response.writeHead(302, { location: returnUrl.href }).end();
        return;
      }
      case "/token":
        void redeem(request, grants).then((grant) => {
          if (grant === undefined) {
            send(400, { error: "invalid_grant" });
            return;
          }
          const token = randomUUID();
          userInfoByHeader.set(`Bearer ${token}`, grant.userInfo);
          send(200, { access_token: token, token_type: "Bearer", expires_in: 60, id_token: grant.idToken });
        });
        return;
      case "/userinfo": {
        const userInfo = userInfoByHeader.get(request.headers.authorization ?? "");
        send(userInfo === undefined ? 401 : 200, userInfo ?? {});
        return;
      }
      default:
        send(404, {});
    }
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    issuer,
    approve,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

/** Returns the grant once, and only if the client's secret and the PKCE verifier are correct. */
async function redeem(request: IncomingMessage, grants: Map<string, Grant>): Promise<Grant | undefined> {
  const form = new URLSearchParams(await text(request));
  const code = form.get("code") ?? "";
  const grant = grants.get(code);
  grants.delete(code);
  const challenge = createHash("sha256")
    .update(form.get("code_verifier") ?? "")
    .digest("base64url");
  const [name, secret] = Buffer.from(request.headers.authorization?.split(" ")[1] ?? "", "base64")
    .toString()
    .split(":")
    .map((part) => decodeURIComponent(part.replaceAll("+", " ")));
  const isClient = form.get("client_id") === publicClientId || (name === clientId && secret === clientSecret);
  const matchesRequest = grant?.challenge === challenge && grant.redirectUri === form.get("redirect_uri");
  return isClient && matchesRequest ? grant : undefined;
}

function tokenOf(claims: object, key: KeyObject, algorithm: "ES256" | "none" = "ES256"): string {
  const encode = (part: object): string => Buffer.from(JSON.stringify(part)).toString("base64url");
  const signed = `${encode({ alg: algorithm, kid: "1" })}.${encode(claims)}`;
  if (algorithm === "none") return `${signed}.`;
  return `${signed}.${sign("sha256", Buffer.from(signed), { key, dsaEncoding: "ieee-p1363" }).toString("base64url")}`;
}
