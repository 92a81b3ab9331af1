/** Suggested commands never destroy data, whatever the hosts answered. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { checkMove } from "./checks.ts";
import type { CheckCase } from "./cases/check-case.fixture.ts";
import { computeCases } from "./cases/compute.fixture.ts";
import { hostEquipmentCases } from "./cases/host-equipment.fixture.ts";
import { hostNeedsCases } from "./cases/host-needs.fixture.ts";
import { migrationNetworkCases } from "./cases/migration-network.fixture.ts";
import { nicAttachmentCases } from "./cases/nic-attachment.fixture.ts";
import { placeCases } from "./cases/place.fixture.ts";
import { snapshotCases } from "./cases/snapshots.fixture.ts";
import { storageCases, targetImage } from "./cases/storage.fixture.ts";
import { versionCases } from "./cases/version.fixture.ts";
import { vlanCases } from "./cases/vlan.fixture.ts";
import { diskCopiesOf } from "./storage/disk-copy.ts";
import type { MoveFacts } from "./facts.ts";
import { disk, facts, proof, vm } from "./facts.fixture.ts";
import { known, unknown } from "./known.ts";
import type { LocalDisk, ImageIdentity } from "./storage/storage-facts.ts";

/**
 * These commands read, create something new (libvirt refuses to overwrite existing objects), or change settings that
 * can be changed back.
 */
const harmless = new Set(
  [
    "domblkerror domblkinfo domblklist domcapabilities domjobinfo domstate dumpxml hypervisor-cpu-baseline iface-dumpxml list net-dumpxml",
    "net-info net-list nodedev-list nwfilter-dumpxml nwfilter-list pool-info pool-list secret-dumpxml secret-list snapshot-list vol-info",
    "vol-list capabilities nwfilter-define",
    "domrename edit net-autostart net-define net-edit net-start pool-define-as pool-start secret-define secret-set-value",
    "allocpages domfsthaw numatune vcpupin",
  ].flatMap((line) => line.split(" ")),
);

/** Returns the commands in a text that may remove or overwrite something. */
function harmIn(text: string): readonly string[] {
  const virsh = [
    ...text.replaceAll(/\bvirsh blockjob \S+ \S+ --info/g, "").matchAll(/\bvirsh (?:-\S+ \S+ )*([a-z][a-z-]+)/g),
  ].flatMap(([command, name = ""]) => (harmless.has(name) ? [] : [command]));
  const others =
    /\bqemu-img (?!info\b)[a-z]+|\b(?:rm|mv|cp|dd|scp|rsync|truncate|wipefs|mkfs\S*|lvremove) [-/']|[^-=]>+ ?\//g;
  return [...virsh, ...(text.match(others) ?? [])];
}

const sameness: fc.Arbitrary<ImageIdentity> = fc.oneof(
  fc
    .constantFrom("same" as const, "copy" as const, "different" as const, "absent" as const)
    .map((kind) => ({ kind, by: "seen" })),
  fc.constant({ kind: "unknown" as const, why: "permission denied" }),
);
const orUnknown = <T>(value: fc.Arbitrary<T>) => fc.oneof(value.map(known), fc.constant(unknown("no shell")));
const gib = 2 ** 30;
const bytes = fc.constantFrom(0, gib, 8 * gib);

const storage: fc.Arbitrary<Partial<MoveFacts>> = fc
  .record({
    layers: fc.array(sameness, { maxLength: 3 }),
    opens: orUnknown(fc.boolean()),
    kind: fc.constantFrom("file" as const, "block" as const),
    device: fc.constantFrom("disk", "cdrom", "floppy", "lun"),
    isReadOnly: fc.boolean(),
    copy: fc.constantFrom(undefined, "full" as const, "incremental" as const),
    room: orUnknown(
      fc.option(
        fc.record({
          pool: fc.constant("images"),
          fileSystem: fc.constant("254:0"),
          availableBytes: bytes,
          hasFile: fc.boolean(),
        }),
      ),
    ),
    size: orUnknown(fc.record({ capacityBytes: bytes, allocatedBytes: bytes })),
    users: fc.record({
      vms: fc.constantFrom([], [{ name: "db2", host: "h3" }]),
      unasked: fc.constantFrom([], [{ host: "h3", why: "connection refused" }]),
      mayBeShared: fc.boolean(),
    }),
  })
  .map(({ layers, opens, kind, device, isReadOnly, copy, room, size, users }) => {
    const path = "/vms/a disk";
    const disks: readonly LocalDisk[] =
      kind === "file" && device === "disk" && !isReadOnly
        ? [
            {
              target: "vda",
              path,
              to: { pool: null, kind, path, format: "raw" },
              room,
              size,
              users,
              existing: targetImage(),
            },
          ]
        : [];
    return {
      vm: vm({ disks: [disk({ device, isReadOnly, backing: { kind, path } })] }),
      disks: [
        proof(layers[0] ?? { kind: "unknown", why: "" }, {
          opens,
          layers: layers.map((found) => ({ image: path, found })),
        }),
      ],
      ...(copy === undefined ? {} : { storage: { copy, disks, arriving: [] } }),
    };
  });

const cases: readonly CheckCase[] = [
  ...placeCases(),
  ...snapshotCases(),
  ...computeCases(),
  ...storageCases(),
  ...versionCases(),
  ...hostNeedsCases(),
  ...hostEquipmentCases(),
  ...nicAttachmentCases(),
  ...vlanCases(),
  ...migrationNetworkCases(),
];

it("no check prints a command that removes, overwrites or ejects", async () => {
  for (const [rule, when, change] of cases)
    expect([rule, when, harmIn(JSON.stringify(checkMove(facts(change))))]).toEqual([rule, when, []]);
  await fc.assert(
    fc.property(storage, fc.constantFrom(...cases), (disks, [, , change]) => {
      expect(harmIn(JSON.stringify(checkMove(facts({ ...change, ...disks }))))).toEqual([]);
    }),
    { numRuns: 300 },
  );
});

it("a disk is copied only if a check allows it, and never over a file that may be the VM's own disk", async () => {
  const wrong = (await fc.sample(storage, { numRuns: 300 })).filter((change) => {
    const all = facts(change);
    const found = all.disks[0]?.layers[0]?.found.kind ?? "unknown";
    const room = all.storage?.disks[0]?.room;
    const hasNone = room?.known === true && room.value?.hasFile === false;
    const isOther = ["different", "copy", "absent"].includes(found) || (found === "unknown" && hasNone);
    const isAllowed = checkMove(all).some(({ rule, severity }) => rule === "disk-copy" && severity !== "block");
    const isCopied = diskCopiesOf(all).length > 0;
    return (isCopied && !isOther) || (isAllowed && !isCopied);
  });
  expect(wrong).toEqual([]);
});
