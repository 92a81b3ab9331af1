/** Runs a function with a time limit. `runInContext` can interrupt an endless loop in the same thread. */
import { createContext, runInContext } from "node:vm";

const timeout = "ERR_SCRIPT_EXECUTION_TIMEOUT";

export function isDoneWithin(limitMs: number, work: () => void): boolean {
  try {
    runInContext("work()", createContext({ work }), { timeout: limitMs });
    return true;
  } catch (error) {
    // Errors of another context are not instances of this context's `Error`.
    if (typeof error === "object" && error !== null && Reflect.get(error, "code") === timeout) return false;
    throw error;
  }
}
