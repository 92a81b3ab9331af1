import { existsSync, mkdirSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { LabContext } from "../context.ts";
import { BUILD_TIMEOUT_MS } from "../limits.ts";
import { run } from "../process/run.ts";
import { inBuildNamespace } from "./namespaces.ts";

/** Compiles host/NAME.c, unless the lab has the program already. Returns its path. */
export async function ensureProgram({ plan, signal }: LabContext, name: string): Promise<string> {
  const path = join(plan.folder, "host", name);
  if (existsSync(path)) return path;
  mkdirSync(dirname(path), { recursive: true });
  const source = fileURLToPath(new URL(`../../host/${name}.c`, import.meta.url));
  const compile = ["gcc", "-O2", "-o", `${path}.new`, source];
  await run(inBuildNamespace(plan, compile), { signal, timeoutMs: BUILD_TIMEOUT_MS });
  renameSync(`${path}.new`, path);
  return path;
}
