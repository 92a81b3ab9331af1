import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { hostName, messageOf } from "@trunkline/model";
import type { ImageContents } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { expect, it } from "vitest";
import { requireWholeCopy } from "./image-files.ts";

const image = (change: Partial<ImageContents> = {}): Known<ImageContents> =>
  known({ backingChain: [], snapshots: [], capacityBytes: 4_096, ...change });

/** @param listedBytes size of the copy according to libvirt, on a target without root. */
async function compare(method: "file" | "convert", copy: Known<ImageContents>, listedBytes?: number): Promise<string> {
  const world = {
    files: (host: string) => ({
      readImage: async () => (host === "h1" ? image() : copy),
      canCopyImage: async () => (listedBytes === undefined ? known(true) : unknown("no sudo")),
    }),
    hypervisor: (host: string) => ({
      roomFor: async () => ({ file: { capacityBytes: host === "h1" ? 4_096 : listedBytes } }),
    }),
  } as unknown as World;
  const place = { pool: null, kind: "file", path: "/vms/a", format: "qcow2" } as const;
  const plan = { from: place, to: place, capacityBytes: 4_096, offline: { method } };
  return await requireWholeCopy(world, [hostName("h1"), hostName("h2")], plan, new AbortController().signal).then(
    () => "whole",
    messageOf,
  );
}

it.each(["file", "convert"] as const)("a copy by the method %s must open, and be the whole disk", async (method) => {
  expect(await compare(method, image())).toBe("whole");
  expect(await compare(method, image({ capacityBytes: 512 }))).toContain("512 instead of 4096 bytes");
  expect(await compare(method, image({ dataFiles: ["/vms/flat"] }))).toContain("needs the file /vms/flat");
  expect(await compare(method, unknown("Image is not in qcow2 format"))).toContain("not in qcow2 format");
});

it("libvirt compares the images if the login may not open the copy", async () => {
  expect(await compare("file", unknown("Permission denied"), 4_096)).toBe("whole");
  expect(await compare("file", unknown("Permission denied"), 512)).toContain("512 instead of 4096 bytes");
});
