import { known } from "@trunkline/migration";
import type { GuestTraffic } from "@trunkline/migration";
import { facts, vm } from "@trunkline/migration/testing";
import type { MoveRequest } from "@trunkline/model";
import { VirtualClock } from "@trunkline/simulator";
import { expect, test, vi } from "vitest";
import { source, target, VlanNetwork } from "../../facts/network/vlan-network.fixture.ts";
import { Knowledge } from "../../knowledge/knowledge.ts";
import type { InformedWorld } from "../../knowledge/knowledge.ts";
import { TargetNetwork } from "./target-network.ts";

test("frames test the guest's VLANs during the copy, but not during its last pass", async () => {
  const clock = new VirtualClock();
  const network = new VlanNetwork({ host: "card", ports: ["native"], hasTcpdump: true, login: "root" }, clock);
  const packets = vi.fn<typeof network.world.packets>(network.world.packets);
  const world = {
    ...network.world,
    packets,
    knowledge: new Knowledge(clock),
  } as unknown as InformedWorld;
  const end = new AbortController();
  const ofMove = facts({
    vm: vm({ nics: [network.nic] }),
    sourceNetworking: network.networking(source),
    targetNetworking: network.networking(target),
    guestTraffic: [{ mac: network.nic.mac, vlans: known([{ vlan: 30, arrives: known(true) }]) } as GuestTraffic],
  });
  let isCopying = true;
  const watch = new TargetNetwork(world, { source, target, asked: {} } as MoveRequest, { facts: ofMove, checks: [] });
  const watching = watch.watch(
    () => undefined,
    end.signal,
    () => isCopying,
  );
  const sendsInAMinute = async (): Promise<boolean> => {
    packets.mockClear();
    await clock.run(clock.sleep(60_000, end.signal));
    return packets.mock.calls.length > 0;
  };

  expect(await sendsInAMinute()).toBe(true);
  isCopying = false;
  // A test that has begun may end.
  await sendsInAMinute();
  expect(await sendsInAMinute()).toBe(false);
  end.abort();
  await clock.run(watching);
});
