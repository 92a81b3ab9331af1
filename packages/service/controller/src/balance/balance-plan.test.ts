import { expect, it } from "vitest";
import { hostName, vmId, calendar } from "@trunkline/model";
import type { JournalMove } from "@trunkline/ports";
import { leftHosts, vmsInCooldown } from "./balance-plan.ts";

const vm = (number: number) => vmId(`00000000-0000-4000-8000-00000000000${number}`);
const move = (number: number, changedAt: string, outcome: string): JournalMove =>
  ({
    request: { vm: vm(number), source: hostName(`h${number}`) },
    changedAt,
    report: { outcome },
  }) as unknown as JournalMove;

it("the balancer does not migrate a VM again within ten minutes, and the reason contains the time since its last migration", () => {
  const recent = [
    move(1, "2026-11-26T11:57:00.000Z", "completed"),
    move(2, "2026-11-26T11:49:59.000Z", "completed"),
    move(3, "2026-11-26T11:59:00.000Z", "refused"),
    move(1, "2026-11-26T11:51:00.000Z", "completed"),
  ];
  expect([...vmsInCooldown(recent, { at: "2026-11-26T12:00:00.000Z", timeline: calendar })]).toEqual([
    [vm(1), "the VM was migrated 3 min ago; the balancer waits 10 min after a migration"],
  ]);
});

it("the balancer remembers for an hour which hosts a VM has left", () => {
  const recent = [
    move(1, "2026-11-26T11:57:00.000Z", "completed"),
    move(2, "2026-11-26T11:01:00.000Z", "completed"),
    move(3, "2026-11-26T10:59:00.000Z", "completed"),
    move(4, "2026-11-26T11:59:00.000Z", "failed"),
  ];
  expect([...leftHosts(recent, { at: "2026-11-26T12:00:00.000Z", timeline: calendar })]).toEqual([
    [vm(1), ["h1"]],
    [vm(2), ["h2"]],
  ]);
});
