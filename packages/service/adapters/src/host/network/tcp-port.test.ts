import { describe, expect, it } from "vitest";
import { verdictOf } from "./tcp-port.ts";

describe("a test connection to an unused port", () => {
  const verdict = (status: number, stderr: string) => verdictOf({ status, stdout: "", stderr });

  it.each([
    [1, "bash: connect: Connection refused", true],
    [0, "", true],
    [124, "", false],
    [1, "bash: connect: No route to host", false],
    [1, "nc: connect to 192.0.2.1 port 49152 (tcp) timed out: Operation now in progress", false],
    [127, "timeout: failed to run command 'bash': No such file or directory", undefined],
    [1, "bash: line 1: /dev/tcp/192.0.2.1/49152: No such file or directory", undefined],
  ])("with status %i and message %j: the network allows it is %s", (status, stderr, isOpen) => {
    expect(verdict(status, stderr)).toBe(isOpen);
  });
});
