/** Each part of a VM travels, is proven to be shared, or is named by a check. */
import { expect, it } from "vitest";
import type { CheckResult } from "@trunkline/model";
import { checkDiskMove } from "../disk-move/checks.ts";
import type { DiskMoveFacts } from "../disk-move/checks.ts";
import { diskCopied } from "./cases/storage.fixture.ts";
import { checkMove, checkStart, checkVm } from "./checks.ts";
import { disk, facts, noNeeds, proof, vm } from "./facts.fixture.ts";
import type { MoveFacts } from "./facts.ts";
import { known, unknown } from "./known.ts";

const problems = (checks: readonly CheckResult[]): readonly string[] =>
  checks.flatMap(({ severity, rule, message }) => (severity === "pass" ? [] : [`${severity} ${rule}: ${message}`]));
const only = (pattern: RegExp): readonly unknown[] => [expect.stringMatching(pattern)];
const off = { sourceState: { kind: "present", power: "shutoff", reason: "other", job: "none" } } as const;
const file = (path: string) => ({ kind: "file", path }) as const;
const copied = facts(diskCopied());
const whole = { ...off, storage: diskCopied({ offline: { method: "file" } }).storage };
const converted = { ...off, storage: diskCopied({ offline: { method: "convert" } }).storage };

it("a sleeping guest must be woken before a migration", () => {
  const sleeping = facts({ sourceState: { kind: "present", power: "paused", reason: "sleeping", job: "none" } });
  expect(checkMove(sleeping)[0]).toMatchObject({ severity: "block", fix: expect.stringContaining("vm resume web1") });
});

it("snapshots that only the image knows block a live copy, but travel with a stopped VM", () => {
  const images = new Map([["vda", known({ backingChain: [], snapshots: ["before"] })]]);
  expect(problems(checkMove({ ...copied, images }))).toEqual(only(/^block snapshots: .*: before$/));
  expect(problems(checkVm("stopped-move", { ...copied, ...whole, images }))).toEqual([]);
  expect(problems(checkVm("stopped-move", { ...copied, ...converted, images }))).toEqual(only(/^block snapshots/));
});

it("a stopped linked clone is not copied", () => {
  const disks = copied.vm.disks.map((one) => ({ ...one, backingChain: [file("/vms/base.qcow2")] }));
  const clone = { ...copied, ...off, vm: vm({ disks }) };
  expect(problems(checkVm("stopped-move", clone))).toEqual(only(/^block disk-copy: .* has a backing file/));
});

it("a stopped VM does not move while its backing files are unknown", () => {
  const images = new Map([["vda", unknown("permission denied")]]);
  expect(problems(checkVm("stopped-move", facts({ ...off, images })))).toEqual(
    only(/^block disk-reachable: .*backing files/),
  );
});

it("the copied disk of a stopped VM counts as checked", () => {
  const references = [{ owner: "disk vda", place: "disk:file/source@file", kind: "disk", value: "/vms/a" }] as const;
  const described = { ...copied.vm, needs: { ...noNeeds, references } };
  expect(problems(checkVm("stopped-move", { ...copied, ...off, vm: described }))).toEqual([]);
});

it("a medium that only the stored definition needs warns in a migration, and blocks a start", () => {
  const medium = disk({ target: "sda", device: "cdrom", backing: file("/iso/setup.iso"), isReadOnly: true });
  const nextStart: MoveFacts["nextStart"] = known({
    vm: vm({ disks: [medium], nics: [], hostFiles: [] }),
    disks: [proof({ kind: "absent", by: "no such file" }, { target: "sda" })],
    equipment: known({ tpmBackends: [] }),
    hostFiles: [],
  });
  expect(problems(checkMove(facts({ nextStart })))).toEqual(only(/^warn stored-definition: .*setup\.iso/));
  expect(problems(checkStart(facts({ nextStart })))).toEqual(only(/^block stored-definition: .*setup\.iso/));
});

it("only a read-only floppy image may be a copy", () => {
  const withFloppy = (isReadOnly: boolean): MoveFacts =>
    facts({
      vm: vm({ disks: [disk({ device: "floppy", backing: file("/vms/answers.vfd"), isReadOnly })] }),
      disks: [proof({ kind: "copy", by: "the same content" })],
    });
  expect(problems(checkMove(withFloppy(true)))).toEqual([]);
  expect(problems(checkMove(withFloppy(false)))).toEqual(only(/^block other-disk/));
});

it("a guest that gets the CPU of its host can start on any host", () => {
  const passthrough = facts({ vm: vm({ cpuModel: "host-passthrough" }), cpu: unknown("the CPUs differ") });
  expect(problems(checkStart(passthrough))).toEqual([]);
  expect(problems(checkMove(passthrough))).toEqual(only(/^unknown cpu-compatible/));
});

it.each<[string, Partial<DiskMoveFacts>, RegExp]>([
  ["snapshots in the image", { image: known({ backingChain: [], snapshots: ["before"] }) }, /^block .*: before$/],
  ["a snapshot that names the old image", { revertingSnapshots: ["system"] }, /^block .*outdated.*: system$/],
  ["an image that cannot be read", { image: unknown("permission denied") }, /^block disk-snapshots: it is unknown/],
])("a disk move reports %s", (_, change, expected) => {
  const image = (pool: string) => ({ kind: "file", path: `/${pool}/web.qcow2`, format: "qcow2", pool }) as const;
  const diskMove: DiskMoveFacts = {
    vm: vm(),
    host: "h1",
    disk: disk(),
    plan: { from: image("old"), to: image("new"), capacityBytes: 1, allocatedBytes: 1 },
    storedPath: undefined,
    users: { vms: [], unasked: [] },
    content: known(null),
    room: known({ neededBytes: 1, fullBytes: 1, availableBytes: 100, promisedBytes: 0 }),
    snapshots: known([]),
    checkpoints: known(0),
    isEncrypted: false,
    ...change,
  };
  expect(problems(checkDiskMove(diskMove))).toEqual(only(expected));
});

it("an encrypted disk is copied only while its VM is off", () => {
  const encrypted = { ...copied, vm: vm({ disks: copied.vm.disks.map((one) => ({ ...one, isEncrypted: true })) }) };
  expect(problems(checkMove(encrypted))).toEqual(only(/^block disk-encrypted: /));
  expect(problems(checkVm("stopped-move", { ...encrypted, ...whole }))).toEqual([]);
  expect(problems(checkVm("stopped-move", { ...encrypted, ...converted }))).toEqual(only(/^block disk-encrypted/));
});

it("a volume is copied only into a pool of the same name", () => {
  const backing = { kind: "volume", pool: "other", volume: "web1.qcow2" } as const;
  const volume = { ...copied, vm: vm({ disks: copied.vm.disks.map((one) => ({ ...one, backing })) }) };
  expect(problems(checkMove(volume))).toEqual(only(/^block disk-copy: .* volume of the storage pool other/));
});
