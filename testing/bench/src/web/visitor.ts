import { chromium } from "playwright-core";
import type { Browser, Page } from "playwright-core";
import { TrunklineError } from "@trunkline/model";
import { runCommand } from "../command.ts";
import { limits } from "../limits.ts";
import type { ServerProcess } from "../server-process.ts";

export async function startBrowser(signal: AbortSignal): Promise<Browser> {
  const names = ["chromium", "chromium-browser", "google-chrome"];
  const search = names.map((name) => `command -v ${name}`).join(" || ");
  const { stdout } = await runCommand(["sh", "-c", `${search} || true`], signal);
  if (stdout.trim() === "")
    throw new TrunklineError("usage.invalid", `none of ${names.join(", ")} is on the PATH`, {
      hint: "Install the distribution's chromium.",
    });
  return await chromium.launch({ executablePath: stdout.trim() });
}

export interface Visit extends AsyncDisposable {
  readonly page: Page;
}

export async function visit(browser: Browser, { url, token }: ServerProcess, script = ""): Promise<Visit> {
  const context = await browser.newContext({ baseURL: url, viewport: { width: 1_280, height: 800 } });
  context.setDefaultTimeout(limits.loadMs);
  await context.addInitScript(script);
  const answer = await context.request.post("/api/v1/login/token", { data: { token } });
  if (!answer.ok()) throw new TrunklineError("auth.invalid", `the login failed with status ${answer.status()}`);
  return {
    page: await context.newPage(),
    [Symbol.asyncDispose]: async () => {
      await context.close();
    },
  };
}
