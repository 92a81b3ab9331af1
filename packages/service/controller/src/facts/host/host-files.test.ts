import { expect, it } from "vitest";
import { known, unknown } from "@trunkline/migration";
import type { HostPath } from "@trunkline/model";
import type { HostResources } from "@trunkline/ports";
import { findPath, pathsFor } from "./host-files.ts";

/** The size of each path, or a word for a path without one. */
const answers = (sizes: Readonly<Record<string, string>>): HostResources["paths"] =>
  new Map(
    Object.entries(sizes).map(([path, size]) => [
      path,
      size === denied
        ? unknown(size)
        : known(size === absent ? { exists: false } : { exists: true, bytes: Number(size) }),
    ]),
  );

const [absent, denied] = ["absent", "denied"];

it.each([
  ["an existing file", "4096", { known: true, value: true }],
  ["a missing file", absent, { known: true, value: false }],
  ["an unknown result in a folder that only root can read", denied, { known: false }],
])("the check for files on a host reports %s", (_what, text, isThere) => {
  const file = { role: "kernel", path: "/x" };
  expect(findPath(file, new Map(), answers({ "/x": text }))).toMatchObject({ ...file, isThere });
});

it("firmware files are reported with their size on both hosts, if both answer", () => {
  const firmware = { role: "firmware", path: "/x" };
  expect(findPath(firmware, answers({ "/x": "4" }), answers({ "/x": "2" }))).toMatchObject({
    sourceBytes: 4,
    targetBytes: 2,
  });
  const unasked: HostResources["paths"] = new Map([["/x", unknown("no shell")]]);
  expect(findPath(firmware, unasked, answers({ "/x": "2" }))).not.toHaveProperty("targetBytes");
});

it("a log file needs only its folder, and a named pipe is either one file or a pair with the suffixes .in and .out", () => {
  const log: HostPath = { role: "serial port 1", path: "/srv/log/web1", kind: "created-file" };
  expect(pathsFor(log)).toEqual(["/srv/log"]);
  const pipe: HostPath = { role: "serial port 1", path: "/run/p", kind: "named-pipe" };
  const isThere = (output: Readonly<Record<`/${string}`, string>>) =>
    findPath(pipe, new Map(), answers(output)).isThere;
  expect(isThere({ "/run/p.in": absent, "/run/p": "0" })).toEqual(known(true));
  expect(isThere({ "/run/p.in": "0", "/run/p": absent })).toEqual(known(true));
  expect(isThere({ "/run/p.in": absent, "/run/p": absent })).toEqual(known(false));
});
