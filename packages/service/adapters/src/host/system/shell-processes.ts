import { known } from "@trunkline/migration";
import { sharedLimits } from "@trunkline/ports";
import type { HostProcesses } from "@trunkline/ports";
import { askShell, knownOr, unknownOnError } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { runAllowed } from "../../shell/privileges.ts";
import { servicesCommand, servicesIn } from "./services.ts";

export const shellProcesses = (shell: HostShell): HostProcesses => ({
  qemuPid: async (vm, signal) =>
    await unknownOnError(async () => {
      const answer = await shell.run(["ps", "-e", "-ww", "-o", "pid,args"], {
        timeoutMs: sharedLimits.shellMs,
        signal,
      });
      const line = answer.stdout.split("\n").find((one) => one.includes(`-uuid ${vm} `));
      if (line === undefined && answer.status === 0) return known(undefined);
      return knownOr(line === undefined ? undefined : Number.parseInt(line, 10), answer);
    }),
  // libvirt writes the file when it starts the VM's process.
  vmStartTimes: async (signal) => {
    const command = ["find", "/run/libvirt/qemu", "-maxdepth", "1", "-name", "*.pid", "-printf", "%T@ %f\\n"];
    return await askShell(shell, command, signal, ({ status, stdout }) =>
      status === 0 ? startTimesIn(stdout) : undefined,
    );
  },
  // libvirt replaces this file after each change, so that a restarted daemon finds the current state.
  vmRevisions: async (signal) => {
    const command = ["find", "/run/libvirt/qemu", "-maxdepth", "1", "-name", "*.xml", "-printf", "%i:%s:%T@ %f\\n"];
    return await askShell(shell, command, signal, ({ status, stdout }) =>
      status === 0
        ? new Map(
            [...stdout.matchAll(/^([\d:.]+) (.+)\.xml$/gm)].map(([, revision = "", name = ""]) => [name, revision]),
          )
        : undefined,
    );
  },
  lastVmEnd: async (vmName, signal) =>
    await unknownOnError(async () => {
      const answer = await runAllowed(shell, ["tail", "-n", "20", `/var/log/libvirt/qemu/${vmName}.log`], signal);
      return knownOr(answer.status === 0 ? lastEndIn(answer.stdout) : undefined, answer);
    }),
  services: async (signal) =>
    await unknownOnError(async () =>
      servicesIn(await shell.run(servicesCommand, { timeoutMs: sharedLimits.shellMs, signal })),
    ),
});

/** libvirt writes these lines in qemuProcessLaunch and qemuProcessStop. */
function lastEndIn(log: string): string | null {
  const marks = [...log.matchAll(/^[\d-]+ [\d:.+]+: (?:starting up|shutting down, reason=(\w+))/gm)];
  return marks.at(-1)?.[1] ?? null;
}

function startTimesIn(stdout: string): ReadonlyMap<string, string> {
  return new Map(
    stdout.split("\n").flatMap((line) => {
      const [, seconds, name] = /^(\d+)(?:\.\d+)? (.+)\.pid$/.exec(line) ?? [];
      return seconds === undefined || name === undefined
        ? []
        : [[name, new Date(Number(seconds) * 1_000).toISOString()] as const];
    }),
  );
}
