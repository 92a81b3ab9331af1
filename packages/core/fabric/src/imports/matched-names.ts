/**
 * Renames objects of a fabric to match another fabric of the same network: `tor3.rack.example/GigabitEthernet0/1`
 * becomes `tor3/Gi0/1`. Names are compared as in `fabric diff` (names.ts). Endpoints also match by MAC address.
 */
import { append } from "@trunkline/model";
import type { Device, Endpoint, Fabric } from "../fabric.ts";
import { deviceKey, deviceNamed, portNamed } from "../names.ts";
import type { AddNote } from "./merge-fields.ts";
import { renamed } from "./sound/renamed.ts";

export function withNamesOf(base: Fabric, overlay: Fabric, add: AddNote): Fabric {
  const known = new Map(base.devices.map((device) => [device.name, device] as const));
  const devices = matched(overlay.devices, base.devices, (candidates) => {
    const byKey = Map.groupBy(candidates, ({ name }) => deviceKey(name));
    return (device) => {
      const possible = (byKey.get(deviceKey(device.name)) ?? []).filter((other) => isInOneSite(device, other));
      return deviceNamed(namesOf(possible), [device.name]);
    };
  });
  const ports = overlay.devices.map((device) => {
    const described = known.get(devices.get(device.name) ?? device.name)?.ports ?? [];
    const find = (candidates: typeof described) => (port: Named) => portNamed(namesOf(candidates), [port.name]);
    return [device.name, matched(device.ports, described, find)] as const;
  });
  const endpoints = matched(overlay.endpoints, base.endpoints, endpointFinder);
  for (const [name, other] of devices) add(`devices.${name}`, `is called ${other} in the first document`);
  for (const [name, other] of endpoints) add(`endpoints.${name}`, `is called ${other} in the first document`);
  return renamed(overlay, { devices, ports: new Map(ports), endpoints });
}

interface Named {
  readonly name: string;
}

type Finder<Thing> = (thing: Thing) => string | undefined;

const namesOf = (things: readonly Named[]): readonly string[] => things.map(({ name }) => name);

/**
 * Returns new names for objects that the other fabric has under a different name. If two objects match the same one,
 * both keep their names.
 */
function matched<Thing extends Named>(
  things: readonly Thing[],
  others: readonly Thing[],
  finderOf: (candidates: readonly Thing[]) => Finder<Thing>,
): ReadonlyMap<string, string> {
  const [own, foreign] = [new Set(namesOf(things)), new Set(namesOf(others))];
  const find = finderOf(others.filter(({ name }) => !own.has(name)));
  const pairs = things.flatMap((thing) => {
    const name = foreign.has(thing.name) ? undefined : find(thing);
    return name === undefined ? [] : [[thing.name, name] as const];
  });
  const sharing = Map.groupBy(pairs, ([, name]) => name);
  return new Map(pairs.filter(([, name]) => sharing.get(name)?.length === 1));
}

const isInOneSite = (one: Device, other: Device): boolean =>
  one.site === undefined || other.site === undefined || one.site === other.site;

/**
 * Matches by MAC address, or by name if one side has no MAC address. VMs with different MAC addresses are different
 * VMs.
 */
function endpointFinder(candidates: readonly Endpoint[]): Finder<Endpoint> {
  const byMac = new Map<string, Endpoint[]>();
  for (const endpoint of candidates) for (const mac of macsOf(endpoint)) append(byMac, mac, endpoint);
  const byKey = Map.groupBy(candidates, ({ name }) => deviceKey(name));
  return (endpoint) => {
    const own = macsOf(endpoint);
    const [sharing, ...more] = new Set(own.flatMap((mac) => byMac.get(mac) ?? []));
    if (sharing !== undefined) return more.length === 0 ? sharing.name : undefined;
    const possible = (byKey.get(deviceKey(endpoint.name)) ?? []).filter(
      (other) => own.length === 0 || macsOf(other).length === 0,
    );
    return deviceNamed(namesOf(possible), [endpoint.name]);
  };
}

const macsOf = ({ nics }: Endpoint): readonly string[] => [
  ...new Set(nics.flatMap(({ mac }) => mac?.toLowerCase() ?? [])),
];
