import { typedParam } from "@trunkline/libvirt";
import { expect, it } from "vitest";
import { bytesBelow, volumeXml } from "./storage.ts";

it("adds up the sizes of all backing images of a disk, without the disk itself", () => {
  const images = [
    ["vda", 10],
    ["vda", 200],
    ["vda", 3_000],
    ["vdb", 40_000],
  ] as const;
  const params = images.flatMap(([name, bytes], index) => [
    typedParam.string(`block.${index}.name`, name),
    typedParam.ullong(`block.${index}.physical`, bytes),
  ]);
  const backingBytes = bytesBelow([typedParam.uint("block.count", images.length), ...params]);
  expect([...backingBytes]).toEqual([
    ["vda", 3_200],
    ["vdb", 0],
  ]);
});

it("creates images that use no space until the guest writes", () => {
  const xml = volumeXml({ path: "/vms/a & b.qcow2", format: "qcow2", capacityBytes: 2 ** 31 }, "dir");
  for (const part of [
    "<name>a &amp; b.qcow2</name>",
    '<capacity unit="bytes">2147483648</capacity>',
    '<allocation unit="bytes">0</allocation>',
    '<format type="qcow2"/>',
    "<compat>1.1</compat>",
  ])
    expect(xml).toContain(part);
  expect(volumeXml({ path: "/vms/a.raw", format: "raw", capacityBytes: 512 }, "dir")).not.toContain("compat");
});
