import { failureEffects, indexFabric, placementOf } from "@trunkline/fabric";
import type { Fabric, Failure, FailureEffect, PlannedMove } from "@trunkline/fabric";
import { TrunklineError } from "@trunkline/model";
import { demandKnown } from "./open-fabric.ts";

export function effectsWithout(
  fabric: Fabric,
  text: string,
  moves: readonly PlannedMove[],
): { readonly without: Failure; readonly effects: readonly FailureEffect[] } {
  const without = failureOf(fabric, text);
  const placement = placementOf(moves);
  const endpoints = fabric.endpoints.map((endpoint) => ({
    ...endpoint,
    device: placement.get(endpoint.name) ?? endpoint.device,
  }));
  return { without, effects: failureEffects(indexFabric({ ...fabric, endpoints }), without) };
}

function failureOf({ devices, links }: Fabric, text: string): Failure {
  const slash = text.indexOf("/");
  const [name, port] = slash < 0 ? [text, undefined] : [text.slice(0, slash), text.slice(slash + 1)];
  demandKnown("device", name, new Set(devices.map((device) => device.name)));
  if (port === undefined) return { device: name };
  const linked = links.flatMap(({ a, b }) => [a, b]).flatMap((end) => (end.device === name ? [end.port] : []));
  if (linked.length === 0)
    throw new TrunklineError("fabric.unknown", `${name} has no link`, {
      hint: "Add its links to the fabric document, or leave out the port.",
    });
  demandKnown("link at", text, new Set(linked.map((known) => `${name}/${known}`)));
  return { device: name, port };
}
