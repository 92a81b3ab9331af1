import { parseXml } from "@trunkline/libvirt";
import type { Renames } from "@trunkline/model";
import { expect, test } from "vitest";
import { namedPartsOf, renamedXml } from "./renamed-xml.ts";

const file = (path: string) => ({ kind: "file", path }) as const;
const renames: Renames = {
  networks: [
    { from: "ovs", to: { bridge: "plain" } },
    { from: "plain", to: { bridge: "ovs", isOpenVSwitch: true } },
    { from: "lan/web", to: { network: "a<b" } },
  ],
  images: [
    { from: file("/a/disk"), to: file("/b/disk"), path: "/b/disk" },
    { from: file("/a/memory"), to: file("/b/memory"), path: "/b/memory" },
    { from: { kind: "volume", pool: "a", volume: "v" }, to: file("/b/v"), path: "/b/v" },
    { from: file("/c/disk"), to: file("/c/disk"), path: "/c/disk", copy: { format: "qcow2" } },
    {
      from: file("/d/disk"),
      to: { kind: "block", path: "/dev/vg/d" },
      path: "/dev/vg/d",
      copy: { format: "raw", sliceBytes: 512 },
    },
  ],
};
const domain = (devices: string): string => `<domain><devices>${devices}</devices></domain>`;
const onOvs = "<interface type='bridge'><source bridge='ovs'/><virtualport type='openvswitch'/></interface>";
const onPlain = "<interface type='bridge'><source bridge='plain'/></interface>";
const disk = (folder: string, more = ""): string => `<disk type='file'><source file='${folder}/disk'/>${more}</disk>`;
const base = "<backingStore type='file'><source file='/base'/></backingStore>";

test.each([
  ["swaps bridges of different makes", onOvs + onPlain, onPlain + onOvs],
  [
    "drops the source's choices for a libvirt network",
    "<interface type='bridge'><source network='lan' portgroup='web' portid='1' bridge='ovs'/></interface>",
    "<interface type='network'><source network='a&lt;b'/></interface>",
  ],
  [
    "keeps the encryption of a volume",
    "<disk type='volume'><source pool='a' volume='v'><encryption/></source></disk>",
    "<disk type='file'><source file='/b/v'><encryption/></source></disk>",
  ],
  ["keeps a backing file", disk("/a", base), disk("/b", base)],
  [
    "drops the backing file of a merged copy, also at the same path",
    disk("/c", `<driver type='qcow2'/>${base}`),
    disk("/c", "<driver type='qcow2'/>"),
  ],
  [
    "gives a logical volume its format and the size of the disk",
    disk("/d", "<driver type='qcow2'><metadata_cache/></driver>"),
    `<disk type='block'><source dev='/dev/vg/d'><slices><slice type='storage' offset='0' size='512'/></slices></source><driver type='raw'/></disk>`,
  ],
])("%s", (_, before, after) => {
  expect(parseXml(renamedXml(domain(before), renames))).toEqual(parseXml(domain(after)));
});

test("renames all parts of a snapshot, but not the user's metadata", () => {
  const snapshot = (folder: string): string =>
    `<domainsnapshot><memory file='${folder}/memory'/><disks>${disk(folder)}</disks>${domain(disk(folder))}
      <inactiveDomain><metadata>${disk("/a")}</metadata><devices>${disk(folder)}</devices></inactiveDomain></domainsnapshot>`;
  expect(parseXml(renamedXml(snapshot("/a"), renames))).toEqual(parseXml(snapshot("/b")));
  expect(namedPartsOf(snapshot("/b")).images).toEqual(["/b/memory", "/b/disk", "/b/disk", "/b/disk"].map(file));
});
