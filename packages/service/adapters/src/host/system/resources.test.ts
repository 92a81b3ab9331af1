import { known } from "@trunkline/migration";
import { describe, expect, it } from "vitest";
import { addressesIn, availableIn, fullIn, portsIn, readResources } from "./resources.ts";

describe("the available memory of a host", () => {
  const meminfo = "MemTotal:       65774592 kB\nMemFree:         2048000 kB\nMemAvailable:    3072000 kB\n";

  it("is MemAvailable of the kernel plus the ZFS cache above its minimum size", () => {
    const arcstats = `13 1 0x01 147 39984 1 2\nname type data\nc_min 4 ${2 ** 30}\nsize 4 ${51 * 2 ** 30}\n`;
    expect(availableIn(meminfo)).toBe(3000);
    expect(availableIn(meminfo + arcstats)).toBe(3000 + 50 * 1024);
  });

  it("is unknown if the kernel does not report it", () => {
    expect(availableIn("MemTotal: 1 kB\n")).toBeUndefined();
  });
});

describe("the answer of a host about its network", () => {
  it("contains IPv4 and IPv6 addresses without prefix length, scope and broadcast address", () => {
    const text = [
      "1: lo    inet 127.0.0.1/8 scope host lo\\       valid_lft forever",
      "2: br0    inet 192.0.2.11/24 brd 192.0.2.255 scope global br0",
      "2: br0    inet6 fe80::1/64 scope link",
    ].join("\n");
    expect(addressesIn(text)).toEqual(["127.0.0.1", "192.0.2.11", "fe80::1"]);
  });

  it("contains the open ports of a protocol for IPv4 and IPv6", () => {
    const text = [
      "udp UNCONN 0 0 127.0.0.53%lo:53 0.0.0.0:*",
      "tcp LISTEN 0 128 0.0.0.0:22 0.0.0.0:*",
      "tcp LISTEN 0 1 [::1]:5911 [::]:*",
      "tcp LISTEN 0 1 *:16509 *:*",
    ].join("\n");
    expect(portsIn(text, "tcp")).toEqual([22, 5911, 16509]);
    expect(portsIn(text, "udp")).toEqual([53]);
  });
});

it.each([
  ["none if there is room", "4096 900 1000 10 /etc/libvirt", []],
  ["one without free blocks", "4096 0 1000 10 /etc/libvirt", ["/etc/libvirt"]],
  ["one without room for a definition", "4096 3 1000 10 /var/lib/libvirt", ["/var/lib/libvirt"]],
  ["one without free inodes", "4096 900 1000 0 /var/log/libvirt", ["/var/log/libvirt"]],
  ["none if the file system has no inode limit", "4096 900 0 0 /etc/libvirt", []],
] as const)("full file systems of a host: %s", (_, text, full) => {
  expect(fullIn(`4096 900 1000 10 /srv\n${text}\n`)).toEqual(full);
});

it.each([
  ["an existing file", "4096\n\n= 0", known({ exists: true, bytes: 4096 })],
  ["a missing file", "stat: cannot statx '/x': No such file or directory\n\n= 1", known({ exists: false })],
  [
    "nothing in a folder that only root can read",
    "stat: cannot statx '/x': Permission denied\n\n= 1",
    { known: false },
  ],
])("the check for files on a host reports %s", async (_what, answer, status) => {
  const shell = { run: async () => ({ status: 0, stdout: `? /x\n${answer}\n`, stderr: "" }) };
  const { paths } = await readResources(
    shell,
    { facts: [], paths: ["/x"], virtiofsds: [] },
    new AbortController().signal,
  );
  expect(paths.get("/x")).toMatchObject(status);
});
