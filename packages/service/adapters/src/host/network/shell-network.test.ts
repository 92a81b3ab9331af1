import { known, unknown } from "@trunkline/migration";
import { describe, expect, it } from "vitest";
import type { HostShell, ShellResult } from "../../shell/host-shell.ts";
import { parseDeviceCounters, parseLearned, shellNetwork } from "./shell-network.ts";

describe("openVSwitchBridges", () => {
  const answering = (answers: Readonly<Record<string, Partial<ShellResult>>>): HostShell => ({
    run: async (command) => ({ status: 0, stdout: "", stderr: "", ...answers[command.slice(5).join(" ")] }),
  });
  const never = new AbortController().signal;

  it("lists bridges with their devices", async () => {
    const shell = answering({
      "list-br": { stdout: "br0\n" },
      "--oneline -- list-ifaces br0 -- get bridge br0 stp_enable": { stdout: "eno1\\nvnet0\nfalse\n" },
    });
    expect(await shellNetwork(shell).openVSwitchBridges(never)).toMatchObject({
      value: [{ name: "br0", interfaces: ["eno1", "vnet0"] }],
    });
  });

  it("returns no bridges for a host without Open vSwitch, and an unknown result if ovs-vsctl fails", async () => {
    const missing = answering({ "list-br": { status: 127, stderr: "sh: 1: exec: ovs-vsctl: not found" } });
    expect(await shellNetwork(missing).openVSwitchBridges(never)).toEqual(known([]));
    const silent = answering({ "list-br": { status: 1, stderr: "ovs-vsctl: db.sock: Permission denied" } });
    expect(await shellNetwork(silent).openVSwitchBridges(never)).toEqual(
      unknown("ovs-vsctl: db.sock: Permission denied"),
    );
  });
});

describe("parseLearned", () => {
  it("returns learned MAC addresses, without those of the host itself", () => {
    const rows = [
      { mac: "52:54:00:AA:00:01", ifname: "eno3", used: 4, updated: 3, flags: [], state: "" },
      { mac: "52:54:00:aa:00:02", ifname: "eno3", vlan: 30, used: 9, updated: 9, state: "" },
      { mac: "3e:16:3b:8f:ad:97", ifname: "eno3", used: 1, updated: 1, state: "permanent" },
      { mac: "33:33:00:00:00:01", ifname: "eno3", flags: ["self"], state: "permanent" },
    ];
    expect(parseLearned(JSON.stringify(rows))).toEqual([
      { mac: "52:54:00:aa:00:01", port: "eno3", ageS: 3 },
      { mac: "52:54:00:aa:00:02", port: "eno3", ageS: 9, vlan: 30 },
    ]);
    expect(parseLearned("RTNETLINK answers: Operation not permitted")).toBeUndefined();
  });
});

it("the counters of a host without Open vSwitch are read from /proc/net/dev", () => {
  const text = [
    "Inter-|   Receive                                                |  Transmit",
    " face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed",
    "    lo: 5 1 0 0 0 0 0 0 5 1 0 0 0 0 0 0",
    "  eno1: 1000 10 1 2 0 0 0 3 4000 40 4 6 0 0 0 0",
    "",
  ].join("\n");
  expect(parseDeviceCounters(text)).toEqual([
    { port: "lo", receivedBytes: 5, receivedFrames: 1, sentBytes: 5, sentFrames: 1, faults: { errors: 0, drops: 0 } },
    {
      port: "eno1",
      receivedBytes: 1000,
      receivedFrames: 10,
      sentBytes: 4000,
      sentFrames: 40,
      faults: { errors: 5, drops: 6 },
    },
  ]);
});
