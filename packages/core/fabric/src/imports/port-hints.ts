/**
 * Keeps the evidence about the other end of a port in the document, so that a later import of hosts can find their
 * cables.
 */
import type { Fabric, PortHint, PortHints } from "../fabric.ts";
import { limits } from "../limits.ts";
import { endName } from "../ports.ts";

/** Ports with a link need no hints, and lose those that they have. */
export function withPortHints(fabric: Fabric, hints: readonly PortHint[]): Fabric {
  const linked = new Set(fabric.links.flatMap(({ a, b }) => [endName(a), endName(b)]));
  const given = new Map(hints.map((hint) => [endName(hint), hint]));
  const devices = fabric.devices.map((device) => ({
    ...device,
    ports: device.ports.map(({ hints: known, ...port }) => {
      const end = endName({ device: device.name, port: port.name });
      const own = given.get(end) ?? known;
      return own === undefined || linked.has(end) || port.isRouted === true ? port : { ...port, hints: storable(own) };
    }),
  }));
  return { ...fabric, devices };
}

export function portHintsOf({ devices }: Fabric): readonly PortHint[] {
  return devices.flatMap(({ name, ports }) =>
    ports.flatMap((port) => (port.hints === undefined ? [] : [{ device: name, port: port.name, ...port.hints }])),
  );
}

function storable({ description, lagDescription, neighbour, macs = [] }: PortHints): PortHints {
  return {
    ...(description !== undefined && { description: printable(description) }),
    ...(lagDescription !== undefined && { lagDescription: printable(lagDescription) }),
    ...(neighbour !== undefined && {
      neighbour: {
        device: printable(neighbour.device),
        ...(neighbour.port !== undefined && { port: printable(neighbour.port) }),
        source: neighbour.source,
      },
    }),
    ...(macs.length > 0 && macs.length <= limits.hintedMacs && { macs }),
  };
}

/** Makes a text valid for a fabric document, which allows at most 1,000 printable characters. */
const printable = (text: string): string => text.slice(0, 1_000).replaceAll(/\p{C}/gu, " ");
