/**
 * Measures the part of the outage that no migration can avoid: the time from the resume of a guest to its first echo.
 * The guest stays on its host, and exactly one request waits for it. The same QEMU process still has its translated
 * code. A new process, restored from a file, has none, like after a migration.
 */
import { spawn } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Lab } from "@trunkline/lab";
import { TrunklineError } from "@trunkline/model";
import type { BenchOptions } from "../bench-result.ts";
import { runCommand } from "../command.ts";
import { captureEcho } from "../migration-overhead/capture.ts";
import { SwitchOverWatch } from "../migration-overhead/switch-over.ts";

export type FirstEchoes = Readonly<Record<"same" | "new", readonly number[]>>;

/** @returns milliseconds, by QEMU process. */
export async function firstEchoes(
  lab: Lab,
  vm: string,
  times: number,
  { log, signal }: BenchOptions,
): Promise<FirstEchoes> {
  const { hosts, services } = lab.inventory();
  const host = (await lab.status()).vms.find(({ name, state }) => name === vm && state === "running")?.host;
  const uri = hosts.find(({ name }) => name === host)?.uri;
  const service = services.find((candidate) => candidate.vm === vm);
  if (uri === undefined || service === undefined)
    throw new TrunklineError("lab.failed", `${vm} is not running in the lab, or has no echo service`);
  const virsh = async (...words: readonly string[]): Promise<void> =>
    void (await runCommand(["virsh", "-c", uri, ...words], signal));
  const file = join(lab.plan.folder, `${vm}.saved`);
  const events = await SwitchOverWatch.open([uri], vm, signal);
  const capture = await captureEcho(lab.clientCommand(), service.echoPort);
  const [program, ...words] = [...lab.clientCommand(), "busybox", "nc", service.address, String(service.echoPort)];
  const client = spawn(program, words, { stdio: ["pipe", "ignore", "ignore"] });
  client.stdin.on("error", () => undefined);

  const firstEchoMs = async (process: keyof FirstEchoes): Promise<number> => {
    if (process === "same") await virsh("suspend", vm);
    else {
      await virsh("save", vm, file);
      await virsh("restore", file, "--paused");
      rmSync(file);
    }
    await pause(settleMs, undefined, { signal });
    const known = capture.packets.length;
    client.stdin.write("echo\n");
    await virsh("resume", vm);
    await pause(settleMs, undefined, { signal });
    const { unpausedAtMs } = events.take();
    const echo = capture.packets.slice(known).find(({ isToGuest, bytes }) => !isToGuest && bytes > 0);
    if (echo === undefined || unpausedAtMs === undefined)
      throw new TrunklineError("lab.failed", `${vm} did not answer within ${settleMs} ms after its resume`);
    return Math.max(0, echo.atMs - unpausedAtMs);
  };

  try {
    await pause(settleMs, undefined, { signal });
    const measured = { same: [] as number[], new: [] as number[] };
    for (let time = 1; time <= times; time += 1) {
      const [same, fresh] = [await firstEchoMs("same"), await firstEchoMs("new")];
      measured.same.push(same);
      measured.new.push(fresh);
      log(
        `not moved, ${time} of ${times}: first echo after ${same.toFixed(0)} ms, in a new process ${fresh.toFixed(0)} ms`,
      );
    }
    return measured;
  } finally {
    client.kill();
    await Promise.all([capture.stop(), events.close()]);
  }
}

/** Pause that is longer than tcpdump needs to print a packet, and than the guest's announcements after a restore. */
const settleMs = 1_500;
