import { PassThrough } from "node:stream";
import { afterEach, expect, it, vi } from "vitest";
import { confirm } from "./confirm.ts";
import type { ConfirmOptions } from "./confirm.ts";

afterEach(() => {
  vi.restoreAllMocks();
});

async function answerWith(answer: string, isTTY = true, options: ConfirmOptions = {}): Promise<void> {
  const input = Object.assign(new PassThrough(), { isTTY });
  vi.spyOn(process, "stdin", "get").mockReturnValue(input as unknown as typeof process.stdin);
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  input.write(`${answer}\n`);
  await confirm(options, "Power off web1?");
}

it.each(["y", "yes", " YES "])("the answer %j confirms", async (answer) => {
  await expect(answerWith(answer)).resolves.toBeUndefined();
});

it.each(["", "n", "no", "why", "yesterday"])("the answer %j refuses", async (answer) => {
  await expect(answerWith(answer)).rejects.toThrow("not confirmed");
});

it("without a terminal or with --json, only --yes confirms", async () => {
  await expect(answerWith("y", false)).rejects.toThrow("needs a terminal");
  await expect(answerWith("y", true, { json: true })).rejects.toThrow("needs a terminal");
  await expect(answerWith("", false, { yes: true })).resolves.toBeUndefined();
});
