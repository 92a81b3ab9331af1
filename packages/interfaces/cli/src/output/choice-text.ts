import { countText } from "@trunkline/model";
import type { HostName, OtherTarget, TargetChoice } from "@trunkline/model";
import type { Lines } from "./lines.ts";

const shownRefusals = 2;

/** Names hosts that cannot take the VM even in short output, because the reason may be a fault that nobody knows of. */
export function choiceText(target: HostName, { why, others }: TargetChoice, showsAll: boolean): Lines {
  const refusing = others.filter(({ canTake }) => canTake === false);
  const shown = showsAll ? others : refusing.slice(0, shownRefusals);
  const hidden = refusing.length - shown.length;
  return [
    `  ${target} was chosen: ${why}`,
    ...shown.map(otherText),
    ...(hidden > 0 ? [`  --verbose shows ${countText(hidden, "more host")} that cannot take the VM`] : []),
  ];
}

function otherText({ host, canTake, why }: OtherTarget): string {
  const stands = canTake === null ? "was not checked" : canTake ? "can take the VM" : "cannot take the VM";
  return `  ${host} ${stands}: ${why.join("; ")}`;
}
