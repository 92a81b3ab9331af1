import { X509Certificate } from "node:crypto";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { writeOwn } from "@trunkline/config";
import { startTimeOf } from "@trunkline/store";
import type { AssembleOptions } from "./assemble.ts";
import { announcementFile } from "../access/announced.ts";
import { localTokenFile } from "../access/running-service.ts";
import type { Announcement } from "../access/announced.ts";

/**
 * Files written by this process. A second process that cannot use the folder must not delete the files of the first.
 */
const written = new Map<string, string>();

export function writeLocalToken(folder: string, secret: string): void {
  writeAnnounced(localTokenFile(folder), `${secret}\n`);
}

export const fingerprintOf = (tls: AssembleOptions["tls"]): string | null =>
  tls === undefined ? null : new X509Certificate(tls.cert).fingerprint256;

/** @param certificate fingerprint. Null for plain HTTP. */
export function announceFile(folder: string, url: string, certificate: string | null): void {
  const announcement: Announcement = { pid: process.pid, started: startTimeOf(process.pid) ?? "", url, certificate };
  writeAnnounced(announcementFile(folder), `${JSON.stringify(announcement)}\n`);
}

function writeAnnounced(path: string, text: string): void {
  writeOwn(path, text);
  written.set(path, text);
}

export function forgetAnnouncement(folder: string): void {
  for (const file of [localTokenFile(folder), announcementFile(folder)]) {
    const text = written.get(file);
    if (text !== undefined && existsSync(file) && readFileSync(file, "utf8") === text) rmSync(file, { force: true });
    written.delete(file);
  }
}
