import { expect, it } from "vitest";
import type { Fabric } from "@trunkline/fabric";
import type { SwitchStatus } from "@trunkline/model";
import { unknownSwitches } from "./unknown-switches.ts";

type Reception = readonly [port: string, chassis: string, system: string, isSwitch: boolean | null];

const status = (name: string, chassis: string, received: readonly Reception[]): SwitchStatus =>
  ({
    name,
    answer: {
      chassis: [chassis],
      heard: received.map(([, , , isSwitch]) => ({ ports: [], isSwitch })),
      reading: {
        neighbours: received.map(([localPort, far, system]) => ({
          protocol: "lldp",
          localPort,
          chassis: far,
          port: "x",
          system,
        })),
      },
    },
  }) as unknown as SwitchStatus;

const known = (...names: readonly string[]): Pick<Fabric, "devices" | "links"> => ({
  devices: names.map((name) => ({ name, kind: "switch", ports: [] })),
  links: [],
});

it("an unknown switch behind several ports is listed once, without phones, hosts and known switches", () => {
  const [leaf1, leaf2, spine] = ["02:00:00:00:00:01", "02:00:00:00:00:02", "02:00:00:00:00:0a"];
  const statuses = [
    status("leaf1", leaf1, [
      ["Et1", spine, "spine1", true],
      ["Et2", spine, spine, true],
      ["Et3", leaf2, "Switch", true],
      ["Et4", "02:00:00:00:00:0b", "phone", false],
      ["Et5", "02:00:00:00:00:0c", "silent", null],
      ["Et6", "02:00:00:00:00:0d", "kvm1.example.org", true],
    ]),
    status("leaf2", leaf2, [["Et1", spine, "spine1", true]]),
  ];
  expect(unknownSwitches(statuses, known("leaf1", "leaf2", "kvm1"))).toEqual([
    {
      name: "spine1",
      chassis: spine,
      at: [
        { device: "leaf1", port: "Et1" },
        { device: "leaf1", port: "Et2" },
        { device: "leaf2", port: "Et1" },
      ],
    },
  ]);
});

it("the known neighbour of a port is not listed as unknown, whatever name it sends", () => {
  const statuses = [status("leaf1", "02:00:00:00:00:01", [["Et1", "02:00:00:00:00:0a", "core", true]])];
  const ends = { a: { device: "leaf1", port: "Et1" }, b: { device: "leaf2", port: "x" } };
  expect(unknownSwitches(statuses, { ...known("leaf1", "leaf2"), links: [ends] })).toEqual([]);
  const other = { ...ends, b: { device: "leaf2", port: "y" } };
  expect(unknownSwitches(statuses, { ...known("leaf1", "leaf2"), links: [other] })).toHaveLength(1);
});

it("an unknown switch with different IDs in LLDP and CDP is listed once, and two switches of the same name are listed separately", () => {
  const statuses = [
    status("leaf1", "02:00:00:00:00:01", [
      ["Et1", "core(FDO2119)", "", true],
      ["Et1", "02:00:00:00:00:0a", "core", true],
      ["Et2", "02:00:00:00:00:0b", "Switch", true],
      ["Et3", "02:00:00:00:00:0c", "Switch", true],
    ]),
  ];
  expect(unknownSwitches(statuses, known("leaf1")).map(({ name, chassis }) => [name, chassis])).toEqual([
    ["Switch", "02:00:00:00:00:0b"],
    ["Switch", "02:00:00:00:00:0c"],
    ["core", "02:00:00:00:00:0a"],
  ]);
});

it("an unknown switch that sends a different MAC address on each port is listed once if its name in CDP is the same", () => {
  const statuses = [
    status("leaf1", "02:00:00:00:00:01", [
      ["Et1", "02:00:00:00:00:0a", "core", true],
      ["Et1", "core(FDO2119)", "", true],
      ["Et2", "02:00:00:00:00:0b", "core", true],
    ]),
  ];
  expect(unknownSwitches(statuses, known("leaf1"))).toEqual([
    {
      name: "core",
      chassis: "02:00:00:00:00:0a",
      at: [
        { device: "leaf1", port: "Et1" },
        { device: "leaf1", port: "Et2" },
      ],
    },
  ]);
});
