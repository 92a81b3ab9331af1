import { known, unknown } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { VmDescription } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import { expect, it } from "vitest";
import { hostNeedsFound } from "./host-needs.ts";
import { decisiveVirtiofsd } from "../disks/shared-folders.ts";

it("the needs of a VM are unknown on a host without a shell", async () => {
  const world = { files: () => undefined, system: () => undefined };
  const vm = { hostFiles: [{ role: "kernel", path: "/a" }] } as unknown as VmDescription;
  expect(await hostNeedsFound(world, [undefined, hostName("h2")], vm, new AbortController().signal)).toMatchObject({
    hostFiles: [{ path: "/a", isThere: unknown(noShell) }],
    targetAvailableMiB: unknown(noShell),
  });
});

it("a virtiofsd that cannot migrate decides, and a missing one only if the host has no other", () => {
  const missing = unknown("not found");
  const [old, current] = [known({ name: "old", canMigrate: false }), known({ name: "new", canMigrate: true })];
  expect(decisiveVirtiofsd([missing, current, old])).toBe(old);
  expect(decisiveVirtiofsd([missing, current])).toBe(current);
  expect(decisiveVirtiofsd([missing])).toBe(missing);
});
