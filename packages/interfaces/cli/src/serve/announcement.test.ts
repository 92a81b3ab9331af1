import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { announcementFile } from "../access/announced.ts";
import { localTokenFile } from "../access/running-service.ts";
import { announceFile, forgetAnnouncement, writeLocalToken } from "./announcement.ts";

it("a controller removes its own token and address from the state folder, but not those of another process", () => {
  const folder = mkdtempSync(join(tmpdir(), "tl-announcement-"));
  try {
    writeFileSync(localTokenFile(folder), "of another one\n");
    forgetAnnouncement(folder);
    expect(readdirSync(folder)).toEqual(["local-token"]);

    writeLocalToken(folder, "ours");
    announceFile(folder, "http://127.0.0.1:8440", null);
    writeFileSync(announcementFile(folder), "of another one");
    forgetAnnouncement(folder);
    expect(readdirSync(folder)).toEqual(["service.json"]);
    expect(readFileSync(announcementFile(folder), "utf8")).toBe("of another one");
  } finally {
    rmSync(folder, { recursive: true });
  }
});
