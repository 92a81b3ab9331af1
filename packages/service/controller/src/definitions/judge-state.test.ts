import { expect, it } from "vitest";
import type { ImageIdentity } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { BackedUpState, BackedUpVm } from "@trunkline/model";
import { stateFilesOf, stateUse } from "./judge-state.ts";
import type { StateOnTarget } from "./judge-state.ts";

const [h1, h2] = [hostName("h1"), hostName("h2")];
const kept = { host: h1, tpmState: "QUJD", uefiVariables: null } as BackedUpVm;
const tpm: BackedUpState = { kind: "tpm", path: "/swtpm/web", checksum: "copied" };
const mount = { type: "nfs4", share: "NFS nas:/swtpm" };
const onShare = { image: { place: { kind: "file", device: "1", inode: "2", bytes: 0, mount } } } as const;
const same: ImageIdentity = { kind: "same", by: "" };
const different: ImageIdentity = { kind: "different", by: "" };
const unknown: ImageIdentity = { kind: "unknown", why: "" };
const missing = { file: { kind: "absent", by: "" }, checksum: null } as const;

it.each<[string, Partial<BackedUpState>, Partial<StateOnTarget>, string]>([
  ["an unproven file with other contents", {}, {}, "held"],
  ["an unproven file that cannot be read", {}, { checksum: undefined }, "held"],
  ["an unproven file that equals the copy", {}, { checksum: "copied" }, "copy"],
  ["a local file of an earlier run", {}, { file: different, folder: different }, "copy"],
  ["no file", {}, missing, "copy"],
  ["no file and no copy", { whyNoCopy: "no key" }, missing, "held"],
  ["the same file and no copy", { whyNoCopy: "no key" }, { file: same, checksum: undefined }, "as-is"],
  ["the same folder without data", {}, { file: same, checksum: null }, "held"],
  ["no mount of the share", onShare, missing, "held"],
  ["its own file", {}, { target: h1, file: different }, "as-is"],
  ["lost its own file", {}, { ...missing, target: h1, folder: same }, "copy"],
  ["no variables for a VM that never ran", { kind: "uefi", checksum: null }, missing, "as-is"],
])("a host that has %s", (_, state, found, use) => {
  const onTarget = { target: h2, file: unknown, folder: unknown, checksum: "other", ...found };
  expect(stateUse(kept, { ...tpm, ...state }, onTarget).kind).toBe(use);
});

it("the variables in a record of an earlier release replace no existing file", () => {
  const old = { host: h1, uefiVariables: { path: "/nvram/web.fd", base64: "QUJD" } } as BackedUpVm;
  const usesWith = (found: Partial<StateOnTarget>): readonly string[] =>
    stateFilesOf(old).map(
      (state) => stateUse(old, state, { target: h2, file: unknown, folder: unknown, checksum: "other", ...found }).kind,
    );
  expect([usesWith({}), usesWith(missing)]).toEqual([["held"], ["copy"]]);
});
