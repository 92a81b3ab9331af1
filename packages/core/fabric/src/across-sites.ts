import type { FabricIndex } from "./fabric-index.ts";

/** True if traffic between the two devices is routed by LISP, even if both sites have the segment's VLAN. */
export function isRoutedAcross(index: FabricIndex, segment: string, left: string, right: string): boolean {
  const isFollowed = index.fabric.hostRoutes.some(
    (policy) => policy.segment === segment && policy.mode === "lisp-across",
  );
  return isFollowed && index.siteOf(left) !== index.siteOf(right);
}
