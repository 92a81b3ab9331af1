import { expect, it } from "vitest";
import { parseDomain, parseXml, readReferences } from "@trunkline/libvirt";
import { hostDevicesOf, hostFilesOf, needsOf } from "./describe-needs.ts";

const document = parseXml(`<domain type="kvm"><name>ci1</name><memory>1024</memory><os><type>hvm</type></os><devices>
  <disk type="file" device="cdrom"><source file="/iso/a" startupPolicy="optional"/><target dev="sda"/></disk>
  <disk type="file" device="disk"><source file="/vm/b" startupPolicy="optional"/><target dev="vda"/></disk>
  <filesystem type="mount"><driver type="virtiofs"/><binary path="/usr/libexec/virtiofsd"/><source dir="/srv/build"/><target dir="build"/></filesystem>
  <filesystem type="mount"><driver type="virtiofs"/><source socket="/run/fs.sock"/><target dir="other"/></filesystem>
  <filesystem type="mount"><source dir="/srv/old"/><target dir="old"/></filesystem>
  <rng model="virtio"><backend model="random">/dev/hwrng</backend></rng>
</devices></domain>`);
const domain = parseDomain(document);
const references = readReferences(document);

it("virtiofs folders can be migrated, 9p folders bind the VM to its host", () => {
  expect(hostDevicesOf(domain)).toEqual(["9p share /srv/old"]);
  expect(needsOf(domain, references).sharedFolders).toEqual([
    { tag: "build", path: "/srv/build", binary: "/usr/libexec/virtiofsd" },
    { tag: "other" },
  ]);
});

it("only CD-ROMs with a startup policy are optional", () => {
  expect(needsOf(domain, references).optionalMedia).toEqual([{ target: "sda", policy: "optional" }]);
});

it("lists the host files and devices that the target must have", () => {
  expect(hostFilesOf(references)).toEqual([
    { role: "shared folder build", path: "/usr/libexec/virtiofsd", kind: "file" },
    { role: "shared folder other", path: "/run/fs.sock", kind: "socket" },
    { role: "random number generator", path: "/dev/hwrng", kind: "device" },
  ]);
});
