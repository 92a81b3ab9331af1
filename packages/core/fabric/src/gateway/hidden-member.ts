/** Finds gateway members that no described link reaches, but that an unknown cable or peer link may reach. */
import type { FabricIndex } from "../fabric-index.ts";
import type { Gateway } from "../fabric.ts";
import { hiddenLink } from "../layer-two/hidden-links.ts";
import { areJoined, partOf } from "../layer-two/segment-parts.ts";
import { domainOfSegment } from "../layer-two/vlan-domain.ts";

/** Returns the reason why `from` may reach one of the members, or undefined if the described links decide. */
export function hiddenWayToMember(
  index: FabricIndex,
  { segment }: Gateway,
  from: string,
  members: readonly string[],
): string | undefined {
  const tried = new Set<number | string>();
  for (const member of members.toSorted()) {
    const part = partOf(index, segment, member) ?? member;
    if (tried.has(part) || areJoined(index, segment, from, member)) continue;
    tried.add(part);
    const hidden = hiddenLink(index, domainOfSegment(index, segment), from, member);
    if (hidden !== undefined) return hidden.why;
  }
  return undefined;
}
