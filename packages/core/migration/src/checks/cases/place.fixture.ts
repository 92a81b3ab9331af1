/** Cases for the location and the identity of the VM. */
import { hostName } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";
import { host, otherVm, vm } from "../facts.fixture.ts";
import { known, unknown } from "../known.ts";
import type { CheckCase } from "./check-case.fixture.ts";

export const placeCases = (): readonly CheckCase[] => [
  ["vm-location", "both hosts report its state", {}, "pass"],
  ["vm-location", "the source does not answer", { sourceState: { kind: "unreachable", why: "refused" } }, "block"],
  ["vm-location", "the source does not have it", { sourceState: { kind: "absent" } }, "block"],
  ["vm-location", "it is off", { sourceState: present("shutoff") }, "block"],
  ["vm-location", "it is paused", { sourceState: present("paused") }, "pass"],
  ["vm-location", "its disk reported an error", { sourceState: present("paused", "io-error") }, "warn"],
  ["vm-location", "another migration has paused it", { sourceState: present("paused", "migration") }, "block"],
  ["vm-location", "the target runs it too", { targetState: present("running") }, "block"],
  ["vm-location", "the target has a paused copy", { targetState: present("paused") }, "block"],
  ["vm-location", "the target has a definition only", { targetState: present("shutoff") }, "pass"],
  ["vm-location", "the target does not answer", { targetState: { kind: "unreachable", why: "refused" } }, "unknown"],
  [
    "controller-vm",
    "Trunkline runs in it, and its host reaches the target",
    { controllerVm: { hasPeerUri: true, isLocked: true } },
    "warn",
  ],
  [
    "controller-vm",
    "Trunkline runs in it, and its host does not reach the target",
    { controllerVm: { hasPeerUri: false, isLocked: true } },
    "block",
  ],
  ["guest-paused", "its watchdog has paused it", { sourceState: present("paused", "watchdog") }, "warn"],
  ["guest-paused", "a person has paused it", { sourceState: present("paused", "user") }, "silent"],
  ["controller-vm", "Trunkline runs elsewhere", {}, "silent"],
  ["target-reachable", "it answers", {}, "pass"],
  ["target-reachable", "it does not answer", { targetHost: silent }, "block"],
  ["target-reachable", "both hosts have the same UUID", { targetHost: known(host({ hostUuid: "a" })) }, "block"],
  ["target-reachable", "its QEMU is older", { sourceHost: qemu(7, 2, 23) }, "warn"],
  ["target-reachable", "its QEMU is newer", { sourceHost: qemu(7, 1, 99) }, "pass"],
  ["identity-collision", "another name, UUID and MAC", { targetHost: known(host({ vms: [otherVm()] })) }, "pass"],
  ["identity-collision", "the same name", { targetHost: known(host({ vms: [otherVm({ name: "web1" })] })) }, "block"],
  [
    "identity-collision",
    "a longer name with the same beginning",
    { targetHost: known(host({ vms: [otherVm({ name: "web10" })] })) },
    "pass",
  ],
  [
    "identity-collision",
    "the same MAC",
    { targetHost: known(host({ vms: [otherVm({ macs: ["52:54:00:00:00:01"] })] })) },
    "block",
  ],
  [
    "identity-collision",
    "the same UUID runs",
    { targetHost: known(host({ vms: [otherVm({ id: vm().id })] })) },
    "block",
  ],
  [
    "identity-collision",
    "the same UUID is defined",
    { targetHost: known(host({ vms: [otherVm({ id: vm().id, name: vm().name, power: "shutoff" })] })) },
    "warn",
  ],
  [
    "identity-collision",
    "the same UUID is defined under another name",
    { targetHost: known(host({ vms: [otherVm({ id: vm().id, power: "shutoff" })] })) },
    "block",
  ],
  ["identity-collision", "the target does not answer", { targetHost: silent }, "unknown"],
  ["job-in-progress", "none", {}, "pass"],
  ["job-in-progress", "a migration", { vm: vm({ job: "migration-out" }) }, "block"],
  ["job-in-progress", "a backup", { vm: vm({ job: "other" }) }, "block"],
  ["job-in-progress", "a frozen guest", { isGuestFrozen: known(true) }, "block"],
  ["job-in-progress", "a thawed guest", { isGuestFrozen: known(false) }, "pass"],
  ["job-in-progress", "a silent guest agent", { isGuestFrozen: unknown("no answer") }, "unknown"],
];

const silent = unknown("connection refused");
const qemu = (major: number, minor: number, patch: number): MoveFacts["sourceHost"] =>
  known(host({ host: hostName("h1"), hostUuid: "a", hypervisorVersion: { major, minor, patch } }));
const present = (
  power: "running" | "shutoff" | "paused",
  reason: "user" | "other" | "io-error" | "migration" | "watchdog" = "user",
): MoveFacts["sourceState"] => ({
  kind: "present",
  power,
  reason,
  job: "none",
});
