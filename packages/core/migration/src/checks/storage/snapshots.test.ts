import { expect, it } from "vitest";
import { having, snapshot } from "../cases/snapshots.fixture.ts";
import { diskCopied } from "../cases/storage.fixture.ts";
import { checkMove } from "../checks.ts";
import { facts } from "../facts.fixture.ts";
import { known, unknown } from "../known.ts";
import { lostSnapshots } from "./snapshots.ts";

it("names the snapshots that a copied disk loses, with their descendants", () => {
  const child = snapshot({ name: "later", parent: "clean", disks: ["vdb"] });
  const other = snapshot({ name: "other", disks: ["vdb"] });
  const all = facts({ ...diskCopied(), ...having([snapshot(), child, other]) });
  expect(lostSnapshots(all).map(({ name }) => name)).toEqual(["clean", "later"]);
  const blocked = checkMove(all).find(({ rule, severity }) => rule === "snapshots" && severity === "block");
  expect(blocked?.message).toContain("2 snapshots: clean (the copy of vda contains only what the guest sees), later");
});

it("does not pass a snapshot whose file could not be compared", () => {
  const path = "/srv/clean.memory";
  const found = [snapshot({ isExternal: true, files: [path] })];
  const all = facts({ ...having(found), snapshots: known({ found, files: [{ path, isShared: unknown("denied") }] }) });
  const results = checkMove(all).filter(({ rule }) => rule === "snapshots");
  expect(results.map(({ severity }) => severity)).toEqual(["block"]);
  expect(results[0]?.message).toContain(`${path} (denied)`);
  expect(lostSnapshots(all)).toEqual([]);
});
