import type { Crossing, Leg, Path, Waypoint } from "../traffic-path.ts";
import { layersOf } from "./split.ts";

/** Formats a path as lines. Indented lines describe the links between two devices. */
export function hopLines(path: Path): readonly string[] {
  switch (path.kind) {
    case "known":
      return [...hops(path.waypoints, path.legs), ...(path.doubts ?? []).map((uncertainty) => `? ${uncertainty}`)];
    case "broken":
      return [...hops(path.waypoints, path.legs), `✗ ${path.why.message}`];
    case "open":
      return [
        `one of ${path.paths.length} paths: ${path.why}`,
        ...path.paths.flatMap((branch) => [
          `with probability ${rounded(branch.probability)}:`,
          ...hopLines(branch.path).map((line) => `  ${line}`),
        ]),
      ];
    case "unknown":
      return [`unknown: ${path.why}`];
  }
}

function hops(waypoints: readonly Waypoint[], legs: readonly Leg[]): readonly string[] {
  const left = [...legs];
  const layers = layersOf(waypoints, ({ probability = 1 }) => probability);
  return layers.flatMap((layer, number) =>
    layer.flatMap((waypoint) => {
      const { device } = waypoint;
      const isLast = !layers.slice(number + 1).some((later) => later.some((one) => one.device === device));
      // If the packet returns to a device later, only the legs to the next waypoints belong to this visit.
      const next = (layers[number + 1] ?? []).filter((one) => one.device !== device);
      const leaving = isLast
        ? left.filter(({ from }) => from === device)
        : next.flatMap((one) => left.find(({ from, to }) => from === device && to === one.device) ?? []);
      for (const leg of leaving) left.splice(left.indexOf(leg), 1);
      return [waypointText(waypoint), ...leaving.map((leg) => `  ${legText(leg)}`)];
    }),
  );
}

function waypointText({ device, role, name, probability }: Waypoint): string {
  const as = name === undefined || name === device ? role : `${role} ${name}`;
  return `${device} (${as})${probability === undefined ? "" : `, probability ${rounded(probability)}`}`;
}

function legText({ segment, crossings, to, isFlooded }: Leg): string {
  const links = crossings.map(crossingText).join(", ");
  return `${segment}${isFlooded === true ? ", flooded" : ""} to ${to}: ${links === "" ? "within the device" : links}`;
}

function crossingText({ link, from, to, vlan, share, isBetweenSites, isEncapsulated }: Crossing): string {
  const part = share === 1 ? "" : `, share ${rounded(share)}`;
  return `${from} > ${to} (${link}, VLAN ${vlan}${isEncapsulated === true ? " in VXLAN" : ""}${part}${isBetweenSites ? ", between sites" : ""})`;
}

const rounded = (part: number): string => String(Math.round(part * 1000) / 1000);
