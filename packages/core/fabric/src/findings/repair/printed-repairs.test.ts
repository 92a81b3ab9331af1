/**
 * Proposed repairs must be harmless in random networks, even if the description is incomplete. In the real network, a
 * repair must not disconnect endpoints, remove a VLAN that may be in use, or change a routed port.
 */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { arbitraryFabric } from "../../document/arbitrary-fabric.fixture.ts";
import { indexFabric } from "../../fabric-index.ts";
import type { Fabric, Port } from "../../fabric.ts";
import { checkFabric, checkMoves } from "../check.ts";
import { drawnNetwork } from "../drawn-networks.fixture.ts";
import { sprawlReport } from "../sprawl-report.ts";
import { applyChanges } from "../../fix/apply.ts";
import type { ConfigChange } from "../../config-change.ts";
import { renderChange } from "../../fix/render.ts";
import { flowPaths } from "../../path/flow-path.ts";
import type { Path } from "../../traffic-path.ts";
import { carries } from "../../ports.ts";
import type { FabricEnd } from "../../ports.ts";
import { repairText } from "./repair-text.ts";
import { drawnFaults } from "./drawn-faults.fixture.ts";
import type { DrawnNetwork } from "./drawn-faults.fixture.ts";

/** Returns all repairs that are proposed for the fabric and for a migration in it. */
function printedRepairs(fabric: Fabric): readonly (readonly ConfigChange[])[] {
  const index = indexFabric(fabric);
  const [endpoint] = fabric.endpoints;
  const target = fabric.devices.find(({ kind, name }) => kind === "host" && name !== endpoint?.device);
  const moves =
    endpoint === undefined || target === undefined ? [] : [{ endpoint: endpoint.name, target: target.name }];
  return [
    ...[...checkFabric(index), ...checkMoves(index, moves)].flatMap(({ fix }) => (fix === undefined ? [] : [fix])),
    ...sprawlReport(index).ports.flatMap(({ proposal }) => (proposal === undefined ? [] : [[proposal]])),
  ];
}

function connectedPairs(fabric: Fabric): ReadonlySet<string> {
  const index = indexFabric(fabric);
  const names = fabric.endpoints.map(({ name }) => name);
  return new Set(
    names.flatMap((from) =>
      names.flatMap((to) =>
        from !== to && arrives(flowPaths(index, { name: "", from, to, rateBps: 0 }, {}).forward)
          ? [`${from} to ${to}`]
          : [],
      ),
    ),
  );
}

const arrives = (path: Path): boolean =>
  path.kind === "known" || (path.kind === "open" && path.paths.every((one) => arrives(one.path)));

const removing = /\b(?:remove|del|delete|clear|no|undefine)\b|trunks=(?:\[\]|4095)/;

const whole = (fabric: Fabric): DrawnNetwork => ({ truth: fabric, described: fabric });

describe.each([
  ["faulty networks", drawnFaults, 40],
  ["bridged networks", drawnNetwork.map(whole), 15],
  ["any valid document", arbitraryFabric.map(whole), 30],
] as const)("in %s", (_what, fabrics, numRuns) => {
  test("proposed repairs do not disconnect endpoints", async () => {
    await fc.assert(
      fc.property(fabrics, ({ truth, described }) => {
        const before = connectedPairs(truth);
        for (const repair of printedRepairs(described)) {
          const after = connectedPairs(applyChanges(truth, repair));
          expect([...before].filter((pair) => !after.has(pair))).toEqual([]);
        }
      }),
      { numRuns },
    );
  });

  test("commands name their device, and remove only VLANs that are proven to be unused", async () => {
    await fc.assert(
      fc.property(fabrics, ({ described }) => {
        const changes = printedRepairs(described).flat();
        expect(changes.flatMap((change) => faultsOf(described, change))).toEqual([]);
      }),
      { numRuns },
    );
  });

  test("commands that allow a VLAN on a port remove nothing", async () => {
    await fc.assert(
      fc.property(fabrics, ({ described }) => {
        const lacking = described.links
          .flatMap(({ a, b }) => [a, b])
          .flatMap((port): readonly ConfigChange[] => {
            const before = portAt(described, port)?.vlans;
            return before === undefined || carries(before, 10) !== "no"
              ? []
              : [{ kind: "allow-vlan", port, vlan: 10, before }];
          });
        const commands = lacking.map((change) => repairText(indexFabric(described), [change]));
        expect(commands.filter((text) => !text.startsWith("check ") && removing.test(text))).toEqual([]);
      }),
      { numRuns },
    );
  });
});

const portAt = (fabric: Fabric, end: FabricEnd): Port | undefined =>
  fabric.devices.find(({ name }) => name === end.device)?.ports.find(({ name }) => name === end.port);

/** Returns what is wrong with the commands for a change. */
function faultsOf(fabric: Fabric, change: ConfigChange): readonly string[] {
  const text = renderChange(fabric, change).join("\n");
  const device = "port" in change ? change.port.device : change.device;
  const port = "port" in change ? portAt(fabric, change.port) : undefined;
  const isVlanChange = "before" in change && typeof change.before === "object";
  const isSomethingComplete = fabric.devices.some(({ isComplete }) => isComplete === true);
  const faults: Readonly<Record<string, boolean>> = {
    "does not name its device": text !== "" && text.split("\n")[0]?.includes(device) !== true,
    "removes VLANs although no device is described completely": removing.test(text) && !isSomethingComplete,
    "removes VLANs from a peer link": removing.test(text) && port?.name === "peer",
    "changes an unread port": isVlanChange && port?.vlans.kind === "unknown",
    "changes a port with assumed settings": isVlanChange && port?.knowledge === "assumed",
    "changes a routed port": isVlanChange && (port?.isRouted === true || port?.name === "routed"),
  };
  return Object.keys(faults).flatMap((fault) => (faults[fault] === true ? [`${text} ${fault}`] : []));
}
