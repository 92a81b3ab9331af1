/** Cases for the target's CPU, machine types and memory. */
import type { VmNeeds } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";
import { host, otherVm, vm } from "../facts.fixture.ts";
import { known, unknown } from "../known.ts";
import type { CheckCase } from "./check-case.fixture.ts";

export const computeCases = (): readonly CheckCase[] => [
  ["cpu-compatible", "compatible", {}, "pass"],
  ["cpu-compatible", "a feature is missing", { cpu: known({ verdict: "incompatible", why: "avx512f" }) }, "block"],
  ["cpu-compatible", "not compared", { cpu: silent }, "unknown"],
  ["machine-type", "offered", {}, "pass"],
  ["machine-type", "newer than the target's QEMU", { vm: vm({ machine: "pc-q35-8.2" }) }, "block"],
  [
    "machine-type",
    "the target has no KVM",
    { targetMachines: known({ machines: ["pc-q35-7.2"], accelerators: ["qemu"] }) },
    "block",
  ],
  ["machine-type", "the target does not answer", { targetMachines: silent }, "unknown"],
  ["memory-fits", "exactly enough memory", { targetMemoryMiB: known(1024) }, "pass"],
  ["memory-fits", "1 MiB too little", { targetMemoryMiB: known(1023) }, "block"],
  [
    "memory-fits",
    "exactly enough beside another VM",
    { targetMemoryMiB: known(3072), targetHost: known(host({ vms: [otherVm()] })) },
    "pass",
  ],
  [
    "memory-fits",
    "1 MiB too little beside another VM",
    { targetMemoryMiB: known(3071), targetHost: known(host({ vms: [otherVm()] })) },
    "block",
  ],
  [
    "memory-fits",
    "1 MiB too little beside a paused VM",
    { targetMemoryMiB: known(3071), targetHost: known(host({ vms: [otherVm({ power: "paused" })] })) },
    "block",
  ],
  [
    "memory-fits",
    "the other VM is off",
    { targetMemoryMiB: known(3071), targetHost: known(host({ vms: [otherVm({ power: "shutoff" })] })) },
    "pass",
  ],
  [
    "memory-fits",
    "another migration needs the memory",
    { targetMemoryMiB: known(2047), inFlight: [{ vmName: "app1", memoryMiB: 1024 }] },
    "block",
  ],
  [
    "memory-fits",
    "another migration leaves just enough memory",
    { targetMemoryMiB: known(2048), inFlight: [{ vmName: "app1", memoryMiB: 1024 }] },
    "pass",
  ],
  [
    "memory-fits",
    "the other VM uses huge pages, which are reserved separately",
    { targetMemoryMiB: known(1024), targetHost: known(host({ vms: [otherVm({ hasHugePages: true })] })) },
    "pass",
  ],
  ["memory-fits", "the VM uses huge pages", { ...short(known(9)), vm: vm({ needs: hugePages }) }, "pass"],
  ["memory-fits", "too little free memory", short(known(1023)), "block"],
  ["memory-fits", "enough memory if caches are freed", short(known(1024)), "pass"],
  ["memory-fits", "unknown whether caches can be freed", short(silent), "unknown"],
  ["memory-fits", "just enough free memory", { targetHost: known(host({ memoryFreeMiB: 1024 })) }, "pass"],
  ["memory-fits", "the target's memory is unknown", { targetMemoryMiB: silent }, "unknown"],
];

const silent = unknown("connection refused");
const hugePages: VmNeeds = {
  consoles: [],
  hostCpus: [],
  hostNumaNodes: [],
  hugePageKiB: 1_048_576,
  secrets: [],
  blockJobs: [],
  blockers: [],
  replaceable: [],
};
const short = (targetAvailableMiB: MoveFacts["targetAvailableMiB"]): Partial<MoveFacts> => ({
  targetHost: known(host({ memoryFreeMiB: 1023 })),
  targetAvailableMiB,
});
