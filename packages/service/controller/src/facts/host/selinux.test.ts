/** Runs the script on a folder that imitates /sys/fs/selinux. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkVm, heldBlocks, known, selinuxChecks, unknown } from "@trunkline/migration";
import { facts } from "@trunkline/migration/testing";
import { hostName } from "@trunkline/model";
import { expect, onTestFinished, test } from "vitest";
import { filesOf, mounted } from "../../../../adapters/src/host/files/disk-host.fixture.ts";
import { shellSystem } from "../../../../adapters/src/host/system/shell-system.ts";
import { commandShell } from "../../../../adapters/src/system/command-shell.ts";
import { readSelinuxDenials } from "./selinux.ts";

const enforcing = {
  enforce: "1",
  "booleans/virt_use_nfs": "0 0",
  "booleans/virt_use_fusefs": "0 1",
  "booleans/virt_use_samba": "1 1",
};

async function denials(content: Readonly<Record<string, string>>, type: string, path = "/srv/a") {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-selinux-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "booleans"));
  for (const [name, text] of Object.entries(content)) writeFileSync(join(folder, name), text);
  const moved = (word: string): string => word.replace(/^\/(?:sys\/fs\/selinux|etc\/libvirt)/, folder);
  const system = shellSystem({
    run: async (words, options) => await commandShell("h2", []).run(words.map(moved), options),
  });
  const files = filesOf({
    bootId: "b",
    mounts: { "/srv": mounted(type, "nas:/vms", new Map([["a", { inode: 7, content: "" }]])) },
  });
  const world = { system: () => system, files: () => files };
  return await readSelinuxDenials(world, hostName("h2"), [{ kind: "file", path }], new AbortController().signal);
}

test.each([
  ["NFS", enforcing, "nfs4", ["block: on h2: setsebool -P virt_use_nfs on"]],
  ["a pending boolean", enforcing, "fuse.glusterfs", ["block: on h2: setsebool -P virt_use_fusefs on"]],
  ["a boolean that is on", enforcing, "cifs", []],
  ["a local file system", enforcing, "xfs", []],
  ["permissive mode", { ...enforcing, enforce: "0" }, "nfs4", []],
  ["an unconfined QEMU", { ...enforcing, "qemu.conf": 'security_driver = "none"' }, "nfs4", []],
  ["no SELinux", {}, "nfs4", []],
  ["unreadable booleans", { enforce: "1" }, "nfs4", ["unknown: on h2: getsebool -a"]],
])("%s", async (_, content, type, expected) => {
  const checks = selinuxChecks("h2", await denials(content, type));
  expect(checks.map(({ severity, fix }) => `${severity}: ${fix}`)).toEqual(expected);
});

const factsWith = (selinux: Awaited<ReturnType<typeof denials>>) => facts({ settings: { imageMounts: [], selinux } });

test.each(["migration", "stopped-move", "start", "restart"] as const)(
  "a denied folder blocks a %s until it is allowed",
  async (purpose) => {
    const checks = checkVm(purpose, factsWith(await denials(enforcing, "nfs", "/srv/new"))).filter(
      ({ rule }) => rule === "selinux",
    );
    expect(checks).toMatchObject([{ severity: "block" }]);
    const earlier = { at: "2026-01-01T00:00:00Z", checks };
    expect(heldBlocks(factsWith(unknown("no answer")), [], earlier)).toHaveLength(1);
    expect(heldBlocks(factsWith(known([])), [], earlier)).toEqual([]);
  },
);
