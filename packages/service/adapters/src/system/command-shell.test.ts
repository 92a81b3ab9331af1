import { describe, expect, it } from "vitest";
import { commandShell } from "./command-shell.ts";

const shell = commandShell("h1", []);

describe("a caller that needs only the first line", () => {
  it("gets the whole line while the command still runs", async () => {
    const abortController = new AbortController();
    const command = ["sh", "-c", "printf fir; sleep 0.05; echo st; exec sleep 600"];
    const answer = await shell.run(command, {
      timeoutMs: 600_000,
      signal: abortController.signal,
      needsFirstLineOnly: true,
    });
    abortController.abort();
    expect(answer).toEqual({ status: 0, stdout: "first\n", stderr: "" });
  });

  it("gets the status and the error of a command that prints no line", async () => {
    const options = { timeoutMs: 60_000, signal: new AbortController().signal, needsFirstLineOnly: true };
    const answer = await shell.run(["sh", "-c", "echo refused >&2; exit 3"], options);
    expect(answer).toEqual({ status: 3, stdout: "", stderr: "refused\n" });
  });
});
