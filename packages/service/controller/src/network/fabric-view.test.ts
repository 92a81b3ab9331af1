import type { PortVlans } from "@trunkline/fabric";
import { TrunklineError } from "@trunkline/model";
import type { VirtualSwitch, World } from "@trunkline/ports";
import { describe, expect, it } from "vitest";
import { changePorts } from "./fabric-view.ts";
import type { PortChange } from "../plane/control-plane.ts";

const never = new AbortController().signal;
const trunk = (...trunks: readonly number[]): PortVlans => ({ kind: "trunk", trunks });

/** A switch that accepts but does not apply changes of the port `ignoring`, and refuses changes of the port `refusing`. */
function fakeSwitch(
  name: string,
  ports: Map<string, PortVlans>,
  faults: { ignoring?: string; refusing?: string } = {},
) {
  return {
    name,
    readBridges: async () => [{ name: "br0", ports: [...ports].map(([port, vlans]) => ({ name: port, vlans })) }],
    setPortVlans: async (port: string, before: PortVlans, after: PortVlans) => {
      if (port === faults.refusing || JSON.stringify(ports.get(port)) !== JSON.stringify(before))
        throw new TrunklineError("fabric.changed", `port ${port} of ${name} is not as it was`);
      if (port !== faults.ignoring) ports.set(port, after);
    },
  } as unknown as VirtualSwitch;
}

const worldOf = (...switches: readonly VirtualSwitch[]): World =>
  ({ virtualSwitches: () => switches, clock: { deadline: () => never } }) as unknown as World;

const change = (device: string, port: string, before: PortVlans, after: PortVlans): PortChange => ({
  device,
  port,
  before,
  after,
});

describe("changes of ports", () => {
  it("are applied in order, and each is verified", async () => {
    const [one, two] = [new Map([["p1", trunk(20)]]), new Map([["p2", trunk(30)]])];
    const changes = [change("a", "p1", trunk(20), trunk(10, 20)), change("b", "p2", trunk(30), trunk(10, 30))];
    expect(await changePorts(worldOf(fakeSwitch("a", one), fakeSwitch("b", two)), changes, never)).toEqual(changes);
    expect([one.get("p1"), two.get("p2")]).toEqual([trunk(10, 20), trunk(10, 30)]);
  });

  it("are all reverted if one is refused", async () => {
    const [one, two] = [new Map([["p1", trunk(20)]]), new Map([["p2", trunk(31)]])];
    const changes = [change("a", "p1", trunk(20), trunk(10, 20)), change("b", "p2", trunk(30), trunk(10, 30))];
    const world = worldOf(fakeSwitch("a", one), fakeSwitch("b", two));
    await expect(changePorts(world, changes, never)).rejects.toMatchObject({ code: "fabric.changed" });
    expect([one.get("p1"), two.get("p2")]).toEqual([trunk(20), trunk(31)]);
  });

  it("fail if the switch accepts a change but does not apply it", async () => {
    const ports = new Map([["p1", trunk(20)]]);
    const changes = [change("a", "p1", trunk(20), trunk(10, 20))];
    await expect(
      changePorts(worldOf(fakeSwitch("a", ports, { ignoring: "p1" })), changes, never),
    ).rejects.toMatchObject({
      code: "fabric.not-applied",
    });
    expect(ports.get("p1")).toEqual(trunk(20));
  });

  it("are all refused if one is for a device that cannot be changed", async () => {
    const ports = new Map([["p1", trunk(20)]]);
    const changes = [change("a", "p1", trunk(20), trunk(10, 20)), change("nexus", "Eth1", trunk(), trunk(10))];
    await expect(changePorts(worldOf(fakeSwitch("a", ports)), changes, never)).rejects.toMatchObject({
      code: "fabric.unknown",
    });
    expect(ports.get("p1")).toEqual(trunk(20));
  });
});
