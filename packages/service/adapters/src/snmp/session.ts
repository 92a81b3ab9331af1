/**
 * Sends read requests to one SNMP agent, one at a time. Only this file uses the npm package net-snmp, which is loaded
 * on first use.
 */
import { lookup } from "node:dns/promises";
import type { Session, Varbind } from "net-snmp";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { SnmpAccess } from "@trunkline/model";
import type { Value } from "./row.ts";

const limits = {
  /** Timeout for a reply. Many switches have slow processors. */
  snmpAnswerMs: 5_000,
} as const;

/** An object in a reply. Without a value, the agent has no object at or after this ID. */
export interface SentObject {
  readonly oid: string;
  readonly value?: Value;
}

/** Result of a request. Silence has many causes, which the caller must find. */
export type Answer =
  | { readonly kind: "objects"; readonly objects: readonly SentObject[] }
  | { readonly kind: "silence" }
  | { readonly kind: "error"; readonly status: string };

export interface AgentSession {
  get(oid: string, signal: AbortSignal): Promise<Answer>;
  next(oid: string, rows: number, signal: AbortSignal): Promise<Answer>;
  /** True if an SNMP v3 agent has sent its engine ID, which needs no valid user. */
  hasMetEngine(): boolean;
  close(): void;
}

export type SessionLevel = "authPriv" | "authNoPriv" | "noAuthNoPriv";

export type InTurn = (ask: () => Promise<Answer>) => Promise<Answer>;

export interface SessionOptions {
  readonly timeoutMs?: number;
  /** Lower than `authPriv` only to find out why an agent is silent. */
  readonly level?: SessionLevel;
  readonly inTurn?: InTurn;
}

const atOnce: InTurn = async (ask) => await ask();

export async function openSession(
  access: SnmpAccess,
  { timeoutMs = limits.snmpAnswerMs, level = "authPriv", inTurn = atOnce }: SessionOptions = {},
): Promise<AgentSession> {
  const snmp = await import("net-snmp");
  const place = await lookup(access.address).catch((error: unknown) => {
    throw refusal(access, error instanceof Error ? error : new Error(messageOf(error)));
  });
  const options = {
    port: access.port,
    transport: place.family === 6 ? ("udp6" as const) : ("udp4" as const),
    // Callers repeat requests themselves, with fewer rows.
    retries: 0,
    timeout: timeoutMs,
  };
  const { login } = access;
  const open = (): Session => {
    if (login.version === "2c")
      return snmp.createSession(place.address, login.community, { ...options, version: snmp.Version2c });
    const { user, authentication, privacy, context } = login;
    return snmp.createV3Session(
      place.address,
      {
        name: level === "noAuthNoPriv" ? "" : user,
        level: snmp.SecurityLevel[level],
        ...(level !== "noAuthNoPriv" && {
          authProtocol: snmp.AuthProtocols[authentication.protocol],
          authKey: authentication.passphrase,
        }),
        ...(level === "authPriv" && {
          privProtocol: snmp.PrivProtocols[privacy.protocol],
          privKey: privacy.passphrase,
        }),
      },
      { ...options, ...(context !== undefined && { context }) },
    );
  };
  const session = open();
  // A reply that cannot be decoded is ignored, and the request times out.
  session.on("error", () => undefined);

  const valueOf = ({ type, value }: Varbind): Value | undefined => {
    const { Counter64, NoSuchObject, NoSuchInstance, EndOfMibView } = snmp.ObjectType;
    if (type === NoSuchObject || type === NoSuchInstance || type === EndOfMibView) return undefined;
    if (value instanceof Uint8Array)
      return type === Counter64 ? BigInt(`0x0${Buffer.from(value).toString("hex")}`) : value;
    return typeof value === "number" || typeof value === "string" ? value : undefined;
  };
  const sent = (varbinds: readonly Varbind[]): Answer => ({
    kind: "objects",
    objects: varbinds.map((varbind) => {
      const value = valueOf(varbind);
      return { oid: varbind.oid, ...(value !== undefined && { value }) };
    }),
  });
  type Send = (answer: (error: Error | null, varbinds?: readonly Varbind[]) => void) => void;
  const ask = async (signal: AbortSignal, send: Send): Promise<Answer> =>
    await inTurn(async () => await askNow(signal, send));
  const askNow = async (signal: AbortSignal, send: Send): Promise<Answer> => {
    signal.throwIfAborted();
    return await new Promise<Answer>((resolve, reject) => {
      const stop = (): void => {
        reject(signal.reason as Error);
      };
      signal.addEventListener("abort", stop, { once: true });
      send((error, varbinds) => {
        signal.removeEventListener("abort", stop);
        if (error === null) resolve(sent(varbinds ?? []));
        else if (error instanceof snmp.RequestTimedOutError) resolve({ kind: "silence" });
        else if (error instanceof snmp.RequestFailedError) resolve({ kind: "error", status: error.message });
        else reject(refusal(access, error));
      });
    });
  };
  return {
    get: async (oid, signal) =>
      await ask(signal, (answer) => {
        session.get([oid], answer);
      }),
    next: async (oid, rows, signal) =>
      await ask(signal, (answer) => {
        session.getBulk([oid], 0, rows, (error, columns) => {
          answer(error, columns?.[0]);
        });
      }),
    hasMetEngine: () => session.msgSecurityParameters !== undefined,
    close: () => {
      session.close();
    },
  };
}

/** Explains user errors from the agent (RFC 3414, section 3.2) and errors that prevent sending. */
function refusal({ address, login }: SnmpAccess, error: Error): TrunklineError {
  const user = login.version === "3" ? login.user : "";
  const known = reports.find(({ said }) => said.test(error.message));
  if (known !== undefined)
    return new TrunklineError("switch.refused", `${address} ${known.means(user)}`, { hint: known.hint, cause: error });
  if (/digital envelope/.test(error.message))
    return new TrunklineError("usage.invalid", "DES is not available, because OpenSSL 3 no longer supports it", {
      hint: "Set AES for the user on the switch, and use --v3-priv-protocol aes.",
      cause: error,
    });
  const isUnknown = /ENOTFOUND|EAI_AGAIN/.test(error.message);
  return new TrunklineError(
    "switch.silent",
    isUnknown ? `the name ${address} cannot be resolved` : `${address} cannot be reached: ${error.message}`,
    { ...(isUnknown && { hint: "Check the name, or give the IP address." }), cause: error },
  );
}

const reports = [
  {
    said: /Unknown User Name/,
    means: (user: string) => `has no SNMP v3 user "${user}"`,
    hint: "Compare the name with the switch's configuration: show snmp user",
  },
  {
    said: /Wrong Digest|digest .* does not match/,
    means: (user: string) => `does not accept the authentication of "${user}"`,
    hint: "Check the passphrase in --v3-auth-file, and the protocol (--v3-auth-protocol) against: show snmp user",
  },
  {
    said: /Unsupported Security Level/,
    means: (user: string) => `does not allow "${user}" to use authentication and privacy together`,
    hint: "Enable both for the user on the switch: snmp-server user … auth sha … priv aes 128 …",
  },
  {
    said: /Decryption Error/,
    means: (user: string) => `cannot decrypt the requests of "${user}"`,
    hint: "Check the passphrase in --v3-priv-file, and the protocol (--v3-priv-protocol) against: show snmp user",
  },
  {
    said: /[Ff]ailed to decrypt/,
    means: (user: string) => `sends answers to "${user}" that cannot be decrypted with these protocols`,
    hint: "Compare --v3-auth-protocol and --v3-priv-protocol with: show snmp user",
  },
  {
    said: /time ?window/i,
    means: () => "reports inconsistent times, so its answers may be outdated or replayed",
    hint: "Check whether two devices have this address or the same SNMP engine ID: show snmp engineID",
  },
] as const;
