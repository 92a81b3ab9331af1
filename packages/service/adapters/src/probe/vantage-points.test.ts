import { expect, it } from "vitest";
import { isThisMachine } from "./vantage-points.ts";

const names = ["kvm1.example.org", "localhost", "127.0.0.1", "192.168.10.11", "fd00::11"];

it.each([
  ["qemu:///system", undefined, true],
  ["qemu+ssh://root@kvm1/system", ["ssh", "kvm1"], true],
  ["qemu+ssh://root@KVM1.other.example:2222/system", undefined, true],
  ["qemu+tcp://192.168.10.11:16509/system", undefined, true],
  ["qemu+ssh://root@[fd00::11]/system", undefined, true],
  ["qemu+ssh://root@kvm11/system", undefined, false],
  ["qemu+tcp://192.168.10.1/system", undefined, false],
  ["qemu+unix:///system?socket=/lab/h1/libvirt-sock", ["nsenter", "-n"], false],
])("a controller on kvm1 knows whether %s with shell prefix %s is its own machine", (uri, prefix, isOwnMachine) => {
  expect(isThisMachine({ uri }, prefix, names)).toBe(isOwnMachine);
});
