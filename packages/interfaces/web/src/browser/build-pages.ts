/** Builds the pages before the browser tests, so that they do not test an earlier build. */
import { join } from "node:path";

export async function setup(): Promise<void> {
  const { build } = await import("vite");
  // Vitest sets NODE_ENV to "test", which would include React's development build.
  const { NODE_ENV: before } = process.env;
  process.env["NODE_ENV"] = "production";
  try {
    await build({ root: join(import.meta.dirname, "../.."), logLevel: "warn" });
  } finally {
    process.env["NODE_ENV"] = before;
  }
}
