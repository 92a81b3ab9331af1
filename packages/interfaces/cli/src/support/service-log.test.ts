import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { serviceLog } from "./service-log.ts";

it("leaves out the answers of webhooks, and keeps other lines", async () => {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-log-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const failed = "could not send alarms through webhook, trying again later: chat.example.org answered 404";
  writeFileSync(join(folder, "serve.log"), `${failed}: Cannot POST /hooks/SECRET\nkvm1 answered 500: busy\n`);
  expect(await serviceLog(folder)).toBe(`${failed}\nkvm1 answered 500: busy\n`);
});
