import { known } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { BackedUpVm, VmDisk } from "@trunkline/model";
import type { HostFiles } from "@trunkline/ports";
import { expect, test } from "vitest";
import { whyNotItsDisks } from "./judge-backed-up-disks.ts";
import { withRecordedChain } from "../facts/disks/disk-proofs.ts";

const file = (path: string) => ({ kind: "file", path }) as const;
const disk = {
  target: "vda",
  device: "disk",
  backing: file("/srv/top"),
  backingChain: [file("/srv/base")],
} as unknown as VmDisk;
const images = ["top", "base"].map((name) => ({
  from: file(`/srv/${name}`),
  to: file(`/nas/${name}`),
  path: `/nas/${name}`,
}));
const needs = "the VM's disk vda needs the backing file /nas/base";

test.each([
  ["/nas/base", "same", null],
  ["/srv/base", "same", `${needs} on h2, but the image itself names /srv/base`],
  ["/srv/base", "absent", `${needs}, which h2 does not have`],
] as const)("an image in a renamed folder names %s, and the target's file is %s", async (recorded, kind, why) => {
  const files = { readImage: async () => known({ backingChain: [file(recorded)] }) } as unknown as HostFiles;
  const found = [
    { image: "/nas/top", found: { kind: "same", by: "" } },
    { image: "/nas/base", found: { kind, by: "" } },
  ] as const;
  const layers = await withRecordedChain(
    files,
    { disk, renames: { networks: [], images } },
    found,
    new AbortController().signal,
  );
  const vm = { description: { disks: [disk] } } as unknown as BackedUpVm;
  expect(whyNotItsDisks(vm, [{ target: "vda", opens: known(true), why: "", layers }], hostName("h2"))).toBe(why);
});
