import { hostName, vmId } from "@trunkline/model";
import type { PlannedRestart } from "@trunkline/model";
import { expect, test } from "vitest";
import { outcomeOf, protectionOf } from "./protection.ts";

const vm = (name: string, held: string | null = null): PlannedRestart => ({
  vm: vmId("00000000-0000-4000-8000-000000000001"),
  name,
  memoryMiB: 1_024,
  target: hostName("grace"),
  reason: "",
  warnings: [],
  held,
});
const host = hostName("ada");
const lost = { vm: vm("db").vm, name: "db", memoryMiB: 65_536, why: "no host has room" };

test("a VM is protected as far as the settings and its own needs allow", () => {
  const [alone, paused] = [{ confirmation: null }, { confirmation: "automation is paused" }];
  expect(protectionOf(vm("web"), alone, "automatic").text).toBe("Automatic restart");
  expect(protectionOf(vm("web"), paused, "automatic").text).toBe("Restart after confirmation");
  expect(protectionOf(vm("web", "its TPM state is only on ada"), alone, "automatic")).toMatchObject({
    text: "Manual start",
    why: "its TPM state is only on ada",
  });
  expect(protectionOf(vm("web"), alone, "off").text).toBe("Stays off");
});

test("the outcome of a host counts the VMs that stay off", () => {
  const plan = { host, restarts: [vm("a"), vm("b", "no copy")], lost: [lost] };
  expect(outcomeOf(plan, "manual")).toEqual({ restarting: 1, held: 1, lost: 1 });
  expect(outcomeOf(plan, "off")).toEqual({ restarting: 0, held: 2, lost: 1 });
});
