import { expect, it } from "vitest";
import { buildFabric } from "@trunkline/fabric/testing";
import { hostName } from "@trunkline/model";
import type { HostObservation, ResourcePool, Rule, VmObservation } from "@trunkline/model";
import { never, phasesOf } from "../failover/failover.fixture.ts";
import type { Service } from "../index.ts";
import { unmatchedNames } from "./unmatched-names.ts";
import type { NamingFacts } from "./unmatched-names.ts";

const host = (name: string, change: object = {}) =>
  ({ name, reach: { kind: "up" }, figures: {}, ...change }) as unknown as HostObservation;
const vm = (id: string, name: string) => ({ id, name }) as VmObservation;
const snapshot = { hosts: [host("h1"), host("h2")], vms: [vm("1", "web 1"), vm("2", "db1")] };
const rule = (change: object) =>
  ({ name: "r", kind: "off", level: "must", vms: [vm("1", "old name")], hosts: ["h2"], ...change }) as unknown as Rule;
const failover = { firstVms: ["db*"], startAfter: ["web* after db1"], keepAutostart: ["db1"], monitoredVms: ["web 1"] };
const fabric = buildFabric({ devices: { h1: "host", sw1: "switch" }, links: ["h1/up0 sw1/p1"] });
const network = { sites: ["sw1=north", "h2=south"], capacities: ["sw1/p1=1G"] };

const healthy: NamingFacts = {
  snapshot,
  rules: [rule({ patterns: ["db*"] })],
  pools: [{ name: "p", vms: [vm("2", "db1")] } as unknown as ResourcePool],
  settings: { failover, network },
  fabric,
};

it("reports nothing if all names match, or if a member was only renamed", () => {
  expect(unmatchedNames(healthy)).toEqual([]);
});

const lostVms: [string, Partial<NamingFacts>, string, string][] = [
  ["rule r", { rules: [rule({ vms: [vm("9", "db1")] })] }, "db1", "rule add off r VM --host h2 --replace"],
  ["rule r", { rules: [rule({ patterns: ["app*"], level: "should" })] }, "app*", "--should --replace"],
  ["pool p", { pools: [{ name: "p", vms: [vm("9", "gone")] } as unknown as ResourcePool] }, "gone", "release p 9"],
  ...(["firstVms", "keepAutostart", "monitoredVms"] as const).map((key): (typeof lostVms)[number] => [
    `setting failover.${key}`,
    { settings: { failover: { ...failover, [key]: ["dns*", "db1"] } } },
    "dns*",
    `setting set failover.${key} '["db1"]'`,
  ]),
  [
    "setting failover.startAfter",
    { settings: { failover: { ...failover, startAfter: ["web* after db"] } } },
    "db",
    "failover.startAfter '[]'",
  ],
];

it.each<(typeof lostVms)[number]>([
  ...lostVms,
  ["rule r", { rules: [rule({ hosts: ["h2", "h3"] })] }, "h3", "rule add off r 'web 1' --host h2 HOST --replace"],
  ["setting network.sites", { settings: { network: { ...network, sites: ["sw2=north"] } } }, "sw2", "network.sites"],
  ["setting network.capacities", { settings: { network: { sites: [], capacities: ["sw1/p2=1G"] } } }, "sw1/p2", "'[]'"],
])("reports a name in the %s with its fix (%#)", (place, change, name, command) => {
  const found = unmatchedNames({ ...healthy, ...change });
  expect(found.map((one) => `${one.place.kind} ${one.place.name}`)).toEqual([place]);
  expect(found).toMatchObject([{ names: [name], fix: expect.stringContaining(command) }]);
});

it.each(lostVms)("reports no VM in the %s while a host was never read (%#)", (_, change) => {
  const hosts = [host("h1"), host("h2", { reach: { kind: "unreachable" }, figures: null })];
  expect(unmatchedNames({ ...healthy, ...change, snapshot: { ...snapshot, hosts } })).toEqual([]);
});

it("reports no switch while a part of the network is unread", () => {
  const settings = { network: { ...network, sites: ["sw2=north"] } };
  const hosts = [host("h1"), host("h2", { reach: { kind: "unreachable" } })];
  expect(unmatchedNames({ ...healthy, settings, fabric: undefined })).toEqual([]);
  expect(unmatchedNames({ ...healthy, settings, snapshot: { ...snapshot, hosts } })).toEqual([]);
});

const titlesOf = async ({ alarms }: Service): Promise<readonly string[]> =>
  (await alarms.list(never)).flatMap(({ kind, title }) => (kind === "name-unmatched" ? [title] : []));

it("a VM of a setting raises an alarm after its rename, but not while its host is unreachable", async () => {
  await phasesOf(
    async ({ cluster, clock, service, configure, restartController }) => {
      configure({ keepAutostart: ["web1"] });
      cluster.stopVm("web1");
      cluster.cutManagement("h1", true);
      await clock.sleep(30_000, never);
      expect(await titlesOf(service)).toEqual([]);
      const next = await restartController();
      expect(await titlesOf(next)).toEqual([]);
      cluster.cutManagement("h1", false);
      cluster.outsider.rename("web1", "h1", "www");
      await clock.sleep(60_000, never);
      expect(await titlesOf(next)).toEqual(["no VM matches web1 in the setting failover.keepAutostart"]);
    },
    { automation: "manual" },
  );
});

it("a rule warns of a host that has left the inventory, and raises an alarm while it is enabled", async () => {
  await phasesOf(async ({ service, store, restartController }) => {
    const spec = { name: "licence", kind: "off", level: "must", vms: ["web1"], hosts: [hostName("h3")] } as const;
    const { rule: added, warnings } = await service.rules.add(spec, "ann");
    expect(warnings).toBeUndefined();
    const next = await restartController(
      async () => await store.intents.putRule({ ...added, hosts: [hostName("h4")] }),
    );
    expect(await next.rules.list(never)).toMatchObject([{ warnings: [expect.stringContaining("no host matches h4")] }]);
    expect(await titlesOf(next)).toEqual(["no host matches h4 in the rule licence"]);
    await next.rules.setEnabled("licence", false, "ann");
    expect(await titlesOf(next)).toEqual([]);
  });
});
