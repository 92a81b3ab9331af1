/** Creates a temporary lab for a benchmark. `--lab NAME` uses an existing lab and keeps it. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { BenchOptions } from "./bench-result.ts";

export async function withLab<T>(
  { args, log, signal }: BenchOptions,
  work: (lab: Lab) => Promise<T>,
  topology = "two-hosts",
): Promise<T> {
  const borrowed = args["lab"];
  if (borrowed !== undefined) return await work(openLab(borrowed, { signal }));
  const name = `bench-${process.pid}`;
  try {
    await labUp({ name, topology, log, signal });
    return await work(openLab(name, { signal }));
  } finally {
    await labDown({ name, log });
  }
}

export async function withTopology<T>(
  options: BenchOptions,
  topology: object,
  work: (lab: Lab) => Promise<T>,
): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-bench-"));
  const file = join(folder, "topology.yaml");
  writeFileSync(file, JSON.stringify(topology));
  try {
    return await withLab(options, work, file);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
