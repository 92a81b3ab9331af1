import { expect, it } from "vitest";
import { hostName } from "./ids.ts";
import { incidentsOf } from "./incidents.ts";
import type { Alarm } from "./records/alarm.ts";

const restarted = (vm: string, from: string): Alarm => ({
  id: `vm-restarted:${vm}`,
  kind: "vm-restarted",
  severity: "warning",
  title: `${vm} was restarted on h3`,
  why: "",
  since: null,
  host: hostName("h3"),
  failedHost: hostName(from),
});
const [a, b, c] = [restarted("a", "h1"), restarted("b", "h2"), restarted("c", "h1")];

it("the restarts of one failed host are one incident", () => {
  expect(incidentsOf([a, b, c])).toMatchObject([
    { title: "failover of h1: 2 VMs restarted on other hosts", host: "h1", parts: [a, c] },
    b,
  ]);
});

it("an incident is acknowledged only if all its alarms are", () => {
  const acknowledged = { by: "ada", at: "2026-01-02T00:00:00Z", comment: "" };
  expect(incidentsOf([{ ...a, acknowledged }, c])[0]?.acknowledged).toBeUndefined();
  expect(incidentsOf([a, c].map((one) => ({ ...one, acknowledged })))[0]?.acknowledged).toBe(acknowledged);
});

it("other alarms with one ID are not a failover", () => {
  const other: Alarm = { ...a, kind: "vm-unprotected", failedHost: undefined };
  expect(incidentsOf([other, other])).toEqual([other, other]);
});
