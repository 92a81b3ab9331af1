/**
 * Finds hosts that must stay awake for other devices, whether or not a VM runs on them: gateways, firewalls, storage
 * servers and the only path to a device. Only what the fabric contains counts.
 */
import type { Fabric } from "@trunkline/fabric";

/** @param absent hosts that sleep or do not answer. @returns the reason for each needed host. */
export function neededHosts(fabric: Fabric, absent: ReadonlySet<string>): ReadonlyMap<string, string> {
  const hosts = new Set(fabric.devices.filter(({ kind }) => kind === "host").map(({ name }) => name));
  const needed = new Map<string, string>();
  const need = (device: string, why: string): void => {
    if (hosts.has(device) && !needed.has(device)) needed.set(device, why);
  };
  const members = new Set(fabric.endpoints.flatMap(({ nics }) => nics.map(({ segment }) => segment)));
  for (const gateway of fabric.gateways) {
    const candidates = gateway.members.filter(({ isUp }) => isUp !== false).map(({ device }) => device);
    const serving = candidates.filter((device) => !absent.has(device));
    if (serving.length > 1 || !members.has(gateway.segment)) continue;
    const why = `no other host serves the gateway ${gateway.name} of ${gateway.segment}`;
    // If no host serves the gateway, every sleeping host that could serve it is needed.
    for (const device of serving.length === 1 ? serving : candidates) need(device, why);
  }
  for (const { name, kind, device, cluster } of fabric.services) {
    const members = fabric.services.filter((one) => one.cluster !== undefined && one.cluster === cluster);
    const hasNoPeer = !members.some((one) => one.device !== device && !absent.has(one.device));
    if (hasNoPeer) need(device, `it is the only ${kind} ${cluster ?? name}`);
  }
  for (const { name, kind, device } of fabric.endpoints) if (kind === "server") need(device, `${name} runs on it`);
  for (const [device, neighbours] of neighboursOf(fabric)) {
    const [only, other] = neighbours;
    if (!hosts.has(device) && only !== undefined && other === undefined) need(only, `it is the only path to ${device}`);
  }
  for (const device of fabric.devices)
    for (const { prefix, via } of device.routes ?? []) {
      const router = fabric.devices.find(({ interfaces = [] }) =>
        interfaces.some(({ address }) => address.split("/")[0] === via),
      );
      const others = (device.routes ?? []).filter((route) => route.prefix === prefix && route.via !== via);
      if (router !== undefined && others.length === 0)
        need(router.name, `it is the only route from ${device.name} to ${prefix}`);
    }
  return needed;
}

function neighboursOf({ links }: Fabric): ReadonlyMap<string, ReadonlySet<string>> {
  const neighbours = new Map<string, Set<string>>();
  const add = (from: string, to: string): void => {
    const known = neighbours.get(from);
    if (known === undefined) neighbours.set(from, new Set([to]));
    else known.add(to);
  };
  for (const { a, b, isUp } of links) {
    if (isUp === false) continue;
    add(a.device, b.device);
    add(b.device, a.device);
  }
  return neighbours;
}
