/** Hosts with unusual tools: BusyBox, and users without the sbin folders in PATH. */
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { WakeOnLanControl } from "../power/wake-on-lan.ts";
import { readHostNetwork } from "../host/network/host-network.ts";
import { isPortOpen } from "../host/network/tcp-port.ts";
import type { HostShell, ShellResult } from "./host-shell.ts";

const never = new AbortController().signal;
const notFound = { status: 127, stdout: "", stderr: "not found" };

/** BusyBox does not support `--signal`, and returns the status of the stopped program: 143 for SIGTERM. */
const busyBox: HostShell = {
  run: async (command) => {
    const [option = ""] = command.slice(command.indexOf("timeout") + 1);
    if (!command.includes("timeout")) return notFound;
    if (option.startsWith("--")) return { status: 1, stdout: "", stderr: `timeout: unrecognized option: ${option}` };
    return { status: 143, stdout: "", stderr: "" };
  },
};

it("reports with BusyBox that a port is closed", async () => {
  expect(await isPortOpen(busyBox, "192.0.2.1", 49_152, never, false)).toEqual({ known: true, value: false });
});

/** A user who has the sbin folders only if the command adds them to PATH. */
const ordinaryUser = (answers: Readonly<Record<string, string>>): HostShell => ({
  run: async (command): Promise<ShellResult> => {
    const hasSystemPath = command[0] === "sh" && command[2]?.includes("/sbin") === true;
    const [program = ""] = hasSystemPath ? command.slice(3) : command;
    if (["bridge", "ethtool"].includes(program) && !hasSystemPath) return notFound;
    const words = (hasSystemPath ? command.slice(3) : command).join(" ");
    const stdout = Object.entries(answers).find(([question]) => words.startsWith(question))?.[1] ?? "";
    return { status: 0, stdout, stderr: "" };
  },
});

it("reads the VLANs of a bridge as an ordinary user", async () => {
  const link = (name: string, more: object): object => ({ ifname: name, mtu: 1500, flags: ["UP"], ...more });
  const links = [
    link("eno1", { master: "br0" }),
    link("br0", { linkinfo: { info_kind: "bridge", info_data: { vlan_filtering: 1 } } }),
  ];
  const vlans = [{ ifname: "eno1", vlans: [{ vlan: 30 }] }];
  const answers = { "ip -j -d address": JSON.stringify(links), "bridge -j vlan": JSON.stringify(vlans) };
  const { bridges } = await readHostNetwork(ordinaryUser(answers), never);
  expect(bridges[0]?.ports).toEqual([{ name: "eno1", tagged: [30] }]);
});

it("checks as an ordinary user whether a network card can wake the host", async () => {
  const mac = "52:54:00:ab:cd:01";
  const answers = {
    "ip -o link": `2: eno1: <UP> mtu 1500\\    link/ether ${mac} brd x\n`,
    "ethtool eno1": "\tWake-on: g\n",
  };
  const access = { method: "wake-on-lan", mac, broadcast: "198.51.100.255" } as const;
  const checks = await new WakeOnLanControl(hostName("kvm1"), access, ordinaryUser(answers)).check(never);
  expect(checks[1]).toMatchObject({ rule: "wake-on-lan-enabled", severity: "pass" });
});
