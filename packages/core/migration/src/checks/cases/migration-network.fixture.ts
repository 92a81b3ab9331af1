/** Cases for the migration network. */
import { fabric, facts } from "../facts.fixture.ts";
import { known, unknown } from "../known.ts";
import type { CheckCase } from "./check-case.fixture.ts";

export const migrationNetworkCases = (): readonly CheckCase[] => [
  ["migration-network", "packets get through", {}, "pass"],
  ["migration-network", "packets are lost", { migrationNetwork: { ...net, reaches: known(false) } }, "block"],
  ["migration-network", "not tested", { migrationNetwork: { ...net, reaches: silent } }, "unknown"],
  [
    "migration-network",
    "a firewall closes the port",
    { migrationNetwork: { ...net, isPortOpen: known(false) } },
    "block",
  ],
  [
    "migration-network",
    "the port was not tested",
    { migrationNetwork: { ...net, isPortOpen: unknown("no nc") } },
    "unknown",
  ],
  ["migration-network", "the port is open", { migrationNetwork: { ...net, isPortOpen: known(true) } }, "pass"],
  ["migration-network", "only TCP gets through", { migrationNetwork: { ...net, ...byTcp(true) } }, "pass"],
  ["migration-network", "neither ping nor TCP get through", { migrationNetwork: { ...net, ...byTcp(false) } }, "block"],
  [
    "migration-network",
    "only TCP gets through, so large packets are not tested",
    { migrationNetwork: { ...net, ...byTcp(true), untestedBytes: 9000 } },
    "unknown",
  ],
  ["migration-network", "large packets are lost", { migrationNetwork: { ...net, lostBytes: 9000 } }, "block"],
  [
    "migration-network",
    "a faster network loses large packets",
    { migrationNetwork: { ...net, avoided: { targetAddress: "192.0.2.2", lostBytes: 9000 } } },
    "warn",
  ],
  ["migration-network", "addresses found on the hosts", { migrationNetwork: { ...net, isFound: true } }, "pass"],
  ["migration-network", "no separate address", { migrationNetwork: { ...net, targetAddress: undefined } }, "warn"],
  [
    "migration-network",
    "its VLAN is missing on a port",
    { migrationNetwork: { ...net, reaches: silent }, fabric: fabric({ "sw1/p2": { kind: "trunk", trunks: [10] } }) },
    "block",
  ],
  [
    "migration-network",
    "its VLAN is missing in the description, but packets arrive",
    { fabric: fabric({ "sw1/p2": { kind: "trunk", trunks: [10] } }) },
    "warn",
  ],
];

const byTcp = (isOpen: boolean) => ({
  reaches: known(isOpen),
  isPortOpen: known(isOpen),
  pingFailure: "ping gets no answer",
});
const silent = unknown("connection refused");
const net = facts().migrationNetwork;
