/** Finds switches that are neighbours of known ones but not in the inventory. Pure. */
import { deviceNamed, endName, portNamed } from "@trunkline/fabric";
import type { Fabric, FabricEnd } from "@trunkline/fabric";
import type { SwitchStatus } from "@trunkline/model";
import { plainId } from "./physical-fabric.ts";

export interface UnknownSwitch {
  readonly name: string;
  readonly chassis: string;
  readonly at: readonly FabricEnd[];
}

export function unknownSwitches(
  statuses: readonly SwitchStatus[],
  fabric: Pick<Fabric, "devices" | "links">,
): readonly UnknownSwitch[] {
  const known = fabric.devices.map(({ name }) => name);
  const chassisKnown = new Set(statuses.flatMap(({ answer }) => answer?.chassis.map(plainId) ?? []));
  const received = statuses.flatMap(({ answer }) => answer?.reading.neighbours ?? []);
  const farPort = new Map(
    fabric.links.flatMap(({ a, b }) => [
      [endName(a), b.port],
      [endName(b), a.port],
    ]),
  );
  // Some CDP implementations send only the chassis ID. LLDP may provide the name.
  const names = new Map(
    received.flatMap(({ chassis, system }) => (["", chassis].includes(system) ? [] : [[chassis, system]])),
  );
  const unknown: UnknownSwitch[] = [];
  for (const { name: device, answer } of statuses)
    for (const [at, { localPort, chassis, system, port }] of (answer?.reading.neighbours ?? []).entries()) {
      const { isSwitch = null, ports = [] } = answer?.heard[at] ?? {};
      if (localPort === null || isSwitch !== true) continue;
      const place = { device, port: localPort };
      const name = names.get(chassis) ?? (system === "" ? chassis : system);
      const behind = farPort.get(endName(place));
      const isHere =
        chassisKnown.has(plainId(chassis)) ||
        deviceNamed(known, [name, chassis]) !== undefined ||
        (behind !== undefined && portNamed([behind], [port, ...ports]) !== undefined);
      if (!isHere) unknown.push({ name, chassis, at: [place] });
    }
  // Entries without a MAC address come last, because they can match several others.
  const ordered = [...unknown.filter(({ chassis }) => isMac(chassis)), ...unknown.filter((one) => !isMac(one.chassis))];
  let found: readonly UnknownSwitch[] = [];
  for (const one of ordered) {
    const before = found.filter((other) => isSame(other, one));
    found = [...found.filter((other) => !before.includes(other)), [...before, one].reduce(joined)];
  }
  return found.toSorted((left, right) => (left.name < right.name ? -1 : 1));
}
const isMac = (chassis: string): boolean => /^(?:[\da-f]{2}:){5}[\da-f]{2}$/i.test(chassis);

/**
 * Two MAC addresses mean two switches, because many keep their default name. But LLDP may send a MAC address and CDP a
 * name for the same switch, and NX-OS sends a different MAC address on each port.
 */
const isSame = (one: UnknownSwitch, other: UnknownSwitch): boolean =>
  one.chassis === other.chassis ||
  (isMac(one.chassis) !== isMac(other.chassis) && deviceNamed([one.name], [other.name]) !== undefined);

function joined(one: UnknownSwitch, other: UnknownSwitch): UnknownSwitch {
  const { name, chassis } = one;
  const places = new Map([...one.at, ...other.at].map((place) => [endName(place), place]));
  return { name, chassis, at: [...places.values()] };
}
