/** Plants faults in public designs, appends the printed commands to the files, and imports all files again. */
import {
  applyChanges,
  carries,
  indexFabric,
  parseVlans,
  renderChange,
  segmentTopology,
  vlanPortOf,
  vlanReach,
  vlansIn,
} from "@trunkline/fabric";
import type { ConfigChange, Endpoint, Fabric } from "@trunkline/fabric";
import { importConfigs } from "@trunkline/importers";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { hasDesigns, readDesigns } from "./public-designs.fixture.ts";
import { fabricReport } from "./report.ts";

/** Puts a server on each switch of the first VLANs that span several. */
const serversIn = (fabric: Fabric): readonly Endpoint[] =>
  fabric.segments
    .filter(({ vlan }) => vlan > 1 && vlan < 3000)
    .map(({ name }) => ({ segment: name, devices: segmentTopology(indexFabric(fabric), name).components[0] ?? [] }))
    .filter(({ devices }) => devices.length > 1)
    .slice(0, 3)
    .flatMap(({ segment, devices }) =>
      devices.map((device) => ({
        name: `${segment}-${device}`,
        kind: "server",
        device,
        nics: [{ segment, addresses: [] }],
      })),
    );

const faultsIn = (fabric: Fabric, servers: readonly Endpoint[]): readonly ConfigChange[] =>
  servers.flatMap(({ device, nics }): readonly ConfigChange[] => {
    const vlan = indexFabric(fabric).vlanOf(nics[0]?.segment ?? "", device) ?? 0;
    const atPorts = indexFabric(fabric)
      .linksOf(device)
      .flatMap(({ near: port, nearPort }): readonly ConfigChange[] =>
        nearPort === undefined || carries(nearPort.vlans, vlan) !== "yes"
          ? []
          : [
              { kind: "remove-vlans", port, vlans: [vlan], before: nearPort.vlans },
              { kind: "set-vlans", port, vlans: { kind: "access", tag: 1 }, before: nearPort.vlans },
            ],
      );
    return [{ kind: "undefine-vlan", device, vlan }, ...atPorts];
  });

/** Returns the pairs of servers and gateways that reach each other. */
function workingPaths(fabric: Fabric, servers: readonly Endpoint[]): readonly string[] {
  return fabric.segments.flatMap(({ name, vlan }) => {
    const devices = [
      ...servers.filter(({ nics }) => nics[0]?.segment === name),
      ...indexFabric(fabric)
        .gatewaysIn(name)
        .flatMap(({ members }) => members),
    ].map(({ device }) => device);
    return devices.flatMap((from) =>
      devices.flatMap((to) =>
        from < to && vlanReach(indexFabric(fabric), vlan, from, to).kind === "reached" ? [`${vlan} ${from} ${to}`] : [],
      ),
    );
  });
}

test.skipIf(!hasDesigns)(
  "printed commands in any order, and the removal of unused VLANs, lose no path",
  { timeout: 1_500_000 },
  async () => {
    let gained = 0;
    for (const design of readDesigns().values()) {
      const healthy = importConfigs(design);
      const servers = serversIn(healthy.fabric);
      const faults = faultsIn(healthy.fabric, servers);
      const importedWith = (lines: readonly string[]) => {
        const blocks = lines
          .join("\n")
          .split(/^[!#] on /m)
          .map((block) => block.split("\n"));
        const typedIn = (file: string) =>
          blocks.flatMap(([device = "", ...typed]) => (healthy.configs.get(device)?.file === file ? typed : []));
        return importConfigs(design.map(({ name, text }) => ({ name, text: [text, ...typedIn(name)].join("\n") })));
      };
      const [changes = []] =
        faults.length === 0
          ? []
          : await fc.sample(fc.shuffledSubarray([...faults], { minLength: 1, maxLength: Math.min(4, faults.length) }), {
              numRuns: 1,
            });
      const planted = changes.flatMap((change) => renderChange(healthy.fabric, change));
      const switches = importedWith(planted);
      const fabric = { ...switches.fabric, endpoints: servers };
      const { problems, sprawl } = fabricReport(fabric, { ...switches, rows: new Map(), switches });
      const [shuffled = []] = await fc.sample(fc.shuffledSubarray([...problems], { minLength: problems.length }), {
        numRuns: 1,
      });
      const repaired = workingPaths(
        importedWith([...planted, ...shuffled.flatMap(({ commands }) => commands)]).fabric,
        servers,
      );
      const removals = sprawl.flatMap(({ device, port, unusedVlans }) =>
        (indexFabric(fabric).device(device)?.ports ?? [])
          .filter(({ name }) => vlanPortOf(fabric, { device, port: name }) === port)
          .map(({ name, vlans }): ConfigChange => ({
            kind: "remove-vlans",
            port: { device, port: name },
            vlans: vlansIn(parseVlans(unusedVlans ?? "") ?? 0n),
            before: vlans,
          })),
      );
      const [before, pruned] = [workingPaths(fabric, servers), workingPaths(applyChanges(fabric, removals), servers)];
      expect({ planted, lost: before.filter((path) => !repaired.includes(path) || !pruned.includes(path)) }).toEqual({
        planted,
        lost: [],
      });
      gained += repaired.length - before.length;
    }
    expect(gained).toBeGreaterThan(0);
  },
);
