import { parseDomain } from "@trunkline/libvirt";
import { expect, it } from "vitest";
import { diskOf } from "./describe-disks.ts";

it("reports disks that several VMs may write to", () => {
  const disk = (target: string, mark: string): string =>
    `<disk type='file'><source file='/vms/${target}.raw'/><target dev='${target}'/>${mark}</disk>`;
  const { disks } = parseDomain(
    `<domain type='kvm'><name>sql1</name><uuid>6f1d9d1e-1111-4222-8333-abcdefabcdef</uuid><memory>1024</memory><vcpu>1</vcpu>
     <os><type arch='x86_64'>hvm</type></os><devices>${disk("vda", "")}${disk("vdb", "<shareable/>")}</devices></domain>`,
  );
  expect(disks.map(diskOf).map(({ target, isShareable }) => [target, isShareable])).toEqual([
    ["vda", undefined],
    ["vdb", true],
  ]);
});
