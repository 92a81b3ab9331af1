/** Kernel command line of a guest, read by guest/init and guest/guest.c. */
import { withPrefixLength } from "../topology/ipv4.ts";
import type { VmPlan } from "../topology/lab-plan.ts";

export const guestOptions = (vm: VmPlan): readonly string[] => [
  "console=ttyS0 quiet",
  `${vm.address.includes(":") ? "lab.address6" : "lab.address"}=${vm.prefixedAddress}`,
  ...(vm.gateway === undefined ? [] : [`lab.gateway=${vm.gateway.address}`]),
  ...(vm.address6 === undefined ? [] : [`lab.address6=${withPrefixLength(vm.address6, vm.segment.subnet6 ?? "")}`]),
  ...(vm.gateway?.address6 === undefined ? [] : [`lab.gateway6=${vm.gateway.address6}`]),
  `lab.buffer=${vm.patrol.bufferMiB}`,
  `lab.rate=${vm.patrol.rateMiBps}`,
  `lab.records=${vm.recordsPerSecond}`,
  ...(vm.shell === true ? ["lab.shell"] : []),
];
