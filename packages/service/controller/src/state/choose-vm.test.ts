import { expect, it } from "vitest";
import type { Snapshot } from "@trunkline/model";
import { chooseVm } from "./choose-vm.ts";

it.each([
  [{ kind: "up" }, 'no host has a VM "web1" (asked: kvm1, kvm2)'],
  [{ kind: "not-asked-yet" }, 'no reachable host has a VM "web1" (asked: kvm2; not answering: kvm1 (no answer yet))'],
  [
    { kind: "unreachable", why: "timed out" },
    'no reachable host has a VM "web1" (asked: kvm2; not answering: kvm1 (timed out))',
  ],
])("a VM is ruled out only on hosts that answer: %j", (reach, message) => {
  const hosts = [
    { name: "kvm1", reach },
    { name: "kvm2", reach: { kind: "up" } },
  ];
  expect(() => chooseVm({ hosts, vms: [] } as unknown as Snapshot, "web1", undefined)).toThrow(message);
});
