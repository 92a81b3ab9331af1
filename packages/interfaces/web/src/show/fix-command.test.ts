import { expect, it } from "vitest";
import { commandLine } from "@trunkline/model";
import { commandsIn } from "./fix-command.ts";

it("only commands are offered for copying", () => {
  expect(commandsIn("trunkline rule disable db-cache-apart")).toEqual([
    { where: "", command: "trunkline rule disable db-cache-apart" },
  ]);
  expect(commandsIn("on grace: virsh net-start default")).toEqual([
    { where: "on grace", command: "virsh net-start default" },
  ]);
  for (const advice of [
    "move app-02 to south as well",
    "trunkline rule disable together, or move the others first",
    "free memory on grace, or choose another target",
    "compare them; on both hosts: virsh net-dumpxml default",
    "on ada: virsh nwfilter-dumpxml clean; on grace: virsh nwfilter-define FILE with the same",
  ])
    expect(commandsIn(advice)).toEqual([]);
});

it("several commands for one device are copied together, those of other devices separately", () => {
  const flow = (host: string): string => `ovs-ofctl add-flow br0 "in_port=${host},actions=drop"`;
  expect(commandsIn(`on ada: ${flow("a")}; ${flow("b")}; on grace: ${flow("c")}`)).toEqual([
    { where: "on ada", command: `${flow("a")}\n${flow("b")}` },
    { where: "on grace", command: flow("c") },
  ]);
  expect(commandsIn("! on rack-b; interface Ethernet1; switchport trunk allowed vlan add 40")).toEqual([
    { where: "on rack-b", command: "interface Ethernet1\nswitchport trunk allowed vlan add 40" },
  ]);
});

it("the remark that a command is temporary stays with this command", () => {
  expect(commandsIn("on ada: ip link set dev br0 mtu 9000; : 'temporary, until the next boot'")).toEqual([
    { where: "on ada", command: "ip link set dev br0 mtu 9000\n: 'temporary, until the next boot'" },
  ]);
});

it.each(["a; on h2: ls evil; on h3: ls b", "it's; on h2: ls evil; on h3: ls b"])(
  "the name %j stays inside its command",
  (name) => {
    const command = commandLine`virsh edit ${name}`;
    expect(commandsIn(`on h1: ${command}; on h2: ls /`)).toEqual([
      { where: "on h1", command },
      { where: "on h2", command: "ls /" },
    ]);
  },
);
