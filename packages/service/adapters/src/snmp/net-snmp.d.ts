/** Types for the used part of the npm package net-snmp, which has none. */

declare module "net-snmp" {
  export interface Varbind {
    readonly oid: string;
    readonly type: number;
    readonly value: unknown;
  }

  export interface SessionOptions {
    readonly port: number;
    readonly transport: "udp4" | "udp6";
    readonly version?: number;
    readonly retries: number;
    readonly timeout: number;
    readonly context?: string;
  }

  export interface User {
    readonly name: string;
    readonly level: number;
    readonly authProtocol?: number;
    readonly authKey?: string;
    readonly privProtocol?: number;
    readonly privKey?: string;
  }

  export interface Session {
    get(oids: readonly string[], answer: (error: Error | null, varbinds?: readonly Varbind[]) => void): void;
    getBulk(
      oids: readonly string[],
      nonRepeaters: number,
      maxRepetitions: number,
      answer: (error: Error | null, varbinds?: readonly (readonly Varbind[])[]) => void,
    ): void;
    on(event: "error", listener: (error: Error) => void): void;
    close(): void;
    /** SNMP v3: engine data that the agent sends without authentication. */
    readonly msgSecurityParameters?: unknown;
  }

  export function createSession(address: string, community: string, options: SessionOptions): Session;
  export function createV3Session(address: string, user: User, options: SessionOptions): Session;

  export class RequestTimedOutError extends Error {}
  export class RequestFailedError extends Error {}
  export class ResponseInvalidError extends Error {}

  export const Version2c: number;
  export const SecurityLevel: Readonly<Record<"noAuthNoPriv" | "authNoPriv" | "authPriv", number>>;
  export const AuthProtocols: Readonly<Record<"md5" | "sha" | "sha224" | "sha256" | "sha384" | "sha512", number>>;
  export const PrivProtocols: Readonly<Record<"des" | "aes" | "aes256b" | "aes256r", number>>;
  export const ObjectType: Readonly<Record<"Counter64" | "NoSuchObject" | "NoSuchInstance" | "EndOfMibView", number>>;
}
