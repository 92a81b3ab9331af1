import { createSocket } from "node:dgram";
import { once } from "node:events";
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { HostShell } from "../shell/host-shell.ts";
import { WakeOnLanControl } from "./wake-on-lan.ts";

const mac = "52:54:00:AB:cd:01";
const signal = new AbortController().signal;

/** Output of ip-link(8) and ethtool(8) on a host with the network card eno1. */
const shell = (wakeOn: string): HostShell => ({
  run: async ([program]) => ({
    status: 0,
    stderr: "",
    stdout:
      program === "ip"
        ? "1: lo: <LOOPBACK,UP> mtu 65536 qdisc noqueue\\    link/loopback 00:00:00:00:00:00 brd 00:00:00:00:00:00\n" +
          "2: eno1: <BROADCAST,UP> mtu 1500 qdisc mq\\    link/ether 52:54:00:ab:cd:01 brd ff:ff:ff:ff:ff:ff\n"
        : `Settings for eno1:\n\tSupports Wake-on: pumbg\n\tWake-on: ${wakeOn}\n`,
  }),
});

it("sends a wake packet: six bytes ff, then sixteen times the MAC address", async () => {
  const listener = createSocket("udp4");
  listener.bind(0, "127.0.0.1");
  await once(listener, "listening");
  const received = once(listener, "message");
  const access = { method: "wake-on-lan", mac, broadcast: "127.0.0.1", port: listener.address().port } as const;
  await new WakeOnLanControl(hostName("kvm1"), access, undefined).powerOn(signal);
  const [packet] = (await received) as [Buffer];
  listener.close();
  expect(packet.toString("hex")).toBe(`ffffffffffff${"525400abcd01".repeat(16)}`);
});

it.each([
  ["g", mac, "pass"],
  ["d", mac, "block"],
  ["g", "52:54:00:00:00:99", "block"],
] as const)(
  "checks the network card while the host is on: Wake-on %s and MAC address %s give %s",
  async (wakeOn, address, severity) => {
    const access = { method: "wake-on-lan", mac: address, broadcast: "198.51.100.255" } as const;
    const checks = await new WakeOnLanControl(hostName("kvm1"), access, shell(wakeOn)).check(signal);
    expect(checks.map((check) => [check.rule, check.severity])).toEqual([
      ["wake-packet-arrives", "warn"],
      ["wake-on-lan-enabled", severity],
    ]);
  },
);

it("reports an unknown power state, because Wake-on-LAN can only wake a host", async () => {
  const access = { method: "wake-on-lan", mac, broadcast: "198.51.100.255" } as const;
  const control = new WakeOnLanControl(hostName("kvm1"), access, undefined);
  expect(await control.read(signal)).toMatchObject({ state: "unknown" });
  expect(control.can).toEqual(["wake"]);
});
