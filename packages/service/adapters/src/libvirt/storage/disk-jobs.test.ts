import { afterAll, beforeAll, expect, it } from "vitest";
import { blockJobType, buildXml, connect, domainState, encodeAnswer, parseXml, typedParam } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import { vmId } from "@trunkline/model";
import { cancelDiskCopy, diskFlushes, diskPlaces, targetXml, withDiskOf } from "./disk-jobs.ts";
import { SmallLibvirt, uuidOf } from "../small-libvirt.fixture.ts";

const vm = vmId(uuidOf(1));
const never = new AbortController().signal;
const host = new SmallLibvirt("h1", []);
let connection: Connection;
let job = { found: 1, type: blockJobType.copy as number, bandwidth: 0n, current: 9n, end: 10n };

const disk = (file: string, mirror = ""): string => `<domain type='kvm'ID><name>v</name><uuid>${vm}</uuid>
<memory>1</memory><vcpu>1</vcpu><os><type arch='x86_64'>hvm</type></os><devices><disk type='file' device='disk'>
<driver type='qcow2'/><source file='${file}'/>${mirror}<target dev='vda'/></disk></devices></domain>`;
const mirror = `<mirror type='file' job='copy' ready='yes'><format type='raw'/><source file='/new'/></mirror>`;

beforeAll(async () => {
  host.changes = {
    domainIsPersistent: () => encodeAnswer("domainIsPersistent", { persistent: 1 }),
    domainGetState: () => encodeAnswer("domainGetState", { state: domainState.paused, reason: 1 }),
    domainGetXmlDesc: ({ flags }) =>
      encodeAnswer("domainGetXmlDesc", {
        xml: flags === 0 ? disk("/old", mirror).replace("ID", " id='3'") : disk("/old").replace("ID", ""),
      }),
    domainGetBlockJobInfo: () => encodeAnswer("domainGetBlockJobInfo", job),
    domainBlockStatsFlags: ({ path }) => {
      const flushes = [typedParam.llong("flush_operations", 4n), typedParam.llong("flush_total_times", 24_000_000n)];
      const params = path === "vda" ? flushes : [];
      return encodeAnswer("domainBlockStatsFlags", { params, count: params.length });
    },
    domainBlockJobAbort: () => encodeAnswer("domainBlockJobAbort", undefined),
  };
  await host.start();
  connection = await connect(host.host.uri);
});

afterAll(async () => {
  await connection.close();
  await host.remove();
});

it("reports the images of a disk and its running copy", async () => {
  const old = { kind: "file", path: "/old", format: "qcow2" };
  expect(await diskPlaces(connection, vm, "vda", never)).toEqual({
    power: "paused",
    live: old,
    stored: old,
    copy: { to: { kind: "file", path: "/new", format: "raw" }, copiedBytes: 9, totalBytes: 10, isReady: true },
  });
  expect(await diskPlaces(connection, vm, "vdb", never)).toBeUndefined();
});

it("counts the guest's flushes of a disk", async () => {
  expect(await diskFlushes(connection, vm, "vda", never)).toEqual({ count: 4, totalMs: 24 });
  expect(await diskFlushes(connection, vm, "vdb", never)).toBeUndefined();
  expect(host.calls).not.toContain("connectGetAllDomainStats");
});

it("cancels copies, but no backups", async () => {
  const aborts = (): number => host.calls.filter((name) => name === "domainBlockJobAbort").length;
  await cancelDiskCopy(connection, vm, "vda", never);
  expect(aborts()).toBe(1);
  job = { ...job, type: blockJobType.backup };
  await cancelDiskCopy(connection, vm, "vda", never);
  expect(aborts()).toBe(1);
});

it("limits a raw disk on a block device to the size of the disk", () => {
  const device = { kind: "block", path: "/dev/vg/new", format: "raw" } as const;
  expect(targetXml({ to: device, capacityBytes: 512 })).toContain('<slice type="storage" offset="0" size="512"/>');
  expect(targetXml({ to: { ...device, format: "qcow2" }, capacityBytes: 512 })).not.toContain("slice");
});

it("stores the image that the guest writes to, and keeps the other settings of the disk", () => {
  const live = `<domain id='1'><devices><disk type='block'><driver type='raw' cache='none'/><source dev='/dev/new' index='4'>
<slices><slice type='storage' offset='0' size='9'/></slices></source><target dev='vda'/></disk></devices></domain>`;
  const stored = `<domain><devices><disk type='file'><driver type='qcow2' cache='unsafe'/><source file='/old'/>
<backingStore/><target dev='vda'/><serial>7</serial></disk></devices></domain>`;
  expect(buildXml(withDiskOf(parseXml(stored), parseXml(live), "vda")).replaceAll(/\n\s*/g, "")).toBe(
    '<domain><devices><disk type="block"><driver type="raw" cache="unsafe"/><source dev="/dev/new"><slices>' +
      '<slice type="storage" offset="0" size="9"/></slices></source><target dev="vda"/><serial>7</serial></disk></devices></domain>',
  );
});
