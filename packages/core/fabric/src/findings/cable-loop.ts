/** Rule cable-loop: a cable connects two ports of one device. Paths never use such a link. */
import type { FabricIndex } from "../fabric-index.ts";
import { endName } from "../ports.ts";
import type { Finding } from "./finding.ts";
import { endsOf, ordered } from "./ordered.ts";

export function cableLoops(index: FabricIndex): readonly Finding[] {
  return ordered(index).links.flatMap((link): readonly Finding[] => {
    const ends = endsOf(link);
    const isUsed = link.isUp !== false && ends.every((end) => index.port(end)?.isEnabled !== false);
    if (link.a.device !== link.b.device || !isUsed) return [];
    return [
      {
        rule: "cable-loop",
        severity: "warn",
        certainty: "yes",
        subjects: ends.map(endName),
        message: `${ends.map(endName).join(" is connected to ")}: frames can loop unless spanning tree blocks one of the ports`,
        evidence: [`both ends of the link are on ${link.a.device}`],
        advice: "remove the cable, or correct the link",
      },
    ];
  });
}
