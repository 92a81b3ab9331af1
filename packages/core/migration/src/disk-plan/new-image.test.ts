import type { ImageContents } from "@trunkline/model";
import { expect, it } from "vitest";
import { known, unknown } from "../checks/known.ts";
import { describeNewImage, namesOnTarget } from "./new-image.ts";
import type { ImageFile, NewImageFacts } from "./new-image.ts";

type Change = Partial<NewImageFacts>;

const place = (format: string) => ({ kind: "file", path: "/vms/disk", format }) as const;
const formats = (from: string, to = from): Change => ({ from: place(from), to: place(to) });
const contents = (change: Partial<ImageContents> = {}): Change => ({
  contents: known({ backingChain: [], snapshots: [], ...change }),
});
const file = (change: Partial<ImageFile> = {}): Change => ({
  file: known({ mode: 0o660, userId: 0, groupId: 0, bytes: 700, allocatedBytes: 100, ...change }),
});

function describe(...changes: readonly Change[]) {
  const plain: NewImageFacts = {
    vmName: "web",
    disk: "vda",
    source: "h1",
    target: "h2",
    from: place("qcow2"),
    to: place("qcow2"),
    slice: undefined,
    isLive: false,
    capacityBytes: 1_000,
    trial: known({ canPreallocate: true }),
  };
  const facts = [contents(), file(), ...changes].reduce<NewImageFacts>((all, change) => ({ ...all, ...change }), plain);
  const { offline, image, imageChecks } = describeNewImage(facts);
  const findings = imageChecks.map(({ severity, message, fix }) => `${severity} ${message} ${fix}`).join("\n");
  return { method: offline?.method, image, findings };
}

const twoFiles = contents({ dataFiles: ["/vms/data"] });
const live = { isLive: true };

it("only an image in one file is copied byte for byte", () => {
  expect(describe()).toMatchObject({ method: "file", findings: "" });
  expect(describe(formats("vmdk"))).toMatchObject({ method: "file", image: { rawBytes: 700 }, findings: "" });
  for (const change of [formats("qcow2"), formats("vmdk", "qcow2")]) {
    const { method, findings } = describe(twoFiles, change);
    expect([method, findings]).toEqual(["convert", expect.stringMatching(/^warn .*\/vms\/data/)]);
  }
});

it.each([
  ["has several files", twoFiles],
  ["cannot be read", { contents: unknown("Permission denied") }],
  ["is copied while its VM runs", live],
])("a VMDK that %s must be converted first", (_, change) => {
  expect(describe(formats("vmdk"), change).findings).toMatch(/^block .*disk move web vda --to \/vms --format qcow2$/);
});

it("the copy belongs to the accounts with the same names, and never to a stranger with the same ID", () => {
  const owned = file({ userId: 107, groupId: 36 });
  const user = known({ name: "qemu", id: 64_055 });
  const onTarget = (group: NonNullable<Change["accounts"]>["group"]) => describe(owned, { accounts: { user, group } });
  expect(describe(owned).image?.permissions).toEqual({ mode: 0o660, userId: 107, groupId: 36 });
  expect(onTarget(known({ name: "kvm", id: 994 }))).toMatchObject({
    image: { permissions: { mode: 0o660, userId: 64_055, groupId: 994 } },
    findings: "",
  });
  for (const [group, finding] of [
    [known({ name: "kvm", id: null }), /^warn .*h2 has no group kvm/],
    [unknown("no shell"), /^unknown .*no shell/],
  ] as const) {
    const { image, findings } = onTarget(group);
    expect([image?.permissions, findings]).toEqual([{ mode: 0o600, userId: 64_055 }, expect.stringMatching(finding)]);
  }
  expect([namesOnTarget("qemu"), namesOnTarget("ada")]).toEqual([["qemu", "libvirt-qemu"], ["ada"]]);
});

it("a preallocated image stays so, or a warning says why not", () => {
  const thick = file({ allocatedBytes: 1_010 });
  expect(describe(live).image?.preallocatedBytes).toBeUndefined();
  expect(describe(thick, live)).toMatchObject({ image: { preallocatedBytes: 1_010 }, findings: "" });
  expect(describe(thick, formats("qcow2", "raw")).image?.preallocatedBytes).toBe(1_000);
  for (const trial of [known({ canPreallocate: false }), unknown("Permission denied")]) {
    const { image, findings } = describe(thick, { trial });
    expect([image?.preallocatedBytes, findings]).toEqual([undefined, expect.stringMatching(/^warn .*thin/)]);
  }
});

it("a new qcow2 image gets the options of the old one, or a warning names them", () => {
  const tuned = contents({ options: ["cluster_size=4096", "lazy_refcounts=on"] });
  const options = "cluster_size=4096,lazy_refcounts=on";
  expect(describe(tuned, live)).toMatchObject({ image: { options }, findings: "" });
  expect(describe(tuned, live, { trial: unknown("Permission denied") }).findings).toContain(options);
  expect(describe(tuned, live, formats("qcow2", "raw")).image?.options).toBeUndefined();
});
