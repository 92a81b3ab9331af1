import { rulesWith } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { acceptBlocks } from "../accepted.ts";
import { diskCopied, layout, storageCases, targetImage } from "../cases/storage.fixture.ts";
import { checkMove } from "../checks.ts";
import { diskCopiesOf } from "./disk-copy.ts";
import { facts, proof } from "../facts.fixture.ts";
import { known, unknown } from "../known.ts";
import type { TargetImage } from "./storage-facts.ts";

const blocked = storageCases().filter(([rule, , , worst]) => rule === "disk-shared" && worst === "block");

describe("a disk that other VMs may use", () => {
  it.each(blocked)("%s: %s: is not copied, and the block cannot be accepted", (_rule, _when, change) => {
    const move = facts(change);
    expect(diskCopiesOf(move)).toEqual([]);
    const judged = acceptBlocks(checkMove(move), rulesWith("binding"), "ada");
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
