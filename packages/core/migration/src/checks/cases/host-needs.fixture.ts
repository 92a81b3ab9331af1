/** Cases for devices, files and folders of the host. */
import type { HostPathKind } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";
import { noNeeds, vm } from "../facts.fixture.ts";
import { known, unknown } from "../known.ts";
import type { CheckCase } from "./check-case.fixture.ts";

export const hostNeedsCases = (): readonly CheckCase[] => [
  ["host-device", "none", {}, "pass"],
  ["host-device", "a graphics card", { vm: vm({ hostDevices: ["PCI 0000:01:00.0"] }) }, "block"],
  ["host-device", "a USB stick", { vm: vm({ needs: { ...noNeeds, replaceable: ["usb 1234:beef"] } }) }, "warn"],
  ["host-space", "enough space", { targetFullFolders: known([]) }, "silent"],
  ["host-space", "the disk is full", { targetFullFolders: known(["/etc/libvirt"]) }, "block"],
  ["host-space", "not readable", { targetFullFolders: silent }, "silent"],
  ["host-file", "present", {}, "pass"],
  ["host-file", "missing", path("file", false), "block"],
  ["host-file", "of the same size", { hostFiles: [{ ...firmware, sourceBytes: 4, targetBytes: 4 }] }, "pass"],
  ["host-file", "of another size", { hostFiles: [{ ...firmware, sourceBytes: 4, targetBytes: 2 }] }, "block"],
  ["host-file", "not readable", { hostFiles: [{ role: "firmware", path: "/x", isThere: silent }] }, "unknown"],
  ["host-file", "none needed", { hostFiles: [] }, "silent"],
  ["host-file", "a folder for a log", path("created-file", true), "pass"],
  ["host-file", "no folder for a log", path("created-file", false), "block"],
  ["host-file", "no folder of certificates", path("folder", false), "block"],
  ["host-file", "no socket", path("socket", false), "block"],
  ["host-file", "no named pipe", path("named-pipe", false), "block"],
  ["host-file", "a random number generator", path("device", true), "pass"],
  ["host-file", "no random number generator", path("device", false), "block"],
  ["host-file", "a serial port that may be connected to another device", path("plugged-device", true), "warn"],
  ["host-file", "no serial port", path("plugged-device", false), "block"],
];

const silent = unknown("connection refused");
const firmware = { role: "firmware", path: "/x", isThere: known(true) } as const;

function path(kind: HostPathKind, isThere: boolean): Partial<MoveFacts> {
  return { hostFiles: [{ role: "serial port 1", path: "/srv/x", kind, isThere: known(isThere) }] };
}
