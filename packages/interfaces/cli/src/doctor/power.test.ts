import { hostName } from "@trunkline/model";
import type { CheckResult, InventoryHost } from "@trunkline/model";
import type { PowerControl, World } from "@trunkline/ports";
import { expect, it } from "vitest";
import { askAll } from "./finding.ts";
import type { Finding } from "./finding.ts";
import { powerQuestions } from "./power.ts";

const hostUuid = "4c4c4544-0042-3510-8054-b7c04f4a3232";

async function findingsOf(addresses: Readonly<Record<string, string>>, checks: readonly CheckResult[]) {
  const checkedUuids: (string | undefined)[] = [];
  const hosts = Object.entries(addresses).map(([name, address]): InventoryHost => {
    const power = [{ method: "ipmi", address }] as const;
    return { name: hostName(name), uri: `qemu+ssh://${name}/system`, power };
  });
  const control = (host: InventoryHost["name"]): PowerControl => ({
    host,
    method: "ipmi",
    can: ["tell", "cut"],
    read: async () => ({ state: "on" }),
    check: async (_, uuid) => {
      checkedUuids.push(uuid);
      return checks;
    },
    powerOff: async () => undefined,
    powerOn: async () => undefined,
  });
  const world = {
    inventory: { hosts, switches: [], links: [], probes: [], services: [] },
    power: (host: InventoryHost["name"]) => [control(host)],
    hypervisor: () => ({ facts: async () => ({ hostUuid }) }),
  } as unknown as World;
  const findings: readonly Finding[] = await askAll(powerQuestions(world), 5_000);
  return { checkedUuids, states: findings.map(({ name, state }) => `${name} ${state}`), findings };
}

const subject = "kvm1";

it("each power control is checked with the UUID of its host, and is degraded if it does not report its machine", async () => {
  const checks = [
    { rule: "power-answers", severity: "pass", subject, message: "it is on" },
    { rule: "power-identity", severity: "warn", subject, message: "it does not report its machine" },
  ] as const;
  const { checkedUuids, states } = await findingsOf({ kvm1: "10.0.9.1", kvm2: "10.0.9.2" }, checks);
  expect(checkedUuids).toEqual([hostUuid, hostUuid]);
  expect(states).toEqual(["kvm1 ipmi degraded", "kvm2 ipmi degraded"]);
});

it("a power control that is configured for two hosts is reported", async () => {
  const { states, findings } = await findingsOf({ kvm1: "10.0.9.1", kvm2: "10.0.9.1" }, []);
  expect(states).toEqual(["kvm1 ipmi missing", "kvm2 ipmi missing"]);
  expect(findings[0]?.message).toContain("kvm1 and kvm2");
});
