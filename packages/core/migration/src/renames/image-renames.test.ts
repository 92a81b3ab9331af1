import type { DiskBacking } from "@trunkline/model";
import { describe, expect, test } from "vitest";
import { disk, vm } from "../checks/facts.fixture.ts";
import { known, unknown } from "../checks/known.ts";
import type { LogicalVolume, VolumeGroup } from "../disk-plan/place.ts";
import { planImages } from "./image-renames.ts";
import type { ImageFacts } from "./image-renames.ts";

const volume = (name: string, more: Partial<LogicalVolume> = {}): LogicalVolume => ({
  name,
  paths: [`/dev/vg/${name}`, `/dev/mapper/vg-${name}`],
  bytes: 8,
  usedBytes: 8,
  ...more,
});
const thinPool = (name: string): LogicalVolume => volume(name, { isZeroing: true });
const group = (uuid: string, ...volumes: readonly LogicalVolume[]): VolumeGroup => ({
  name: "vg",
  uuid,
  capacityBytes: 100,
  freeBytes: 50,
  extentBytes: 4,
  volumes,
});
const source = known([group("own", volume("thick"), volume("thin", { thinPool: "data" }))]);
const having = (...volumes: readonly LogicalVolume[]) => ({
  groups: { source, target: known([group("other", ...volumes)]) },
});
const to = (place: string) => ({ requested: { copyStorage: "full", storage: [{ to: place }] } }) as const;

function plan(path: string, change: Partial<ImageFacts> = {}) {
  const backing: DiskBacking = { kind: path.startsWith("/dev/") ? "block" : "file", path };
  const { places, images, checks } = planImages({
    vm: vm({ name: "web 1", disks: [disk({ backing, format: backing.kind === "file" ? "qcow2" : "raw" })] }),
    target: "h2",
    requested: { copyStorage: "full" },
    sourceNames: {},
    targetNames: {},
    images: [{ image: backing, path }],
    pools: known([
      { name: "fast", type: "dir", path: "/fast", isActive: true },
      { name: "lvm", type: "logical", path: "/dev/vg", isActive: true },
      { name: "tank", type: "zfs", path: "/dev/zvol/tank", isActive: true },
    ]),
    ...having(),
    ...change,
  });
  return {
    place: places.get("vda"),
    image: images[0]?.to,
    problem: checks.map(({ message, fix }) => `${message} (${fix})`)[0],
  };
}

describe("a logical volume", () => {
  test("is copied into the group with the same name, under any of its paths", () => {
    const place = { pool: "lvm", kind: "block", path: "/dev/vg/thick", format: "raw" };
    expect(plan("/dev/vg/thick")).toEqual({ place });
    expect(plan("/dev/mapper/vg-thick")).toEqual({ place, image: { kind: "block", path: place.path } });
  });

  test("stays where it is if both hosts share the group, or nobody asks for a full copy", () => {
    expect(plan("/dev/vg/thick", { groups: { source, target: source } })).toEqual({});
    expect(plan("/dev/vg/thick", { requested: { copyStorage: "incremental" } })).toEqual({});
  });

  test("stays thin if the target has a thin pool", () => {
    expect(plan("/dev/vg/thin", having(thinPool("a"), thinPool("data"))).place?.thinPool).toBe("data");
    expect(plan("/dev/vg/thin", having(thinPool("a"))).place?.thinPool).toBe("a");
    expect(plan("/dev/vg/thin").place).not.toHaveProperty("thinPool");
    expect(plan("/dev/vg/thick", having(thinPool("a"))).place).not.toHaveProperty("thinPool");
    expect(plan("/dev/vg/thick", { ...having(thinPool("a")), ...to("lvm/a") }).place?.thinPool).toBe("a");
  });

  test("gets another name only beside the volume that its VM has left", () => {
    const taken = having(volume("thick"));
    expect(plan("/dev/vg/thick", { ...taken, leftovers: ["/dev/mapper/vg-thick"] }).place?.path).toBe(
      "/dev/vg/web-1-vda",
    );
    expect(plan("/dev/vg/thick", taken).place?.path).toBe("/dev/vg/thick");
  });

  test("can become a file, and a file can become one", () => {
    expect(plan("/dev/vg/thick", to("fast")).image).toEqual({ kind: "file", path: "/fast/web 1-vda.raw" });
    expect(plan("/srv/a.qcow2", to("lvm"))).toMatchObject({
      place: { format: "raw" },
      image: { kind: "block", path: "/dev/vg/a" },
    });
  });

  test.each([
    ["pool-define-as NAME logical --source-name vg", plan("/dev/vg/thick", { pools: known([]) })],
    ["has no thin pool data; it has a and b", plan("/dev/vg/thin", having(thinPool("a"), thinPool("b")))],
    [
      "cannot read the volume group of /dev/vg: denied",
      plan("/dev/vg/thick", { groups: { source, target: unknown("denied") } }),
    ],
    ["a pool of the type zfs", plan("/dev/vg/thick", to("tank"))],
  ])("is refused with: %s", (message, { place, problem }) => {
    expect([place, problem]).toEqual([undefined, expect.stringContaining(message)]);
  });
});
