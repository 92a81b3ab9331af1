import { expect, test } from "vitest";
import { neighbourEvent } from "./kernel.ts";

test.each([
  ["10.0.1.51 dev vlan110 lladdr 52:54:00:00:01:51 REACHABLE", "heard"],
  ["10.0.1.51 dev vlan110 lladdr 52:54:00:00:01:51 used 0/0/0 probes 1 STALE", "heard"],
  ["miss 10.0.1.51 dev vlan110 INCOMPLETE ", "missed"],
  ["10.0.1.51 dev vlan110 FAILED", "missed"],
])("%s", (line, kind) => {
  expect(neighbourEvent(line)).toEqual({ kind, address: "10.0.1.51", device: "vlan110" });
});

test.each([
  "Deleted 10.0.1.51 dev vlan110 lladdr 52:54:00:00:01:51 STALE",
  "10.0.1.51 dev vlan110 INCOMPLETE",
  "fe80::1 dev vlan110 lladdr 52:54:00:00:01:51 router REACHABLE",
  "",
])("returns nothing for neighbour entries that prove no machine: %j", (line) => {
  expect(neighbourEvent(line)).toBeUndefined();
});
