/** Cases for snapshots: what their data needs on the target. */
import type { VmSnapshot } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";
import { host, vm } from "../facts.fixture.ts";
import { known, unknown } from "../known.ts";
import type { CheckCase } from "./check-case.fixture.ts";
import { diskCopied } from "./storage.fixture.ts";

export const snapshotCases = (): readonly CheckCase[] => [
  ["snapshots", "none", {}, "pass"],
  ["snapshots", "the disk is shared", having([snapshot()]), "pass"],
  ["snapshots", "the disk is copied", { ...diskCopied(), ...having([snapshot()]) }, "block"],
  ["snapshots", "another disk is copied", { ...diskCopied(), ...having([snapshot({ disks: ["vdb"] })]) }, "pass"],
  ["snapshots", "its memory is in a shared file", having([external()], true), "pass"],
  ["snapshots", "its memory is in a file of the source", having([external()], false), "block"],
  ["snapshots", "they could not be read", { ...having([]), snapshots: unknown("access denied") }, "block"],
  ["snapshots", "200", having(many(200)), "pass"],
  ["snapshots", "201", having(many(201)), "block"],
  ["snapshots", "5 MiB", having([snapshot({ xml: " ".repeat(5 * 2 ** 20) })]), "block"],
  ["snapshots", "libvirt 11.3 cannot revert to them", { ...having([snapshot()]), ...libvirt(11, 3) }, "warn"],
  ["snapshots", "libvirt 11.4 can revert to them", { ...having([snapshot()]), ...libvirt(11, 4) }, "pass"],
  [
    "snapshots",
    "libvirt 9.8 cannot revert to external ones",
    { ...having([external()], true), ...libvirt(9, 8) },
    "warn",
  ],
];

export const snapshot = (change: Partial<VmSnapshot> = {}): VmSnapshot => ({
  name: "clean",
  isCurrent: true,
  isExternal: false,
  disks: ["vda"],
  files: [],
  xml: "<domainsnapshot/>",
  ...change,
});

const memory = "/srv/clean.memory";
const external = (): VmSnapshot => snapshot({ isExternal: true, files: [memory] });
const many = (count: number): readonly VmSnapshot[] =>
  Array.from({ length: count }, (_, at) => snapshot({ name: `s${at}` }));

export function having(found: readonly VmSnapshot[], isShared?: boolean): Partial<MoveFacts> {
  const files = isShared === undefined ? [] : [{ path: memory, isShared: known(isShared) }];
  return {
    vm: vm({ snapshotCount: Math.max(1, found.length) }),
    snapshots: known({ found, files }),
    ...libvirt(10, 0),
  };
}

function libvirt(major: number, minor: number): Partial<MoveFacts> {
  return { targetHost: known(host({ libvirtVersion: { major, minor, patch: 0 } })) };
}
