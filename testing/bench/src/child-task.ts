/**
 * Runs one task in a child process, so that its CPU time and memory are separate and no task profits from an earlier
 * one. `runInChild` starts the program, which must call `serveOneTask`.
 */
import { fork } from "node:child_process";
import { fileURLToPath } from "node:url";
import { TrunklineError, messageOf } from "@trunkline/model";

type Answer<Result> = { readonly result: Result } | { readonly failure: string };

export async function runInChild<Result>(
  program: URL,
  order: object,
  what: string,
  signal: AbortSignal,
): Promise<Result> {
  const child = fork(fileURLToPath(program), [], { execArgv: process.execArgv, signal });
  const failed = (why: string): TrunklineError =>
    new TrunklineError("lab.failed", `${what} failed: ${why}`, {
      hint: "Run the benchmark again. If the error persists, it is a defect.",
    });
  try {
    return await new Promise<Result>((resolve, reject) => {
      child.once("message", (answer: Answer<Result>) => {
        if ("failure" in answer) reject(failed(answer.failure));
        else resolve(answer.result);
      });
      child.once("error", reject);
      child.once("exit", () => {
        reject(failed("it ended without a result"));
      });
      child.send(order);
    });
  } finally {
    child.kill();
  }
}

export function serveOneTask(answer: (order: never) => unknown): void {
  process.once("message", (order: unknown) => {
    try {
      process.send?.({ result: answer(order as never) } satisfies Answer<unknown>);
    } catch (error) {
      process.send?.({ failure: messageOf(error) } satisfies Answer<unknown>);
    }
  });
  process.once("disconnect", () => process.exit());
}
