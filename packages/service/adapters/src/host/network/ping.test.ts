import { expect, test } from "vitest";
import { shellPing } from "./ping.ts";

test.each([
  ["rtt min/avg/max/mdev = 148.042/150.253/152.070/0.011 ms", 148.042],
  ["round-trip min/avg/max = 0.070/0.090/0.120 ms", 0.07],
  ["3 packets transmitted, 0 received, 100% packet loss, time 2040ms", undefined],
])("the minimum round-trip time is read from: %s", async (line, leastMs) => {
  const shell = { run: async () => ({ status: 0, stdout: `--- 10.0.0.2 ping statistics ---\n${line}\n`, stderr: "" }) };
  const { shortestMs } = await shellPing(shell).ping({ to: "10.0.0.2" }, 3, new AbortController().signal);
  expect(shortestMs).toBe(leastMs);
});
