import { describe, expect, it } from "vitest";
import { mountsIn, problemOf } from "./host-answers.ts";

describe("the message about a command that failed on a host", () => {
  const asRoot = ["sudo", "-n", "--", "ipmitool", "lan", "print"];

  it.each([
    "sudo: a password is required",
    "Sorry, user admin is not allowed to execute '/usr/bin/ipmitool lan print' as root on kvm1.",
    "sh: 1: sudo: not found",
  ])("contains the command for a person with root rights after: %s", (stderr) => {
    const message = problemOf(asRoot, { status: 1, stdout: "", stderr });
    expect(message).toContain("ipmitool requires root");
    expect(message).toContain("sudo ipmitool lan print");
  });

  it("contains the output of other failed commands, or their exit code", () => {
    const failed = {
      status: 1,
      stdout: "",
      stderr: "Could not open device at /dev/ipmi0: No such file or directory\n",
    };
    expect(problemOf(asRoot, failed)).toContain("/dev/ipmi0");
    expect(problemOf(["findmnt"], { status: 3, stdout: "", stderr: "" })).toBe("findmnt failed with exit code 3");
  });
});

it("shared file systems are distinguished from local ones, also with spaces in their names", () => {
  const mounts = [
    "/dev/sda1 / ext4 rw 0 0",
    String.raw`nas:/export/vm\040disks /srv/vm\040disks nfs4 rw,vers=4.2 0 0`,
    "10.0.0.1,10.0.0.2:/ /mnt/ceph ceph rw 0 0",
    "tmpfs /run tmpfs rw 0 0",
  ];
  expect(mountsIn(mounts.join("\n"))).toEqual([
    { folder: "/srv/vm disks", source: "nas:/export/vm disks", type: "nfs4" },
    { folder: "/mnt/ceph", source: "10.0.0.1,10.0.0.2:/", type: "ceph" },
  ]);
});
