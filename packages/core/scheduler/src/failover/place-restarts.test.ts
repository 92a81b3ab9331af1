import { hostName } from "@trunkline/model";
import type { HostHold } from "@trunkline/model";
import { expect, it } from "vitest";
import { at, host, snapshot, vm } from "../evacuation/snapshot.fixture.ts";
import { maintenanceHold } from "../host/record.ts";
import { placeRestarts } from "./place-restarts.ts";
import { beginRestart } from "./restart-steps.ts";

const [source, target] = [hostName("h1"), hostName("h2")];
const maintenance = maintenanceHold(target, "an operator", at(0));
const returning: HostHold = { ...maintenance, by: "failover", kind: "quarantine" };

it.each([
  ["has room for both", 32_768, [returning], [target, target]],
  ["has room for one", 12_288, [returning], [target, null]],
  ["is in maintenance", 32_768, [returning, maintenance], [null, null]],
])(
  "places two VMs whose only host is the returned target of their migrations, which %s",
  (_, sizeMiB, holds, hosts) => {
    const lost = [vm("vm1 h2 8192"), vm("vm2 h2 8192")].map((one) => ({
      vm: one,
      restart: beginRestart({ vm: one.id, name: one.name, memoryMiB: one.memoryMiB, from: target }, at(0)),
      isNext: true,
      cameFrom: source,
    }));
    const cluster = snapshot([host(source, 32_768, { reach: "unreachable" }), { ...host(target, sizeMiB), holds }], []);
    const places = placeRestarts({ snapshot: cluster, arrivals: [], starting: [], lost });
    expect(lost.map((one) => places.get(one.vm.id)?.host)).toEqual(hosts);
  },
);
