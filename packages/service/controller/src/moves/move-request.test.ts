import { expect, it } from "vitest";
import { hostName, vmId } from "@trunkline/model";
import type { Inventory, MoveOptions, Snapshot } from "@trunkline/model";
import { moveRequest } from "./move-request.ts";

const world = {
  inventory: { hosts: [], links: [] } as unknown as Inventory,
  random: { uuid: () => "00000000-0000-4000-8000-0000000000ff" } as never,
  hypervisor: (name: string) => ({ uri: `qemu+ssh://${name}/system` }),
};

it("a request records every option of the move, and the priority with the requester", () => {
  const app = {
    id: vmId("00000000-0000-4000-8000-000000000001"),
    name: "app1",
    host: "kvm1",
    power: "running",
    memoryMiB: 1024,
    persistent: true,
  };
  const options: Required<Omit<MoveOptions, "connections" | "copyStorage">> = {
    driver: "client",
    mode: "precopy",
    maxRateBps: 1e9,
    maxDowntimeMs: 200,
    compress: true,
    transport: "plain",
    tls: "required",
    deadlineMs: 60_000,
    allowPostCopy: false,
    handover: true,
    networks: [{ from: "br0", to: "br-lan" }],
    storage: [{ to: "fast" }],
    accept: ["other-manager"],
    allowOffline: true,
    priority: 7,
  };
  const { priority, ...recorded } = options;
  const spec = { ...options, vm: "app1", target: hostName("kvm2"), queue: true };
  const asked = { by: "ada", origin: "operator", outlivesProcess: true } as const;
  const snapshot = { hosts: [], vms: [app] } as unknown as Snapshot;
  expect(moveRequest(world, snapshot, spec, asked)).toEqual({
    ...recorded,
    copyStorage: "full",
    id: "00000000-0000-4000-8000-0000000000ff",
    vm: app.id,
    vmName: "app1",
    source: "kvm1",
    target: "kvm2",
    sourceUri: "qemu+ssh://kvm1/system",
    targetUri: "qemu+ssh://kvm2/system",
    memoryMiB: 1024,
    isPersistent: true,
    asked: { ...asked, priority },
  });
});
