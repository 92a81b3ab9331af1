import { expect, it } from "vitest";
import { known } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { PowerState, VmDescription } from "@trunkline/model";
import { disk, nic, vm } from "@trunkline/migration/testing";
import { asItWouldStart, lostInRestart, neededAtNextStart, readVmParts } from "./vm-parts.ts";

const file = (path: string) => ({ kind: "file", path }) as const;
const system = disk({ backing: file("/vms/web.qcow2"), format: "qcow2" });
const medium = disk({ target: "sda", device: "cdrom", backing: file("/iso/setup.iso"), isReadOnly: true });

async function partsOf(power: PowerState, current: VmDescription, stored = current) {
  const read: string[] = [];
  const world = {
    hypervisor: () => ({ describeVm: async () => current, storedDefinition: async () => ({ description: stored }) }),
    files: () => ({
      readImage: async (path: string) => {
        read.push(path);
        return known({ backingChain: [file("/local/base.qcow2")], snapshots: [] });
      },
    }),
  };
  const question = { vm: { id: current.id, host: hostName("h1"), power } };
  const parts = await readVmParts(world as never, question, new AbortController().signal);
  if (parts === undefined) throw new Error("the VM exists");
  return { parts, read };
}

it("the backing chain of a stopped VM comes from its image, and raw images are not read", async () => {
  const { parts, read } = await partsOf("shutoff", vm({ disks: [system, medium] }));
  expect(read).toEqual(["/vms/web.qcow2"]);
  expect(parts.current.disks[0]?.backingChain).toEqual([file("/local/base.qcow2")]);
  expect(parts.stored).toMatchObject({ value: { description: { disks: parts.current.disks } } });
});

it("a running VM that equals its stored definition has nothing to read, lose or add", async () => {
  const { parts, read } = await partsOf("running", vm({ disks: [system] }));
  expect([read, lostInRestart(parts), neededAtNextStart(parts)]).toEqual([[], [], undefined]);
});

it("devices that were attached without --config are lost in a restart", async () => {
  const data = disk({ target: "vdb", backing: file("/vms/data.raw") });
  const running = vm({ disks: [system, data], nics: [nic(), nic({ mac: "52:54:00:00:00:09" })] });
  const { parts } = await partsOf("running", running, vm({ disks: [system] }));
  expect(lostInRestart(parts)).toEqual([
    expect.stringContaining("disk vdb (/vms/data.raw) is missing"),
    expect.stringContaining("NIC 52:54:00:00:00:09 is missing"),
  ]);
});

it("a medium that was ejected only from the running VM is needed at the next start", async () => {
  const running = vm({ disks: [system, { ...medium, backing: { kind: "empty" } }] });
  const { parts } = await partsOf("running", running, vm({ disks: [system, medium] }));
  expect(neededAtNextStart(parts)).toMatchObject({ disks: [medium], nics: [], hostFiles: [] });
});

it("a restart needs no medium that only the running VM has, and has the stored size", async () => {
  const stored = vm({
    disks: [system, { ...medium, backing: { kind: "empty" } }],
    memoryMiB: 128,
    vcpus: 4,
    onlineVcpus: 1,
  });
  const { parts } = await partsOf("running", vm({ disks: [system, medium], memoryMiB: 512, vcpus: 4 }), stored);
  expect(asItWouldStart(parts)).toMatchObject({ disks: [system], memoryMiB: 128 });
  expect(lostInRestart(parts)).toEqual([
    expect.stringContaining("disk sda (/iso/setup.iso) is missing"),
    "the VM runs with 512 MiB and 4 vCPUs, but restarts with the 128 MiB and 1 vCPU of its stored definition",
  ]);
});
