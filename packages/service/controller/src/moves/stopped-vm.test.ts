import { unknown } from "@trunkline/migration";
import type { MoveRequest } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { VirtualClock } from "@trunkline/simulator";
import { expect, it } from "vitest";
import { moveStoppedVm } from "./stopped-vm.ts";

it("a stopped VM stays on its source if the copy of its disk cannot be flushed", async () => {
  const world = {
    clock: new VirtualClock(),
    hypervisor: () => ({ describeVm: async () => undefined }),
    copyImage: async () => undefined,
    files: () => ({ flush: async () => unknown("Input/output error") }),
  } as unknown as World;
  const request = { source: "h1", target: "h2", plan: { disks: [{ path: "/vms/a" }] } } as unknown as MoveRequest;
  const never = new AbortController().signal;
  await expect(moveStoppedVm(world, request, { cancelled: never }, never)).rejects.toMatchObject({
    code: "host.failed",
    message: "h2 could not write the copy of /vms/a to its storage: Input/output error",
  });
});
