import { X509Certificate } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import type { ServiceConfig } from "@trunkline/config";
import { commandLine, messageOf } from "@trunkline/model";
import { limits } from "../limits.ts";
import type { Finding } from "./finding.ts";

export interface Reader {
  readonly uid: number;
  readonly gid: number;
}

export function secretFindings(config: ServiceConfig, nowMs: number, reader?: Reader): readonly Finding[] {
  const { listen, store, login, alarms } = config;
  const files = [
    listen.tls?.keyFile,
    store?.passwordFile,
    store?.keyFile,
    login.oidc?.clientSecretFile,
    alarms.mail?.passwordFile,
    alarms.webhook?.tokenFile,
    alarms.alertmanager?.tokenFile,
  ].filter((file) => file !== undefined);
  return [
    ...(files.length === 0 ? [] : [filesFinding(files, reader)]),
    ...(listen.tls === undefined ? [] : [certificateFinding(listen.tls.certFile, nowMs)]),
  ];
}

/** Checks only the mode of the file, because the doctor may run as root and root can read everything. */
function mayRead({ uid, gid }: Reader, path: string): boolean {
  const file = statSync(path);
  const shift = file.uid === uid ? 6 : file.gid === gid ? 3 : 0;
  return uid === 0 || ((file.mode >> shift) & 4) !== 0;
}

function filesFinding(files: readonly string[], reader: Reader | undefined): Finding {
  const about = { area: "service", name: "secret files", isNeeded: false } as const;
  try {
    const closed = reader === undefined ? [] : files.filter((file) => !mayRead(reader, file));
    if (reader !== undefined && closed.length > 0)
      return {
        ...about,
        state: "missing",
        message: `the user of the service cannot read ${closed.join(", ")}`,
        consequence: "functions that need this file do not work",
        fix: `${commandLine`chgrp ${String(reader.gid)} ${closed}`} && ${commandLine`chmod g+r ${closed}`}`,
      };
    const open = files.filter((file) => (statSync(file).mode & 0o007) !== 0);
    if (open.length === 0) return { ...about, state: "ok", message: files.join(", ") };
    return {
      ...about,
      state: "degraded",
      message: `every user of this machine can read ${open.join(", ")}`,
      consequence: "other users could impersonate the controller",
      fix: commandLine`chmod o= ${open}`,
    };
  } catch (error) {
    const consequence = "functions that need this file do not work";
    return {
      ...about,
      state: "missing",
      message: messageOf(error),
      consequence,
      fix: "correct the path in the configuration file",
    };
  }
}

function certificateFinding(file: string, nowMs: number): Finding {
  const about = { area: "service", name: "certificate", isNeeded: false } as const;
  const fix = "renew the certificate; the running controller loads the new one automatically";
  try {
    const { subject, validTo } = new X509Certificate(readFileSync(file));
    const leftMs = Date.parse(validTo) - nowMs;
    const until = `${subject.replaceAll("\n", ", ")}, valid until ${new Date(validTo).toISOString()}`;
    if (leftMs > limits.certificateSoonMs) return { ...about, state: "ok", message: until };
    const consequence =
      leftMs > 0 ? "afterwards, browsers and commands refuse to connect" : "browsers and commands refuse to connect";
    return { ...about, state: leftMs > 0 ? "degraded" : "missing", message: until, consequence, fix };
  } catch (error) {
    const consequence = "trunkline serve cannot start with this file";
    return {
      ...about,
      state: "missing",
      message: `${file}: ${messageOf(error)}`,
      consequence,
      fix: "replace it by a PEM file",
    };
  }
}
