/** Adds the devices whose configuration is of another make, with the cables that the other switches know of. */
import { deviceName } from "@trunkline/fabric";
import type { Device, Link, Port } from "@trunkline/fabric";
import { defined, remembered } from "@trunkline/model";
import type { FileContent } from "../read-files.ts";
import { emptyConfig } from "../switch-config.ts";
import type { Cabling } from "./cabling.ts";
import { describedIn } from "./descriptions.ts";
import type { Sites } from "./sites.ts";
import { switchNames, switchOf } from "./switches.ts";
import type { Switch } from "./switches.ts";

const vlans = { kind: "unknown", why: "Trunkline cannot read the configuration of this make" } as const;

export function unreadSwitches(
  contents: readonly FileContent[],
  switches: readonly Switch[],
  cabling: Cabling,
  sites: Sites,
): { readonly devices: readonly Device[]; readonly links: readonly Link[] } {
  const known = switchNames(switches);
  const unread = new Set(
    contents.flatMap(({ unsupportedName: name }) =>
      name === undefined || known.named(name) !== undefined ? [] : [deviceName(name)],
    ),
  );
  if (unread.size === 0) return { devices: [], links: [] };
  const names = switchNames([...unread].map((name) => switchOf({ ...emptyConfig("ios", "", 0), name })));
  const facing = new Map<string, { readonly site: string | undefined; readonly ports: Port[] }>();
  const links = switches
    .flatMap(({ ports }) => ports)
    .flatMap((port): readonly Link[] => {
      const { owner, own, logical } = port;
      const stated = cabling.neighbours.get(port);
      const far =
        stated === undefined
          ? describedIn(own.description ?? logical.description, owner, names)[0]?.named
          : names.named(stated.device);
      if (far === undefined || cabling.farEnd(port) !== undefined) return [];
      const { ports } = remembered(facing, far.name, () => ({ site: sites.get(owner), ports: [] }));
      const name =
        stated?.port === undefined || ports.some((other) => other.name === stated.port)
          ? `to-${owner.name}-${port.name}`
          : stated.port;
      ports.push(
        defined({
          name,
          vlans,
          lag: own.parent === undefined ? undefined : `to-${logical.pairId ?? `${owner.name}-${own.parent}`}`,
        }),
      );
      return [
        defined({
          a: { device: owner.name, port: port.name },
          b: { device: far.name, port: name },
          source: stated?.source ?? ("description" as const),
          capacityBps: own.speedBps,
        }),
      ];
    });
  const devices = [...unread].map((name): Device => {
    const { site, ports = [] } = facing.get(name) ?? {};
    return defined({
      name,
      kind: "switch",
      site,
      ports: [...ports, { name: "others", vlans, hasUnknownCable: true }],
      unread: "its whole configuration",
    } as const);
  });
  return { devices, links };
}
