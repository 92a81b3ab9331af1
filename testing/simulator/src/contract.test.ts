/** The simulator fulfils the contract of the ports. The lab runs the same tests on real hosts. */
import { describe, expect, it } from "vitest";
import type { ContractHarness, PowerHarness } from "@trunkline/contracts";
import {
  diskContract,
  hostEnvironmentContract,
  framesContract,
  hostPortsContract,
  hypervisorContract,
  powerContract,
  transferContract,
  vmPowerContract,
} from "@trunkline/contracts";
import { oneSwitch } from "./cluster/one-switch.ts";
import { h1, h2, stageOf, twoHosts } from "./cluster/cluster.fixture.ts";
import type { Stage } from "./cluster/cluster.fixture.ts";

function harnessOf({ cluster }: Stage): ContractHarness {
  const { world } = cluster.connect("c1");
  const { id: vm, name: vmName, persistent: isPersistent } = cluster.vm("vm1");
  return {
    world,
    source: h1,
    target: h2,
    vm,
    vmName,
    isPersistent,
    silence: async (host) => {
      cluster.killDaemon(host);
    },
    restore: async (host) => {
      cluster.startDaemon(host);
    },
    stopVm: async () => {
      cluster.stopVm(vmName);
    },
    startVm: async (host) => {
      cluster.startVm(vmName, host);
    },
  };
}

describe.each([
  ["persistent", true],
  ["transient", false],
])("with a %s VM", (_kind, persistent) => {
  it.each([...hypervisorContract, ...vmPowerContract, ...transferContract, ...hostEnvironmentContract])(
    "$duty",
    async ({ check }) => {
      const stage = stageOf(twoHosts({ persistent }));
      await stage.clock.run(check(harnessOf(stage)));
      expect(stage.cluster.violations()).toEqual([]);
      expect(stage.cluster.runningOn("vm1")).toHaveLength(1);
    },
  );
});

describe("copies of disks", () => {
  it.each(diskContract)("$duty", async ({ check }) => {
    const { cluster, clock } = stageOf(twoHosts({ persistent: true }));
    const { world } = cluster.connect("c1");
    await clock.run(check({ world, host: h1, vm: cluster.vm("vm1").id, target: "vda", folder: "/srv/san" }));
    expect(cluster.violations()).toEqual([]);
  });
});

function powerOf({ cluster, clock }: Stage): PowerHarness {
  const [power] = cluster.connect("c1").world.power(h2);
  const supply = cluster.supply("h2");
  if (power === undefined) throw new Error("h2 has a way to its power");
  return {
    power,
    clock,
    isOn: async () => supply.isOn,
    silence: async () => {
      supply.silent.add("ipmi");
    },
    restore: async () => {
      supply.silent.clear();
    },
  };
}

describe("the power of a simulated host", () => {
  it.each(powerContract)("$duty", async ({ check }) => {
    const spec = twoHosts({ persistent: true });
    const path = { method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] } as const;
    const stage = stageOf({ ...spec, hosts: spec.hosts.map((host) => ({ ...host, power: [path] })) });
    await stage.clock.run(check(powerOf(stage)));
    expect(stage.cluster.violations()).toEqual([]);
  });
});

describe("the operating system of a simulated host", () => {
  it.each(hostPortsContract)("$duty", async ({ check }) => {
    const spec = twoHosts();
    const stopped = ["vm2", "vm3"].map((name) => ({
      name,
      host: "h1",
      memoryMiB: 512,
      persistent: true,
      isStopped: true,
    }));
    const { cluster, clock } = stageOf({ ...spec, vms: [...spec.vms, ...stopped] });
    cluster.turnOff("h2");
    const { world: ports } = cluster.connect("c1");
    const images = ["/srv/san/vm2.qcow2", "/srv/san/vm3.qcow2"] as const;
    await clock.run(check({ ports, host: h1, silentHost: h2, folder: "/srv/san", images, vm: cluster.vm("vm1").id }));
    expect(cluster.violations()).toEqual([]);
  });
});

describe("the frames of simulated hosts", () => {
  it.each(framesContract)("$duty", async ({ check }) => {
    const { cluster, clock } = stageOf({ ...twoHosts(), ...oneSwitch(["h1", "h2"], 1e9) });
    const { world } = cluster.connect("c1");
    const [sender, listener] = [world.packets(h1), world.packets(h2)];
    if (sender === undefined || listener === undefined) throw new Error("the hosts have no shell");
    const cut = (): void => cluster.outsider.setTrunk("s1", "to-h2", []);
    await clock.run(check({ sender, listener, device: "up0", clock, cut }));
    expect(cluster.violations()).toEqual([]);
  });
});
