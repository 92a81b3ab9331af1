/** vm2 moves from esx2 to esx1, in the distributed port group DB. vCenter's answers are model-written. */
import { emptyFabric, indexFabric, managedNicChecks, withManagedCluster } from "@trunkline/fabric";
import type { Port } from "@trunkline/fabric";
import { hostName } from "@trunkline/model";
import { expect, test } from "vitest";
import { systemClock } from "../../system/system-clock.ts";
import { vsphereManager } from "./manager.ts";
import { ScriptedVcenter, portGroup, ref } from "./scripted-vcenter.fixture.ts";
import type { Fields } from "./xml.ts";

interface Layout {
  readonly setting?: Fields;
  readonly teaming?: Fields;
  /** The VM's own port. Default: not listed. */
  readonly port?: Fields;
  readonly allowsOverrides?: true;
  readonly uplinkVlans?: readonly number[];
  readonly lagVlans?: readonly number[];
  /** The switch ports of esx1. `unread`: no switch was read. */
  readonly target?: Partial<Port> | "unread";
  readonly health?: Fields;
  readonly isHealthOff?: true;
  readonly neighbour?: (host: string, port: string) => Fields;
}

const ranges = (vlans: readonly number[]) => vlans.map((start) => ({ start, end: start }));
const trunk = (vlans: readonly number[]) => ({
  $type: "VmwareDistributedVirtualSwitchTrunkVlanSpec",
  vlanId: ranges(vlans),
});
const tagged = (vlanId: number) => ({ $type: "VmwareDistributedVirtualSwitchVlanIdSpec", inherited: false, vlanId });
const cdp = (portId: string, vlan?: number): Fields => ({ connectedSwitchPort: { devId: "leaf", portId, vlan } });
const cards = [2, 3];

function vcenterOf(layout: Layout): ScriptedVcenter {
  const { lagVlans, uplinkVlans, health, port, neighbour = (_, name) => cdp(name) } = layout;
  const vcenter = new ScriptedVcenter();
  const uplinkPort = cards.map((key) => ({ key, value: `Uplink ${key}` }));
  const { HostProxySwitch: usual } = (vcenter.objects.get("host-1")?.values["config.network.proxySwitch"] ??
    {}) as Record<string, Fields>;
  for (const host of lagVlans === undefined ? ["host-1", "host-2"] : [])
    vcenter.change(host, {
      "config.network.proxySwitch": { HostProxySwitch: { ...usual, uplinkPort, hostLag: undefined } },
    });
  const uplinkTeamingPolicy = {
    ...layout.teaming,
    uplinkPortOrder: { activeUplinkPort: ["lag1", "Uplink 2", "Uplink 3"] },
  };
  vcenter.change(
    "group-1",
    portGroup("group-1", "DB", {
      defaultPortConfig: { vlan: tagged(20), uplinkTeamingPolicy, ...layout.setting },
      policy: { uplinkTeamingOverrideAllowed: layout.allowsOverrides },
    }),
  );
  vcenter.put(
    "DistributedVirtualPortgroup",
    "uplinks",
    portGroup("uplinks", "Uplinks", { uplink: true, defaultPortConfig: { vlan: uplinkVlans && trunk(uplinkVlans) } }),
  );
  vcenter.change("dvs-1", {
    config: {
      lacpGroupConfig: lagVlans && { key: "1", vlan: { vlanId: ranges(lagVlans) } },
      healthCheckConfig: ["VlanMtu", "Teaming"].map((kind) => ({
        $type: `VMwareDVS${kind}HealthCheckConfig`,
        enable: layout.isHealthOff !== true,
      })),
    },
    runtime: {
      hostMemberRuntime: {
        host: ref("HostSystem", "host-1"),
        healthCheckResult: health && cards.map((uplinkPortKey) => ({ uplinkPortKey, ...health })),
      },
    },
  });
  vcenter.ports = port === undefined ? [] : [{ key: "7", portgroupKey: "group-1", config: { setting: port } }];
  vcenter.hintsOf = (host) => cards.map((card) => ({ device: `vmnic${card}`, ...neighbour(host, `${host}-${card}`) }));
  return vcenter;
}

/** Returns the results that do not pass; those of the present state begin with "now". */
async function problemsOf(layout: Layout): Promise<readonly string[]> {
  const login = { kind: "password", user: "reader", password: "unused" } as const;
  const manager = vsphereManager(
    { product: "vsphere", url: "https://vcenter.invalid" },
    login,
    vcenterOf(layout).connect,
    systemClock,
  );
  const reading = await manager.read(new AbortController().signal);
  const { target } = layout;
  const ports = ["esx1", "esx2"].flatMap((host) =>
    cards.map((card): Port => ({
      name: `${host}-${card}`,
      vlans: { kind: "trunk", trunks: [10, 20, 30] },
      hints: { description: `to ${host}-${card}` },
      ...(host === "esx1" && target !== "unread" && target),
    })),
  );
  const index = indexFabric(
    withManagedCluster(
      { ...emptyFabric, devices: target === "unread" ? [] : [{ name: "leaf", kind: "switch", ports }] },
      reading,
    ).fabric,
  );
  const on = (host: string) =>
    reading.vms.slice(1, 2).flatMap((vm) => managedNicChecks(index, reading, vm, hostName(host), true));
  return [
    ...new Set([
      ...on("esx2").flatMap(({ severity }) => (severity === "block" ? ["now cut off"] : [])),
      ...on("esx1").flatMap(({ severity, rule }) => (severity === "pass" ? [] : [`${severity} ${rule}`])),
    ]),
  ];
}

const without20 = { vlans: { kind: "trunk", trunks: [10, 30] } } as const;
const [hash, byPort] = [{ policy: { value: "loadbalance_ip" } }, { policy: { value: "loadbalance_srcid" } }];
const [block, unknown, cutOff] = ["block vlan-trunked", "unknown vlan-trunked", "now cut off"];
const natives = (target: number): Layout => ({
  target: "unread",
  setting: { vlan: tagged(0) },
  neighbour: (host, port) => cdp(port, host === "esx1" ? target : 100),
});
const described: Layout["neighbour"] = (_, port) => ({
  lldpInfo: { chassisId: "leaf", portId: "517", parameter: { key: "Port Description", value: `to ${port}` } },
});
const [trunked, untrunked] = [{ trunkedVlan: ranges([20]) }, { untrunkedVlan: ranges([20]) }];

test.each<[string, Layout, string, Layout]>([
  ["IP hash without a channel", { teaming: hash }, "warn teaming", { teaming: hash, target: { lag: "po1" } }],
  ["port ID on a channel", { teaming: byPort, target: { lag: "po1" } }, "warn teaming", { teaming: byPort }],
  [
    "Notify Switches off",
    { teaming: { notifySwitches: { value: false } } },
    "warn teaming",
    { teaming: { notifySwitches: { value: true } } },
  ],
  ["the range of the uplinks", { uplinkVlans: [10] }, cutOff, { uplinkVlans: [10, 20] }],
  [
    "the range of a LAG",
    { lagVlans: [10], uplinkVlans: [20] },
    cutOff,
    { lagVlans: [20], uplinkVlans: [10], teaming: byPort, target: { lag: "po1" } },
  ],
  [
    "a blocked port group",
    { setting: { blocked: { value: true } } },
    cutOff,
    { setting: { blocked: { value: false } } },
  ],
  [
    "a blocked port",
    { port: { blocked: { inherited: false, value: true } } },
    cutOff,
    { port: { blocked: { inherited: false, value: false } } },
  ],
  [
    "a gap behind possible overrides",
    { allowsOverrides: true, target: without20 },
    block,
    { allowsOverrides: true, target: without20, port: { vlan: tagged(30) } },
  ],
  ["overrides that were not read", { allowsOverrides: true }, unknown, { allowsOverrides: true, port: {} }],
  [
    "a listed VLAN of a trunk",
    { setting: { vlan: trunk([10, 20]) }, target: without20 },
    block,
    { setting: { vlan: trunk([10, 20]) } },
  ],
  ["a port that LLDP only describes", { neighbour: described, target: without20 }, block, { neighbour: described }],
  ["a measured gap", { target: "unread", health: untrunked }, block, { target: "unread", health: trunked }],
  [
    "a measured gap without neighbours",
    { target: "unread", health: untrunked, neighbour: () => ({}) },
    block,
    { target: "unread", health: trunked, neighbour: () => ({}) },
  ],
  [
    "a measured gap at a port with the VLAN",
    { health: untrunked },
    "warn switch-health",
    { health: untrunked, isHealthOff: true },
  ],
  [
    "a measured MTU",
    { health: { vlanNotSupportSwitchMtu: ranges([20]) } },
    "warn switch-health",
    { health: { vlanNotSupportSwitchMtu: ranges([10]) } },
  ],
  [
    "measured teaming",
    { health: { teamingStatus: "nonIphashMismatch" } },
    "warn switch-health",
    { health: { teamingStatus: "nonIphashMatch" } },
  ],
])("finds %s, and passes its twin", async (_, fault, problem, twin) => {
  expect(await problemsOf(fault)).toContain(problem);
  expect(await problemsOf(twin)).toEqual([]);
});

test("blocks another native VLAN that CDP reports, but the same one proves no path", async () => {
  expect([await problemsOf(natives(200)), await problemsOf(natives(100))]).toEqual([[block], [unknown]]);
});
