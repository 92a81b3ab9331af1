import { describe, expect, it } from "vitest";
import { hostName, vmId } from "./ids.ts";
import { hostNamed, vmsNamed } from "./named.ts";

const host = (name: string, uri = `qemu+ssh://root@${name}/system`, hostname = name) => ({
  name: hostName(name),
  uri,
  figures: { hostname },
});

describe("a host", () => {
  const hosts = [
    host("kvm1"),
    host("kvm2", "qemu+ssh://kvm2/system", "node-17.example.org"),
    host("KVM3"),
    host("kvm3"),
    host("kvm4", "qemu+ssh://kvm4.dc1.example.org:2222/system"),
    host("kvm5.dc1.example.org"),
    host("kvm6.dc1.example.org"),
    host("kvm6.dc2.example.org"),
    host("10.0.20.7"),
    host("backup", "qemu+tls://[fd00::8]/system"),
    host("local", "qemu:///system"),
  ];

  it.each([
    ["kvm1", "kvm1"],
    ["KVM1", "kvm1"],
    ["kvm1.example.org", "kvm1"],
    ["Kvm1.example.org.", "kvm1"],
    ["node-17.example.org", "kvm2"],
    ["KVM3", "KVM3"],
    ["kvm3", "kvm3"],
    ["kvm4.dc1.example.org", "kvm4"],
    ["kvm5", "kvm5.dc1.example.org"],
    ["kvm6.DC2.example.org", "kvm6.dc2.example.org"],
    ["10.0.20.7", "10.0.20.7"],
    ["fd00::8", "backup"],
  ])("%s means %s", (typed, name) => {
    expect(hostNamed(hosts, typed)?.name).toBe(name);
  });

  it.each(["kvm9", "kvm", "kvm4.dc2.example.org", "kvm5.dc2.example.org", "10.0.20.8", "10", ""])(
    "%j matches no host",
    (typed) => {
      expect(hostNamed(hosts, typed)).toBeUndefined();
    },
  );

  it.each([
    ["Kvm3", '"Kvm3" matches several hosts: KVM3, kvm3'],
    ["kvm6", '"kvm6" matches several hosts: kvm6.dc1.example.org, kvm6.dc2.example.org'],
  ])("is not chosen if %s is ambiguous", (typed, message) => {
    expect(() => hostNamed(hosts, typed)).toThrow(expect.objectContaining({ code: "host.unknown", message }));
  });
});

describe("a VM", () => {
  const id = (digit: string) => vmId(digit.repeat(32));
  const vms = [
    { name: "Web1", id: id("a") },
    { name: "db1", id: id("b") },
    { name: "DB1", id: id("c") },
  ];

  it.each([
    ["Web1", ["a"]],
    ["web1", ["a"]],
    ["db1", ["b"]],
    ["Db1", ["b", "c"]],
    [id("c").toUpperCase(), ["c"]],
    ["web1.example.org", []],
  ])("%s means %j", (typed, digits) => {
    expect(vmsNamed(vms, typed).map((vm) => vm.id)).toEqual(digits.map(id));
  });
});
