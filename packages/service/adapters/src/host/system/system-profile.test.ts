import { describe, expect, it } from "vitest";
import { problemOf } from "./system-profile.ts";

describe("the message about a command that failed on a host", () => {
  const command = ["ipmitool", "lan", "print"];

  it.each([
    "sudo: a password is required",
    "Sorry, user admin is not allowed to execute '/usr/bin/ipmitool lan print' as root on kvm1.",
    "sh: 1: sudo: not found",
  ])("contains the command for a person with root rights after: %s", (stderr) => {
    const message = problemOf(command, true, { status: 1, stdout: "", stderr });
    expect(message).toContain("ipmitool requires root");
    expect(message).toContain("sudo ipmitool lan print");
  });

  it("contains the output of other failed commands, or their exit code", () => {
    const failed = {
      status: 1,
      stdout: "",
      stderr: "Could not open device at /dev/ipmi0: No such file or directory\n",
    };
    expect(problemOf(command, true, failed)).toContain("/dev/ipmi0");
    expect(problemOf(["findmnt"], false, { status: 3, stdout: "", stderr: "" })).toBe(
      "findmnt failed with exit code 3",
    );
  });
});
