import type { LocalMachine } from "@trunkline/ports";
import { errorOutputOf, lastLine } from "../shell/commands.ts";
import type { HostShell } from "../shell/host-shell.ts";

const limits = {
  serviceMs: 20_000,
  hookMs: 300_000,
} as const;

/** EX_TEMPFAIL of sysexits.h. */
const notYet = 75;

export const localMachine = (shell: HostShell): LocalMachine => ({
  isServiceEnabled: async (name, signal) => {
    const command = ["systemctl", "is-enabled", "--quiet", name];
    return (await shell.run(command, { timeoutMs: limits.serviceMs, signal })).status === 0;
  },
  runHook: async (command, host, signal) => {
    const answer = await shell.run([...command, host], { timeoutMs: limits.hookMs, signal });
    if (answer.status === 0) return { kind: "passed" };
    return {
      kind: answer.status === notYet ? "later" : "refused",
      why: lastLine(answer.stdout) || errorOutputOf(answer),
    };
  },
});
