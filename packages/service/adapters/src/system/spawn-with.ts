import { spawn } from "node:child_process";
import type { ChildProcess, SpawnOptions } from "node:child_process";
import { createInterface } from "node:readline";
import type { Interface } from "node:readline";
import { Readable } from "node:stream";
import { wordsBehind } from "./command-prefix.ts";

export function spawnWith(prefix: readonly string[], command: readonly string[], options: SpawnOptions): ChildProcess {
  const [program = "", ...args] = wordsBehind(prefix, command);
  return spawn(program, args, options);
}

export function linesOf(stream: Readable | null): Interface {
  return createInterface({ input: stream ?? Readable.from([]) });
}
