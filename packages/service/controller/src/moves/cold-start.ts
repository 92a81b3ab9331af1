/** The way out of a migration that has left only a paused copy, whose memory may be older than its disk. */
import type { PossibleRun } from "@trunkline/migration";
import { commandLine } from "@trunkline/model";
import type { CheckResult, MoveRequest } from "@trunkline/model";

export const coldStartOffer = (request: MoveRequest, startOn: PossibleRun["startOn"]): CheckResult => ({
  rule: "runs-once",
  severity: "block",
  subject: request.vmName,
  message: `${request.vmName} stays paused on ${request.source}. Do not resume it: memory that is older than the disk corrupts file systems`,
  fix: stepsOf(request, startOn),
});

function stepsOf({ vmName, source, target, isPersistent, plan }: MoveRequest, startOn: PossibleRun["startOn"]): string {
  const endCopy = `on ${source}: ${commandLine`virsh destroy ${vmName}`}`;
  if (startOn === "none") return `find the host that runs ${vmName} now. Then end the paused copy; ${endCopy}`;
  const hasCopiedDisks = (plan?.disks ?? []).length > 0;
  if (hasCopiedDisks && startOn === "target")
    return `start ${vmName} from the copied disks, which have its last writes; ${endCopy}; on ${target}: ${commandLine`virsh start ${vmName}`}`;
  const lastWrites = hasCopiedDisks ? `. Only the copied disks on ${target} can have later writes` : "";
  if (isPersistent)
    return `start it from its disk, as after a power cut: ${commandLine`trunkline vm power-off ${vmName}`}; ${commandLine`trunkline vm start ${vmName}`}${lastWrites}`;
  const restart = [
    commandLine`virsh dumpxml --migratable ${vmName} >vm.xml`,
    commandLine`virsh destroy ${vmName}`,
    "virsh create vm.xml",
  ].join(" && ");
  return `start it from its disk, as after a power cut; on ${source}: ${restart}${lastWrites}`;
}
