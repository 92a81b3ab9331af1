import { readFileSync } from "node:fs";
import { join } from "node:path";
import { startTimeOf } from "@trunkline/store";

/**
 * Address of a running service, in a file beside its journal. Commands can read this file without loading a database.
 * The start time of the process reveals a file that a dead process left.
 */
export interface Announcement {
  readonly pid: number;
  readonly started: string;
  readonly url: string;
  /** SHA-256 fingerprint. Null for plain HTTP. Commands then need neither the authority nor the name in the certificate. */
  readonly certificate?: string | null;
}

export const announcementFile = (folder: string): string => join(folder, "service.json");

export function announced(folder: string): Announcement | undefined {
  try {
    const announcement = JSON.parse(readFileSync(announcementFile(folder), "utf8")) as Announcement;
    return startTimeOf(announcement.pid) === announcement.started ? announcement : undefined;
  } catch {
    // The file is missing or incomplete. The journal also contains the address.
    return undefined;
  }
}
