import { expect, it } from "vitest";
import { checkManagedMove } from "./checks.ts";
import type { ManagedMoveFacts } from "./checks.ts";

function targetReachable(silence: string | undefined) {
  const facts = {
    reading: { product: "proxmox", hosts: [{ name: "pve1" }, { name: "pve2" }], migrations: [] },
    vm: { name: "web", host: "pve1", power: "running" },
    target: "pve2",
    silence,
  };
  return checkManagedMove(facts as unknown as ManagedMoveFacts, []).find(({ rule }) => rule === "target-reachable");
}

it("leaves unknown whether the target is online while the manager does not answer", () => {
  expect(targetReachable(undefined)?.severity).toBe("pass");
  expect(targetReachable("connection refused")).toMatchObject({
    severity: "unknown",
    message: "it is unknown whether pve2 is still online: connection refused",
  });
});
