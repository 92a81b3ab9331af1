import { hostName } from "@trunkline/model";
import { describe, expect, test } from "vitest";
import { systemClock } from "../../system/system-clock.ts";
import { hasRecordings, outputOf, publicRecording } from "../external-files.fixture.ts";
import type { Connect } from "../https.ts";
import { managerLimits } from "../limits.ts";
import { readManagerRecording, recordManager } from "../recording.ts";
import { hostNetwork } from "./host-network.ts";
import { vsphereManager } from "./manager.ts";
import { callOf } from "./recording.ts";
import { ScriptedVcenter, portGroup, ref } from "./scripted-vcenter.fixture.ts";
import { find, parseXml } from "./xml.ts";

const { signal } = new AbortController();
const login = { kind: "password", user: "reader", password: "hunter2 <&>" } as const;
const access = { product: "vsphere", url: "https://vcenter.invalid" } as const;

function setUp(cluster?: string) {
  const vcenter = new ScriptedVcenter();
  const time = { nowMs: 0 };
  const clock = { ...systemClock, nowMs: () => time.nowMs };
  const manager = vsphereManager(
    { ...access, ...(cluster !== undefined && { cluster }) },
    login,
    vcenter.connect,
    clock,
  );
  const calls = (): readonly string[] => vcenter.requests.splice(0).map((body) => callOf({ body }).call);
  return { vcenter, manager, time, calls };
}

test("reads switches, teaming, neighbours, rules and loads from several pages", async () => {
  const { hosts, vms, rules, isBalancing } = await setUp().manager.read(signal);
  expect(hosts.map(({ name, cpuUsedRatio }) => [name, cpuUsedRatio])).toEqual([
    ["esx1", 0.25],
    ["esx2", 0.25],
  ]);
  expect(hosts[0]?.network.networks).toEqual([
    {
      name: "DB",
      kind: "distributed-port-group",
      switch: "dvs",
      vlan: 20,
      active: ["vmnic2", "vmnic3"],
      standby: ["vmnic4"],
      mtu: 9000,
    },
    {
      name: "Web/1",
      kind: "port-group",
      switch: "vSwitch0",
      vlan: 10,
      active: ["vmnic0"],
      standby: ["vmnic1"],
      mtu: 1500,
    },
  ]);
  expect(hosts[0]?.network.uplinks).toMatchObject([
    {
      speedBps: 10e9,
      heardVlans: [10],
      neighbour: { protocol: "cdp", names: ["leaf1(FDO1)"], ports: ["Ethernet1/1"] },
    },
    { isUp: false },
    {
      bond: "dvs-lag1",
      neighbour: { protocol: "lldp", names: ["leaf2", "00:1c:73:00:00:01"], ports: ["xe-0/0/2", "517"] },
    },
    { bond: "dvs-lag1" },
    { name: "vmnic4" },
  ]);
  expect(vms.map(({ nics }) => nics.map(({ network, unknown }) => unknown ?? network))).toEqual([
    ["Web/1"],
    ["DB"],
    [expect.stringContaining("NSX")],
  ]);
  expect(rules).toEqual([
    { name: "licence", kind: "on", level: "must", vms: [vms[0]?.id], hosts: ["esx1"], isEnabled: true },
  ]);
  expect(isBalancing).toBe(false);
});

test.each([
  [{ backingType: "nsx" }, "NSX"],

  [{ defaultPortConfig: { vlan: { $type: "VmwareDistributedVirtualSwitchPvlanSpec", pvlanId: 5 } } }, "private VLAN"],
])("a port group with %j is unknown", async (config, why) => {
  const { vcenter, manager } = setUp();
  vcenter.change("group-1", portGroup("group-1", "DB", config));
  vcenter.change("host-1", { network: { ManagedObjectReference: ref("DistributedVirtualPortgroup", "group-1") } });
  expect((await manager.read(signal)).hosts[0]?.network.networks[0]?.unknown).toContain(why);
});

test("later cycles fetch only changes", async () => {
  const { vcenter, manager, calls } = setUp();
  const before = await manager.read(signal);
  calls();
  vcenter.change("vm-1", { "runtime.host": ref("HostSystem", "host-2") });
  vcenter.remove("vm-3");
  const task = {
    "info.descriptionId": "Drm.ExecuteVMotionLRO",
    "info.entity": ref("VirtualMachine", "vm-2"),
    "info.state": "running",
  };
  vcenter.put("Task", "task-1", task);
  const after = await manager.read(signal);
  expect(calls()).toEqual(["HasPrivilegeOnEntities", "WaitForUpdatesEx"]);
  expect(after.vms).toEqual([{ ...before.vms[0], host: "esx2" }, before.vms[1]]);
  expect(after.migrations).toEqual([{ task: "task-1", vm: before.vms[1]?.id, source: "esx2" }]);
});

test("loses no change when the session expires or an answer fails", async () => {
  const { vcenter, manager } = setUp();
  await manager.read(signal);
  vcenter.remove("vm-3");
  vcenter.expireSession();
  expect((await manager.read(signal)).vms).toHaveLength(2);
  vcenter.remove("vm-2");
  vcenter.faults.set("WaitForUpdatesEx", "SystemError");
  await expect(manager.read(signal)).rejects.toThrow(
    "vCenter at vcenter refuses WaitForUpdatesEx: It failed. (SystemError)",
  );
  vcenter.faults.clear();
  expect((await manager.read(signal)).vms).toHaveLength(1);
});

test("keeps the data of a host that stops answering", async () => {
  const { vcenter, manager } = setUp();
  const before = await manager.read(signal);
  vcenter.change("host-2", { "runtime.connectionState": "notResponding", "config.network.pnic": undefined });
  vcenter.change("vm-2", { "runtime.powerState": "poweredOff" });
  const after = await manager.read(signal);
  expect([after.hosts[1], after.vms]).toEqual([
    { ...before.hosts[1], silent: "esx2 does not answer vCenter" },
    before.vms,
  ]);
  expect(await manager.locate("vm-2", signal)).toEqual({ kind: "unknown", why: "esx2 does not answer vCenter" });
  expect(await manager.locate("vm-1", signal)).toEqual({ kind: "present", host: "esx1", power: "running" });
});

test("keeps the neighbours of a host that does not report them, but not the VLANs that it heard", async () => {
  const { vcenter, manager, time } = setUp();
  await manager.read(signal);
  time.nowMs += managerLimits.neighbourAgeMs;
  vcenter.faults.set("QueryNetworkHint", "HostCommunication");
  const { hosts, remarks } = await manager.read(signal);
  const { neighbour, heardVlans } = hosts[0]?.network.uplinks[0] ?? {};
  expect([neighbour?.protocol, heardVlans, remarks.length]).toEqual(["cdp", undefined, 2]);
});

test.each(["rootFolder", "domain-c1", "pool-1"])("a login that may not read %s is an error", async (object) => {
  const { vcenter, manager } = setUp();
  vcenter.unreadable.add(object);
  await expect(manager.test(signal)).rejects.toMatchObject({ code: "manager.rights" });
  await expect(manager.read(signal)).rejects.toMatchObject({ code: "manager.rights" });
});

test("does not repeat a refused password at once, which would lock the account", async () => {
  const { vcenter, manager, time, calls } = setUp();
  vcenter.faults.set("Login", "InvalidLogin");
  for (let tries = 0; tries < 2; tries += 1)
    await expect(manager.read(signal)).rejects.toMatchObject({ code: "manager.login" });
  expect(calls().filter((call) => call === "Login")).toHaveLength(1);
  vcenter.faults.clear();
  time.nowMs += managerLimits.loginPauseMs;
  expect((await manager.test(signal)).cluster).toBe("prod");
});

test("needs --cluster if there are several", async () => {
  const testOf = async (cluster?: string) => {
    const { vcenter, manager } = setUp(cluster);
    vcenter.put("ClusterComputeResource", "domain-c2", { name: "test" });
    return await manager.test(signal);
  };
  await expect(testOf()).rejects.toMatchObject({
    code: "usage.invalid",
    hint: "Choose one with --cluster: prod, test",
  });
  await expect(testOf("other")).rejects.toThrow("has no cluster other");
  expect((await testOf("test")).cluster).toBe("test");
});

test("passes vCenter's own verdict on", async () => {
  const { vcenter, manager } = setUp();
  const verdicts = async () =>
    await manager.precheck({ vm: "vm-1", source: hostName("esx1"), target: hostName("esx2") }, signal);
  expect(await verdicts()).toMatchObject([{ severity: "pass" }]);
  vcenter.checkResult = {
    warning: { fault: { $type: "NoGuestHeartbeat" } },
    error: { localizedMessage: "The CPU differs." },
  };
  expect(await verdicts()).toMatchObject([
    { severity: "block", message: "vCenter reports: The CPU differs." },
    { severity: "warn" },
  ]);
  vcenter.faults.set("CheckRelocate_Task", "MethodNotFound");
  expect(await verdicts()).toMatchObject([{ severity: "unknown" }]);
});

test("records a reading without secrets, and reads the same from the recording", async () => {
  const { vcenter, manager } = setUp();
  const open = (connect: Connect) => vsphereManager(access, login, connect, systemClock);
  const text = await recordManager(access, login, { connect: vcenter.connect, open, clock: systemClock }, signal);
  expect(text).not.toMatch(/hunter2|session-key|cookie/);
  const [live, replayed] = [await manager.read(signal), await readManagerRecording(text, systemClock)];
  expect([replayed?.vms, replayed?.hosts[0]?.network]).toEqual([live.vms, live.hosts[0]?.network]);
});

test.each(["", "Bad Gateway", "<a><b></a>", "<a><b></b>", "<a>".repeat(200)])(
  "refuses the answer %#, which is no complete document",
  (text) => {
    expect(() => parseXml(text)).toThrow(/./);
  },
);

describe.runIf(hasRecordings)("recorded answers", () => {
  test("the standard switch of a real ESXi 8.0.3 is read", () => {
    const lines = outputOf("xz", "-dc", publicRecording("vsphere-8.0.3-host-vm-network.jsonl.xz")).split("\n");
    const { response } = JSON.parse(lines.find((line) => line.includes("HostConfigInfo")) ?? "") as {
      response: string;
    };
    const network = find(parseXml(response), "Body.FetchResponse.returnval.network");
    const lists = ["pnic", "vswitch", "portgroup"].map((name) => {
      const children = network?.children.filter((child) => child.name === name) ?? [];
      return [`config.network.${name}`, { name: "val", type: undefined, text: "", children }] as const;
    });
    const { uplinks, networks } = hostNetwork(
      { type: "HostSystem", id: "host-14", values: new Map(lists) },
      new Map(),
      [],
    );
    expect(uplinks).toMatchObject([{ name: "vmnic0", switch: "vSwitch0", isUp: true }]);
    expect(networks.find(({ name }) => name === "VM Network")).toMatchObject({
      vlan: 0,
      active: ["vmnic0"],
      mtu: 1500,
    });
  });
});
