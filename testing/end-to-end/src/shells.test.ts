/** Real shells complete names from a controller, including names with special characters. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { isInstalled } from "./testing/is-installed.fixture.ts";
import { Terminal } from "./testing/terminal.fixture.ts";
import { version } from "../../../packages/interfaces/cli/src/version.ts";
import type { Shell } from "../../../packages/interfaces/cli/src/completion/scripts.ts";

const vms = ["web-1", "my vm's $1", "a:b", "u@v"];
const answers: Readonly<Record<string, unknown>> = {
  "/api/v1/vms": { items: vms.map((name) => ({ name, host: "h1", power: "running" })), nextCursor: null },
  "/api/v1/hosts": { items: [{ name: "left", reach: { kind: "ok" }, maintenance: "no" }] },
};
const controller = createServer(({ url = "" }, response) => {
  const { pathname, searchParams } = new URL(url, "http://localhost");
  const { items, ...rest } = answers[pathname] as { readonly items: readonly { readonly name: string }[] };
  const found = items.filter(({ name }) => name.includes(searchParams.get("name") ?? ""));
  response.writeHead(200, { "trunkline-version": version }).end(JSON.stringify({ ...rest, items: found }));
});
const folder = mkdtempSync(join(tmpdir(), "trunkline-completion-"));
let env: NodeJS.ProcessEnv;

beforeAll(async () => {
  await new Promise<void>((resolve) => controller.listen(0, "127.0.0.1", resolve));
  symlinkSync(fileURLToPath(new URL("../../../trunkline", import.meta.url)), join(folder, "trunkline"));
  writeFileSync(join(folder, "a-file"), "");
  env = {
    HOME: folder,
    PATH: `${folder}:${process.env["PATH"]}`,
    TERM: "xterm",
    TRUNKLINE_URL: `http://127.0.0.1:${(controller.address() as AddressInfo).port}`,
  };
});
afterAll(() => {
  controller.close();
  rmSync(folder, { recursive: true, force: true });
});

describe.each<[Shell, string, string, string]>([
  ["bash", "bash --norc --noprofile -i", "source <(trunkline completion bash)", String.raw`my\ vm\'s\ \$1 `],
  [
    "zsh",
    "zsh -f -i",
    "autoload -U compinit; compinit -u -D; source <(trunkline completion zsh)",
    String.raw`my\ vm\'s\ \$1 `,
  ],
  ["fish", "fish --no-config -i", "trunkline completion fish | source", String.raw`my\ vm\'s\ \$1 `],
])("%s", (shell, command, setup, quoted) => {
  it.skipIf(!isInstalled(shell))(
    `completes names and quotes them (${isInstalled(shell) ? "installed" : "not installed"})`,
    async () => {
      const terminal = new Terminal(command, env);
      try {
        await terminal.typed(`cd ${folder}; ${setup}; echo rea''dy\r`, "ready");
        await terminal.typed("trunkline migrate we\t", "migrate web-1 ");
        await terminal.typed("--to \t", "--to left ");
        await terminal.typed("--mode postc\t", "--mode postcopy ");
        await terminal.typed("\u0015trunkline migrate m\t", quoted);
        await terminal.typed('\u0015trunkline migrate "my\t', String.raw`"my vm's \$1" `);
        await terminal.typed("\u0015trunkline migrate a\t", "a:b ");
        await terminal.typed("\u0015trunkline migrate u@\t", "u@v ");
        await terminal.typed("\u0015trunkline batch run we\t", "web-1=");
        await terminal.typed("l\t", "left ");
        expect(await terminal.typed("\u0015trunkline --inventory a-\t", "a-file ")).toContain("--inventory a-file ");
      } finally {
        await terminal.closed();
      }
    },
    // From source, the program takes seconds to start.
    240_000,
  );
});

it("the completion prints nothing if no controller answers", () => {
  const ask = (url: string): unknown => {
    const options = { encoding: "utf8", env: { ...process.env, ...env, TRUNKLINE_URL: url } } as const;
    const { status, stdout, stderr } = spawnSync("trunkline", ["__complete", "zsh", "migrate", "we"], options);
    return { status, stdout, stderr };
  };
  expect(ask("http://127.0.0.1:1")).toEqual({ status: 0, stdout: "", stderr: "" });
  // This process accepts the connection, but cannot answer while it waits for the command.
  expect(ask(env["TRUNKLINE_URL"] ?? "")).toEqual({ status: 0, stdout: "", stderr: "" });
  expect(ask("nonsense")).toEqual({ status: 0, stdout: "", stderr: "" });
});
