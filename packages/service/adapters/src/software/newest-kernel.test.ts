import { expect, it } from "vitest";
import { newestKernel } from "./newest-kernel.ts";

it.each([
  ["4.18.0-553.el8_10.x86_64", "4.18.0-553.22.1.el8_10.x86_64"],
  ["5.14.0-427.42.1.el9_4.x86_64", "5.14.0-503.11.1.el9_5.x86_64"],
  ["5.14.21-150500.55-default", "5.14.21-150500.55.7-default"],
  ["6.1.0-9-amd64", "6.1.0-10-amd64"],
  ["6.1.0-42-amd64", "6.12.43+deb13-amd64"],
  ["6.12.43+deb13-cloud-amd64", "6.12.43+deb13+1-cloud-amd64"],
  ["6.8.12-4-pve", "6.11.0-1-pve"],
])("%s is older than %s", (older, newer) => {
  const files = [older, newer].map((release) => `/boot/vmlinuz-${release}`);
  for (const running of [older, newer])
    expect([newestKernel(running, files), newestKernel(running, files.toReversed())]).toEqual([newer, newer]);
});

it.each([
  ["6.1.0-42-amd64", "6.1.0-42-rt-amd64"],
  ["6.1.0-42-amd64", "6.1.0-42-amd64.dpkg-tmp"],
  ["5.14.0-503.el9.x86_64", "5.14.0-503.el9.x86_64+debug"],
  ["5.14.0-503.el9.x86_64", "0-rescue-6f1d9d1e"],
  ["6.6.63-0-lts", "lts"],
])("%s stays the newest kernel beside %s", (running, other) => {
  expect(newestKernel(running, [`/boot/vmlinuz-${running}`, `/boot/vmlinuz-${other}`])).toBe(running);
});

it("takes another flavour if that of the running kernel was removed", () => {
  expect(newestKernel("6.1.0-41-amd64", ["/boot/vmlinuz-6.1.0-42-cloud-amd64"])).toBe("6.1.0-42-cloud-amd64");
});
