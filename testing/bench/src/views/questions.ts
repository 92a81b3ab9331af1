/** Counts the questions of a controller to hosts and virtual switches, except the regular survey. */
import type { HostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";

const portNames = ["hypervisor", "files", "storage", "firmware", "network", "packets", "processes", "system"] as const;

/** @param counts receives the number of calls of each method. */
export function countedWorld(world: World, counts: Map<string, number>): World {
  const wrappers = new WeakMap<object, object>();
  const counted = <Port extends object>(port: Port): Port => {
    const get = (_: Port, key: string | symbol): unknown => {
      const member: unknown = Reflect.get(port, key);
      if (typeof member !== "function") return member;
      return (...values: unknown[]): unknown => {
        const isQuestion = key !== "survey" && values.some((value) => value instanceof AbortSignal);
        if (isQuestion) counts.set(String(key), (counts.get(String(key)) ?? 0) + 1);
        return Reflect.apply(member, port, values);
      };
    };
    if (!wrappers.has(port)) wrappers.set(port, new Proxy(port, { get }));
    return wrappers.get(port) as Port;
  };
  const ofHosts = portNames.map((name) => [
    name,
    (host: HostName) => {
      const port = world[name](host);
      return port && counted(port);
    },
  ]);
  const virtualSwitches = () => world.virtualSwitches().map(counted);
  return Object.assign(Object.create(world) as World, Object.fromEntries(ofHosts), { virtualSwitches }) as World;
}
