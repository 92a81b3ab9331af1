import { hostName } from "@trunkline/model";
import { expect, it } from "vitest";
import { ruleOf } from "../rules/rules.fixture.ts";
import { firstPlaceOf } from "./first-place.ts";
import { host, snapshot, vm } from "./snapshot.fixture.ts";

const hosts = [host("h1", 4_096), host("h2", 8_192), host("h3", 16_384, { maintenance: "in" }), host("h4", 1_024)];
const stopped = vm("vm9 h2 2048 shutoff");
const cluster = snapshot(hosts, ["vm1 h1 1024", "vm2 h2 1024", stopped]);

it("the recommended host for a new VM is the one with the most room; others are ranked, or excluded with a reason", () => {
  const place = firstPlaceOf({ memoryMiB: 2_048, vcpus: 2 }, cluster);
  expect([place.best, place.hosts.map((one) => one.host)]).toEqual(["h2", ["h2", "h1"]]);
  expect(place.closed.map((one) => one.host)).toEqual(["h3", "h4"]);
  expect(firstPlaceOf({ memoryMiB: 100_000, vcpus: 1 }, cluster).best).toBeNull();
});

it("the recommended host for a stopped VM may be the host of its definition, and respects the rules of the VM", () => {
  expect(firstPlaceOf(stopped, cluster).best).toBe(hostName("h2"));
  expect(firstPlaceOf(stopped, { ...cluster, rules: [ruleOf("r", "apart must 2,9")] }).best).toBe(hostName("h1"));
});
