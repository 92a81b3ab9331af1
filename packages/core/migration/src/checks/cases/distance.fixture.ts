/** Cases for the check `distance`. */
import { disk, facts, host, vm } from "../facts.fixture.ts";
import type { MoveFacts } from "../facts.ts";
import { known } from "../known.ts";
import type { CheckCase } from "./check-case.fixture.ts";
import { diskCopied } from "./storage.fixture.ts";

export const distanceCases = (): readonly CheckCase[] => [
  ["distance", "not measured", {}, "silent"],
  ["distance", "in one site", far(0.4), "silent"],
  ["distance", "a VM without disks, 50 ms away", { ...far(50), ...diskless }, "pass"],
  [
    "distance",
    "round trips vary on a busy host",
    { migrationNetwork: { ...facts().migrationNetwork, roundTripMs: 15, longestRoundTripMs: 90 }, ...diskless },
    "warn",
  ],
  ["distance", "its disks stay 50 ms away", far(50), "warn"],
  ["distance", "a read-only medium does not count as a disk", { ...far(50), vm: vm({ disks: [medium] }) }, "pass"],
  [
    "distance",
    "its disks are copied over 50 ms, and writes wait for the target",
    { ...far(50), ...diskCopied() },
    "warn",
  ],
  [
    "distance",
    "its disks are copied, and libvirt does not support waiting writes",
    { ...far(50), ...diskCopied(), ...oldLibvirt },
    "warn",
  ],
  ["distance", "its disks are copied within one site", { ...far(0.4), ...diskCopied() }, "silent"],
  ["distance", "too far for live migration", { ...far(180), ...diskless }, "warn"],
  ["distance", "Linux's default windows over 150 ms", { ...far(150, 3 * 1024 * 1024), ...diskless }, "pass"],
  ["distance", "windows of 128 KiB over 150 ms", { ...far(150, 128 * 1024), ...diskless }, "warn"],
  ["distance", "windows of 128 KiB over 150 ms on a slow link", { ...far(150, 128 * 1024, 50e6), ...diskless }, "pass"],
];

const far = (roundTripMs: number, windowBytes?: number, rateBps?: number): Partial<MoveFacts> => ({
  migrationNetwork: {
    ...facts().migrationNetwork,
    roundTripMs,
    ...(windowBytes === undefined ? {} : { windowBytes }),
    ...(rateBps === undefined ? {} : { rateBps }),
  },
});
const oldLibvirt = { targetHost: known(host({ libvirtVersion: { major: 7, minor: 10, patch: 0 } })) };
const diskless = { vm: vm({ disks: [] }) };
const medium = disk({ target: "sda", device: "cdrom", isReadOnly: true });
