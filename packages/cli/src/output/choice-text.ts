import type { HostName, OtherTarget, TargetChoice } from "@trunkline/model";

export function choiceText(target: HostName, { why, others }: TargetChoice, showsOthers: boolean): string {
  return [`  ${target} was chosen: ${why}`, ...(showsOthers ? others.map(otherText) : [])].join("\n");
}

function otherText({ host, canTake, why }: OtherTarget): string {
  const stands = canTake === null ? "was not checked" : canTake ? "can take the VM" : "cannot take the VM";
  return `  ${host} ${stands}: ${why.join("; ")}`;
}
