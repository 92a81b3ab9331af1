import { rulesWith } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { acceptBlocks } from "../accepted.ts";
import { diskCopied, layout, storageCases, targetImage } from "../cases/storage.fixture.ts";
import { checkMove } from "../checks.ts";
import { diskCopiesOf, renamesWithCopies } from "./disk-copy.ts";
import { disk, facts, proof, vm } from "../facts.fixture.ts";
import { known, unknown } from "../known.ts";
import type { LocalDisk, TargetImage } from "./storage-facts.ts";

const blocked = storageCases().filter(([rule, , , worst]) => rule === "disk-shared" && worst === "block");

describe("a disk that other VMs may use", () => {
  it.each(blocked)("%s: %s: is not copied, and the block cannot be accepted", (_rule, _when, change) => {
    const move = facts(change);
    expect(diskCopiesOf(move)).toEqual([]);
    const judged = acceptBlocks(checkMove(move), { accept: rulesWith("binding") }, "ada");
    expect(judged.find(({ rule }) => rule === "disk-shared")).toMatchObject({ severity: "block" });
  });

  it("gets no suggestion to copy it", () => {
    const [, , change] = blocked.find(([, when]) => when === "marked as shareable") ?? [];
    const { storage, ...plain } = facts(change);
    expect(storage).toBeDefined();
    const missing = checkMove(plain).find(({ rule, severity }) => rule === "disk-reachable" && severity === "block");
    expect(missing?.fix).toContain("put /var/lib/vm.img on storage that h2 shares");
    expect(missing?.fix).not.toContain("--copy-storage");
  });
});

describe("the definitions on the target", () => {
  const own = { kind: "file", path: "/var/lib/vm.img" } as const;
  const base = { kind: "file", path: "/var/lib/base.img" } as const;
  const volume = { pool: "vg", kind: "block", path: "/dev/vg/vm", format: "raw" } as const;
  const copyOf = (change: Partial<LocalDisk>, backingChain = [base], how: "full" | "incremental" = "full") =>
    renamesWithCopies(
      facts({ ...diskCopied(change, how), vm: vm({ disks: [disk({ backing: own, backingChain, format: "raw" })] }) }),
    )?.images[0]?.copy;
  const inGroup = (extentBytes: number | undefined): Partial<LocalDisk> => ({
    to: volume,
    room: known({ pool: "vg", fileSystem: "vg", availableBytes: 2 ** 40, hasFile: false, extentBytes }),
  });

  it("lose the backing files of a full copy, also if the disk keeps its path", () => {
    expect(copyOf({})).toEqual({ format: "raw" });
    expect([copyOf({}, []), copyOf({}, [base], "incremental")]).toEqual([undefined, undefined]);
  });

  it("limit a logical volume to the size of the disk, unless both are known to be equal", () => {
    const sliced = { format: "raw", sliceBytes: 4 * 2 ** 30 };
    expect([copyOf(inGroup(3 * 2 ** 20)), copyOf(inGroup(undefined))]).toEqual([sliced, sliced]);
    expect(copyOf(inGroup(4 * 2 ** 20))).toEqual({ format: "raw" });
  });
});

describe("an incremental copy", () => {
  const holding = (...ranges: readonly (readonly [number, number])[]) =>
    layout({ extents: known(ranges.map(([start, end]) => ({ start, end }))) });
  const leftover = {
    isLeftover: true,
    source: holding([0, 2], [2, 6], [8, 9]),
    target: holding([1, 3], [4, 6], [8, 9]),
  };
  const unmapped = layout({ extents: unknown("timed out") });
  function judged(change: Partial<TargetImage> | undefined) {
    const existing = change && { ...targetImage(), ...change };
    const move = facts({ ...diskCopied({ existing }, "incremental"), disks: [proof({ kind: "different", by: "" })] });
    return { ...checkMove(move).find(({ rule }) => rule === "disk-copy"), copies: diskCopiesOf(move).length };
  }

  it("writes into an empty image, and into a leftover whose data it replaces", () => {
    for (const change of [{}, { isLive: false }, leftover])
      expect(judged(change)).toMatchObject({ severity: "pass", copies: 1 });
  });

  it.each<[string, Partial<TargetImage> | undefined]>([
    ["was not read", undefined],
    ["clone on h2 uses", { needs: { ...targetImage().needs, vms: [{ name: "clone", host: "h2" }] } }],
    ["the image could not be read", { target: unknown("denied") }],
    ["own image could not be read", { source: unknown("denied") }],
    ["format is raw", { target: layout({ format: "raw" }) }],
    ["size is 512", { target: layout({ capacityBytes: 512 }) }],
    ["backing file is", { hasSameBacking: false }],
    ["backing file as qcow2", { target: layout({ backing: { path: "/vms/base", format: "raw" } }) }],
    ["another file, /vms/data", { target: layout({ dataFile: "/vms/data" }) }],
    ["snapshots: monday", { target: layout({ snapshots: ["monday"] }) }],
    ["may hold data", { target: unmapped }],
    ["it holds data", { ...leftover, isLeftover: false }],
    ["only the copy of a running VM", { ...leftover, isLive: false }],
    ["may not replace", { ...leftover, source: unmapped }],
    ["would not replace", { ...leftover, target: holding([5, 9]) }],
    ["would not replace", { ...leftover, target: holding([9, 10]) }],
  ])("is blocked with: %s", (reason, change) => {
    expect(judged(change)).toMatchObject({
      severity: "block",
      copies: 0,
      message: expect.stringContaining(reason) as string,
    });
  });
});

it.each([
  [{ vms: [], unasked: [] }, false],
  [{ vms: [{ name: "web-old", host: "h2" }], unasked: [] }, true],
  [{ vms: [], unasked: [{ host: "h2", why: "timed out" }] }, true],
])("the users %j of the UEFI variables' file block a migration: %s", (variablesUsers, blocks) => {
  expect(checkMove(facts({ variablesUsers })).some(({ severity }) => severity === "block")).toBe(blocks);
});
