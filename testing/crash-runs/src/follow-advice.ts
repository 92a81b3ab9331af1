/** An operator who runs the commands that alarms about VMs print, on the hosts that they name. */
import type { Alarm, VmId } from "@trunkline/model";
import { isReachable } from "./outsider-judge.ts";
import type { OutsiderJudge } from "./outsider-judge.ts";
import type { Stage } from "./run-log.ts";

interface Hands extends Pick<Stage, "cluster" | "run"> {
  readonly judge: OutsiderJudge;
  readonly start: (vm: VmId) => Promise<void>;
}

const virshAdvice = [
  ["suspend", /Pause the copy on (.+?) at once, on that host: virsh suspend/],
  ["destroy", /Another copy is paused on (\w+), .* End it first, on that host: virsh destroy/],
] as const;

export async function followAdvice(alarms: readonly Alarm[], { cluster, run, judge, start }: Hands): Promise<void> {
  const starts: VmId[] = [];
  for (const { vm, why } of alarms) {
    if (vm === undefined) continue;
    for (const [command, advice] of virshAdvice)
      for (const name of advice.exec(why)?.[1]?.split(/, | and /) ?? []) {
        const host = cluster.host(name);
        const copy = isReachable(host) ? host.copies.get(vm) : undefined;
        if (copy === undefined) continue;
        run.event(`advised ${command}`, `${copy.vm.name} on ${name}`);
        judge.judgeAdvice(copy, why);
        if (command === "destroy") cluster.outsider.destroy(vm, name);
        else if (copy.power === "running" && copy.job === "none") host.pause(copy, "user");
      }
    if (why.includes("with: trunkline vm start")) starts.push(vm);
  }
  for (const vm of starts) {
    run.event("advised start", cluster.vm(vm).name);
    await start(vm);
  }
}
