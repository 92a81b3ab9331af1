/** Finds a management controller that the inventory assigns to two hosts, usually by a copied line. A power command for one host would switch the other. */
import type { HostName, InventoryHost, PowerAccess, PowerMethod } from "@trunkline/model";

export function hostWithSameController(
  hosts: readonly Pick<InventoryHost, "name" | "power">[],
  host: HostName,
  method: PowerMethod,
): HostName | undefined {
  const controllersOf = (name: HostName): readonly string[] =>
    (hosts.find((candidate) => candidate.name === name)?.power ?? [])
      .filter((access) => access.method === method)
      .flatMap((access) => controllerOf(access) ?? []);
  const own = controllersOf(host);
  return hosts.find(({ name }) => name !== host && controllersOf(name).some((controller) => own.includes(controller)))
    ?.name;
}

/**
 * Returns a key that identifies the management controller. The same address behind a different `via` may be another
 * controller.
 */
function controllerOf(access: PowerAccess): string | undefined {
  if (access.method === "ipmi") return JSON.stringify([access.via, access.address.toLowerCase(), access.port ?? 623]);
  // A chassis manager has one address for several systems.
  if (access.method === "redfish") return JSON.stringify([access.via, new URL(access.url).host, access.system]);
  return undefined;
}
