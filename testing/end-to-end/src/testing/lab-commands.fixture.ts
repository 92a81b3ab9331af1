/** Commands on the machines of the lab `linux-hosts`, whose machine `adm` runs Trunkline. */
import type { Lab } from "@trunkline/lab";
import type { Alarm, CheckResult } from "@trunkline/model";
import { expect } from "vitest";
import { livingGuest, until } from "./faults.fixture.ts";
import { runOn, tryOn as tryOnMachine } from "./machines.fixture.ts";

/** @param vms the VMs that a failing host may run. */
export function labCommands(lab: () => Lab, vms: readonly string[]) {
  const tryOn = async (machine: string, ...words: readonly string[]) => await tryOnMachine(lab(), machine, ...words);
  const on = async (machine: string, ...words: readonly string[]) => await runOn(lab(), machine, ...words);

  async function trunkline<Result = unknown>(...words: readonly string[]): Promise<Result> {
    return JSON.parse(await on("adm", "trunkline", ...words, "--json")) as Result;
  }

  /** The blocks of a dry run, each as "rule: message". */
  async function blocksOf(...words: readonly string[]): Promise<readonly string[]> {
    const beganMs = performance.now();
    const { stdout } = await tryOn("adm", "trunkline", ...words, "--dry-run", "--json");
    const { checks } = JSON.parse(stdout) as { readonly checks: readonly CheckResult[] };
    const blocks = checks.flatMap(({ severity, rule, message }) =>
      severity === "block" ? [`${rule}: ${message}`] : [],
    );
    console.info(`${words.join(" ")}: ${Math.round(performance.now() - beganMs)} ms: ${blocks.join("; ")}`);
    return blocks;
  }

  const alarmsOf = async (wanted: Alarm["kind"]): Promise<readonly string[]> =>
    (await trunkline<{ readonly alarms: readonly Alarm[] }>("alarm", "list")).alarms.flatMap(({ kind, title }) =>
      kind === wanted ? [title] : [],
    );

  async function expectIntact(vm: string): Promise<void> {
    await until(async () => (await lab().guestStatus(vm)) !== undefined);
    await livingGuest(lab(), vm);
    expect(await lab().guestStatus(vm, { verify: true })).toMatchObject({ diskVerifyErrors: 0, writeErrors: 0 });
  }

  /** The links fail first, so that the storage sees no closed connection and its locks stay. */
  async function failHost(host: string): Promise<void> {
    for (const port of ["eno1", "eno2", "eno3"]) await lab().linkDown(host, port);
    for (const vm of vms) for (const pid of await lab().qemuPids(host, vm)) process.kill(pid, "SIGKILL");
    await until(
      async () => (await tryOn("adm", "trunkline", "host", "confirm-off", host, "--yes", "--no-wait")).code === 0,
    );
  }

  return { tryOn, on, trunkline, blocksOf, alarmsOf, expectIntact, failHost };
}
