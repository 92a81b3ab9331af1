import { expect, test } from "vitest";
import { parseSnapshot } from "./snapshot.ts";

const domain = `<domain type='kvm'><devices>
  <disk type='file' device='disk'><source file='/vms/a.qcow2'/><target dev='vda'/></disk>
  <disk type='file' device='cdrom'><source file='/isos/a.iso'/><target dev='sda'/></disk></devices></domain>`;
const disks = (kind: string, source = ""): string =>
  `<disks><disk name='vda' snapshot='${kind}'>${source}</disk><disk name='sda' snapshot='no'/></disks>`;

test("an internal snapshot needs only the disks that it covers", () => {
  const xml = `<domainsnapshot><name>b</name><parent><name>a</name></parent><memory snapshot='internal'/>${disks("internal")}${domain}</domainsnapshot>`;
  expect(parseSnapshot(xml)).toEqual({ name: "b", parent: "a", isExternal: false, disks: ["vda"], files: [] });
});

test("an external snapshot needs the images before and after it, and its memory", () => {
  const after = "<source file='/vms/a.b'/>";
  const xml = `<domainsnapshot><name>b</name><memory snapshot='external' file='/vms/b.mem'/>${disks("external", after)}${domain}</domainsnapshot>`;
  const files = ["/vms/a.b", "/vms/a.qcow2", "/vms/b.mem"];
  expect(parseSnapshot(xml)).toEqual({ name: "b", isExternal: true, disks: ["vda"], files });
});
