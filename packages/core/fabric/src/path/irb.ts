/**
 * Routing between VXLAN tunnel endpoints (VTEPs).
 *
 * Asymmetric: the first leaf routes the packet and bridges it over the VNI of the destination segment, so the leaf must
 * have that segment. Symmetric: the first leaf sends the packet over the VRF's L3 VNI to the destination leaf, which
 * routes it again (RFC 9135, sections 4 to 6). The leaves need no common segment, and segments need no VNI. Both use
 * the same links.
 */
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import { gatewayChoice } from "../gateway/choice.ts";
import { underlayPartOf } from "../layer-two/overlay.ts";
import { bridged } from "./bridged-stretch.ts";
import type { Destination } from "./destination.ts";
import type { Face, Neighbour } from "./routers.ts";
import { faceOf, interfaceSegments, isSymmetricVtep, mayEnter, routersIn } from "./routers.ts";
import type { Step } from "./step.ts";

/** @returns undefined if the leaf routes like any other router. */
export function irbStep(index: FabricIndex, face: Face, destination: Destination): Step | undefined {
  const { segment, device } = destination;
  const irb = index.device(face.device)?.vtep?.irb;
  if (irb === undefined || segment === undefined || !mayEnter(index, face, segment)) return undefined;
  const vni = index.segment(segment)?.vni;
  const gateway = index.gatewaysIn(segment).find(({ kind }) => kind === "anycast");
  const isOnEveryLeaf = vni !== undefined && gateway !== undefined;
  const isConnected = interfaceSegments(index, face.device).includes(segment);
  if (irb === "asymmetric") {
    if (!isOnEveryLeaf || isConnected) return undefined;
    const message = `${face.device} uses asymmetric routing but is not a member of ${segment} (VNI ${vni})`;
    return { kind: "broken", why: { kind: "no-route", device: face.device, message } };
  }
  if (isOnEveryLeaf) {
    const choice = gatewayChoice(index, gateway, device);
    const leaves =
      choice.kind === "known"
        ? [choice.device]
        : choice.kind === "one-of" && choice.isHashed
          ? choice.candidates.map((candidate) => candidate.device)
          : [];
    if (leaves.length > 0 && leaves.every((leaf) => index.device(leaf)?.vtep !== undefined))
      return tunnelTo(index, face, segment, leaves);
  }
  // In the default VRF, the routes of the underlay also lead to the segment and take precedence.
  if (isConnected || face.vrf === undefined) return undefined;
  return tunnelTo(index, face, segment, leavesNear(index, segment, device));
}

function tunnelTo(index: FabricIndex, face: Face, segment: string, leaves: readonly string[]): Step | undefined {
  if (leaves.includes(face.device)) return undefined;
  const part = underlayPartOf(index, face.device);
  const next = leaves
    .filter((leaf) => underlayPartOf(index, leaf) === part)
    .map((leaf): Neighbour => ({ segment, face: faceOf(index, leaf, segment), isTunnelled: true }));
  return next.length === 0 ? undefined : { kind: "forward", next };
}

const nearestLeaves = memoTable<readonly string[]>("leaves that advertise a device");

/**
 * Returns the symmetric VTEPs in the segment that reach the device over the fewest links. They advertise its address.
 */
function leavesNear(index: FabricIndex, segment: string, device: string): readonly string[] {
  return index.remember(nearestLeaves, `${segment}\u0000${device}`, () => {
    const reached = routersIn(index, segment).flatMap((leaf) => {
      if (!isSymmetricVtep(index, leaf)) return [];
      const path = bridged(index, segment, leaf, device);
      if (path.kind !== "known") return path.kind === "broken" ? [] : [{ leaf, links: Number.POSITIVE_INFINITY }];
      const links = path.legs.flatMap(({ crossings }) => crossings).reduce((sum, { share }) => sum + share, 0);
      return [{ leaf, links }];
    });
    const fewest = Math.min(...reached.map(({ links }) => links));
    return reached.filter(({ links }) => links === fewest).map(({ leaf }) => leaf);
  });
}
