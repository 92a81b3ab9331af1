import { parseDomain } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import { expect, it } from "vitest";
import { describe } from "./description.ts";
import { imagesOf } from "./storage/images-in-use.ts";

const type = "<type arch='x86_64'>hvm</type>";
const asked = { snapshotCount: 0, job: "none", memoryInUseBytes: undefined, ramBlockBytes: undefined } as const;

it.each([
  [`<os firmware='efi'>${type}</os>`, "/var/lib/libvirt/qemu/nvram/web_VARS.fd"],
  [`<os firmware='efi'>${type}<nvram>/srv/old_VARS.fd</nvram></os>`, "/srv/old_VARS.fd"],
  [`<os firmware='efi'>${type}<loader stateless='yes'/></os>`, undefined],
  [`<os>${type}</os>`, undefined],
])("a stopped VM with %s writes and protects the UEFI variables in %s", async (os, path) => {
  const stored = parseDomain(`<domain type='kvm'><name>web</name><uuid>5f1c2d3e-0000-4000-8000-000000000001</uuid>
    <memory>1</memory><vcpu>1</vcpu>${os}<devices/></domain>`);
  expect(describe(stored, [], asked).variablesPath).toBe(path);
  const { images } = await imagesOf({} as Connection, { stored }, new AbortController().signal);
  expect(images).toEqual(path === undefined ? [] : [{ kind: "file", path }]);
});
