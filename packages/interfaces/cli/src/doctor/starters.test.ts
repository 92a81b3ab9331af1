import { expect, it } from "vitest";
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { VmStarter, VmSummary } from "@trunkline/model";
import type { StoredDefinition } from "@trunkline/ports";
import { askAll } from "./finding.ts";
import { starterQuestions } from "./starters.ts";

async function findingsOf(starters: Known<readonly VmStarter[]>, hasSavedMemory: boolean) {
  const world = {
    system: () => ({ vmStarters: async () => starters }),
    hypervisor: () => ({ storedDefinition: async () => ({ hasSavedMemory }) as StoredDefinition }),
  };
  const vms = [{ name: "old db", power: "shutoff" } as VmSummary];
  return await askAll(starterQuestions(world, [{ host: hostName("kvm1"), vms }]), 60_000);
}

it("names a starter with its fix, and the saved memory that it would resume", async () => {
  expect(await findingsOf(known([{ name: "libvirt-guests", fix: "Set ON_BOOT=ignore" }]), true)).toMatchObject([
    { state: "degraded", message: expect.stringContaining("libvirt-guests"), fix: "on kvm1: Set ON_BOOT=ignore" },
    {
      state: "degraded",
      message: "old db has saved memory, which libvirt-guests may resume at the next boot",
      fix: expect.stringContaining("virsh managedsave-remove 'old db'"),
    },
  ]);
});

it("is silent only if the host is known to have neither starters nor saved memory", async () => {
  expect(await findingsOf(known([]), false)).toEqual([]);
  expect(await findingsOf(known([]), true)).toMatchObject([{ message: "old db has saved memory" }]);
  expect(await findingsOf(unknown("Permission denied"), false)).toMatchObject([{ state: "unknown" }]);
});
