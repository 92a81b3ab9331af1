/** Demonstrates `host add` and `migrate` on a machine that knows three hosts only by their names. */
import { note, printText } from "../../output/print.ts";
import { runOnMachine } from "./lab-run.ts";

export const linuxTopology = "linux-hosts";
const administrator = "adm";
const commands = ["trunkline host add kvm1 kvm2 kvm3", "trunkline migrate app1"] as const;

export interface LinuxStep {
  readonly command: string;
  readonly exitCode: number;
}

/**
 * Can run repeatedly: the first command then reports that the hosts are known. With `json`, the output of the commands
 * goes to standard error.
 */
export async function runLinux(lab: string, json: boolean): Promise<readonly LinuxStep[]> {
  const steps: LinuxStep[] = [];
  for (const command of commands) {
    (json ? note : printText)(["", `${administrator}# ${command}`]);
    const exitCode = await runOnMachine(lab, administrator, command.split(" "), json ? 2 : 1);
    steps.push({ command, exitCode });
  }
  return steps;
}
