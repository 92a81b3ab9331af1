/**
 * Finds the path from a router to a destination, with a separate routing decision at each router. A packet that returns
 * to a router is in a loop, which breaks the path.
 */
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import { limits } from "../limits.ts";
import { bridged } from "./bridged-stretch.ts";
import { alternatives, andThen, at, emptyPath } from "./compose.ts";
import type { Destination } from "./destination.ts";
import { nextStep } from "./next-hop.ts";
import type { Face, Neighbour } from "./routers.ts";
import { faceKey, stretchTo } from "./routers.ts";
import { splitEqually } from "./split.ts";
import type { Break, Path } from "../traffic-path.ts";

const stretches = memoTable<Map<string, Path>>("routed stretches");

/** The result contains the routers between the start and the destination device, but neither of the two. */
export function routed(index: FabricIndex, from: Face, destination: Destination): Path {
  const known = index.remember(stretches, destination.key, () => new Map<string, Path>());
  const key = faceKey(from);
  const remembered = known.get(key);
  if (remembered !== undefined) return remembered;
  const path = walk(index, from, destination);
  known.set(key, path);
  return path;
}

function walk(index: FabricIndex, from: Face, destination: Destination): Path {
  const walked = new Map<string, Path>();
  const passed: Face[] = [];

  const onward = (face: Face): Path => {
    const key = faceKey(face);
    const known = walked.get(key);
    if (known !== undefined) return known;
    const before = passed.findIndex((one) => faceKey(one) === key);
    if (before >= 0) return broken(circle(passed.slice(before)));
    if (passed.length >= limits.routedHops) return broken(expired(face.device));
    passed.push(face);
    const path = step(face);
    passed.pop();
    walked.set(key, path);
    return path;
  };

  const step = (face: Face): Path => {
    const decision = nextStep(index, face, destination);
    switch (decision.kind) {
      case "arrived":
        return emptyPath;
      case "deliver":
        return bridged(index, decision.segment, face.device, destination.device);
      case "forward":
        return splitEqually(
          decision.next.map((next) => hop(face, next)),
          `${face.device} has several equal routes to ${destination.segment ?? destination.device}`,
        );
      case "open":
        return alternatives(
          decision.next.map((next) => ({ probability: next.probability, path: hop(face, next) })),
          decision.why,
        );
      case "broken":
        return broken(decision.why);
      case "unknown":
        return decision;
    }
  };

  const hop = (face: Face, neighbour: Neighbour): Path =>
    andThen(stretchTo(index, face.device, neighbour), () => beyond(neighbour.face));

  const beyond = (next: Face): Path =>
    destination.segment === undefined && next.device === destination.device
      ? emptyPath
      : andThen(at({ device: next.device, role: "router" }), () => onward(next));

  return onward(from);
}

const broken = (why: Break): Path => ({ kind: "broken", waypoints: [], legs: [], why });

function circle(faces: readonly Face[]): Break {
  const devices = faces.map(({ device }) => device);
  const message = `routing loop: ${[...devices, devices[0] ?? ""].join(", ")}`;
  return { kind: "loop", devices, message };
}

function expired(device: string): Break {
  const message = `the TTL expires at ${device}, after ${limits.routedHops} routers`;
  return { kind: "no-route", device, message };
}
