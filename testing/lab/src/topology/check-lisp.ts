import type { Problem } from "./problem.ts";
import type { TopologyParts } from "./parts.ts";

export function checkLisp(parts: TopologyParts): readonly Problem[] {
  const devices = [...parts.switches, ...parts.routers];
  const speakers = devices.filter(({ value }) => value.lisp !== undefined);
  const servers = speakers.filter(({ value }) => value.lisp?.mapServer === true);
  const locators = speakers.flatMap(({ path, value }): readonly Problem[] => {
    const { lisp, interfaces, name } = value;
    if (lisp === undefined || interfaces.some(({ address }) => address === lisp.locator)) return [];
    const own = interfaces.map(({ address }) => address).join(", ");
    const message = `${lisp.locator} is not an address of ${name}`;
    return [
      { path: [...path, "lisp", "locator"], message, hint: `Choose one of its interfaces: ${own || "it has none"}.` },
    ];
  });
  const counted = speakers.slice(0, 1).flatMap(({ path }): readonly Problem[] => {
    if (servers.length === 1) return [];
    const message = `${servers.length} devices are the map-server`;
    return [{ path: [...path, "lisp"], message, hint: "Set mapServer: true for exactly one device with lisp." }];
  });
  const leaves = parts.switches.flatMap(({ path, value }): readonly Problem[] => {
    if ((value.network === "lisp") === (value.lisp !== undefined)) return [];
    const isLeaf = value.network === "lisp";
    const message = isLeaf ? `${value.name} has no lisp` : `${value.name} is not a leaf and cannot have lisp`;
    const hint = isLeaf ? "Add lisp: { locator: … }." : "Set network: lisp, or remove lisp.";
    return [{ path: [...path, "lisp"], message, hint }];
  });
  const modes = parts.hostRoutes.flatMap(({ path, value }): readonly Problem[] => {
    if (value.mode !== "lisp-across" || parts.switches.some((part) => part.value.network === "lisp")) return [];
    const hint = "Add switches with network: lisp, or choose another mode.";
    return [{ path: [...path, "mode"], message: "lisp-across needs LISP leaves, which follow each VM", hint }];
  });
  return [...locators, ...counted, ...leaves, ...modes];
}
