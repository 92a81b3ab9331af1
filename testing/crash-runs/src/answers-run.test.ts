import { expect, it } from "vitest";
import { answersRun } from "./answers-run.ts";

type Tamper = Parameters<typeof answersRun>[1];

/** Returns the violations of the first run that has any. */
async function firstViolations(runs: number, tamper?: Tamper): Promise<readonly string[]> {
  for (let seed = 1; seed <= runs; seed += 1) {
    const { violations } = await answersRun(seed, tamper);
    if (violations.length > 0) return violations.map(({ law, message }) => `${seed} ${law}: ${message}`);
  }
  return [];
}

/** Timeout on a busy machine. */
const timeoutMs = 300_000;

it(
  "every command gives the same answer to whether a VM can run on a host",
  async () => {
    expect(await firstViolations(30)).toEqual([]);
  },
  timeoutMs,
);

it.each(["disk-reachable", "vlan-trunked", "bridge-present", "memory-fits"])(
  "the simulation detects a command that does not check %s",
  async (rule) => {
    const found = await firstViolations(20, (checks) => checks.filter((check) => check.rule !== rule));
    expect(found.join("\n")).toContain("answers-differ");
  },
  timeoutMs,
);
