import type { FabricIndex } from "../../fabric-index.ts";
import type { FabricEnd } from "../../ports.ts";

export function isPeerLinkEnd(index: FabricIndex, end: FabricEnd): boolean {
  const domain = index.device(end.device)?.mlag;
  return index
    .linksOf(end.device)
    .some(
      ({ near, far, link }) =>
        near.port === end.port &&
        (link.kind === "peer-link" || (domain !== undefined && index.device(far.device)?.mlag === domain)),
    );
}
