import type { HostFiles } from "@trunkline/ports";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { compareImages } from "./disk-compare.ts";
import { mounted, filesOf } from "../../../../adapters/src/host/files/disk-host.fixture.ts";
import type { DiskHost, Store } from "../../../../adapters/src/host/files/disk-host.fixture.ts";
import type { ShellResult } from "../../../../adapters/src/shell/host-shell.ts";

const never = new AbortController().signal;
const folder = "/vms";
const path = "/vms/web 1.qcow2";
const store = (content?: string, inode = 12): Store =>
  new Map(content === undefined ? [] : [["web 1.qcow2", { inode, content }]]);
const host = (bootId: string, mount: DiskHost["mounts"][string], change: Partial<DiskHost> = {}): DiskHost => ({
  bootId,
  mounts: { [folder]: mount },
  ...change,
});
const kindOf = async (source: DiskHost, target: DiskHost, isWritten = true): Promise<string> =>
  (await compareImages([filesOf(source), path], [filesOf(target), path], isWritten, never)).kind;

describe("an image with the same path on two hosts", () => {
  const nas = store("disk");
  const nfs = (at: string, files = nas, name = "nas") =>
    mounted("nfs4", `${name}:/vms`, files, "0:52", `rw,vers=4.2,addr=${at}`);
  const ext4 = (files: Store, device = "254:0") => mounted("ext4", "/dev/vda1", files, device);

  it("is the same file if server, path and inode are equal, even if the hosts use different names for the server", async () => {
    expect(await kindOf(host("a", nfs("192.0.2.9")), host("b", nfs("192.0.2.9", nas, "192.0.2.9")))).toBe("same");
  });

  it("is a different file if each host has its own file system, even if the inodes are equal", async () => {
    expect(await kindOf(host("a", ext4(store("disk"))), host("b", ext4(store("disk"))))).toBe("different");
  });

  it("is the same file if both hosts run on one kernel and the inodes are equal, and a different file if the inodes differ", async () => {
    expect(await kindOf(host("a", ext4(nas)), host("a", ext4(nas)))).toBe("same");
    expect(await kindOf(host("a", ext4(nas)), host("a", ext4(store("disk", 13))))).toBe("different");
  });

  it("is not the same file because both hosts answer with a greeting instead of their boot ID", async () => {
    const refuses = ([program]: readonly string[]): ShellResult | undefined =>
      program === "cat" ? { status: 0, stdout: `${"-".repeat(36)}\nWelcome!\n`, stderr: "" } : undefined;
    const own = (bootId: string): DiskHost => host(bootId, ext4(store("disk")), { refuses });
    expect(await kindOf(own("a"), own("b"))).toBe("unknown");
  });

  it("is identified by a temporary file if one host exports its local folder to the other", async () => {
    expect(await kindOf(host("a", ext4(nas)), host("b", nfs("192.0.2.1")))).toBe("same");
    expect(await kindOf(host("a", ext4(store("disk", 13))), host("b", nfs("192.0.2.1")))).toBe("different");
    expect(nas.size).toBe(1);
  });

  it("is unknown if the mounts prove nothing and no host may create a temporary file", async () => {
    const refuses = ([program]: readonly string[]): ShellResult | undefined =>
      program === "mktemp" ? { status: 1, stdout: "", stderr: "mktemp: Permission denied" } : undefined;
    expect(await kindOf(host("a", ext4(nas), { refuses }), host("b", nfs("192.0.2.1"), { refuses }))).toBe("unknown");
  });

  it("can be a copy if the guest does not write to it", async () => {
    const source = host("a", ext4(store("template")));
    expect(await kindOf(source, host("b", ext4(store("template"))), false)).toBe("copy");
    expect(await kindOf(source, host("b", ext4(store("tamplete"))), false)).toBe("different");
  });

  it("is absent if the target has no such file, but unknown if both hosts mount the same share", async () => {
    expect(await kindOf(host("a", ext4(nas)), host("b", ext4(store())))).toBe("absent");
    expect(await kindOf(host("a", nfs("192.0.2.9")), host("b", nfs("192.0.2.9", store())))).toBe("unknown");
  });

  it("is never reported as different because a host refuses commands, and no temporary file is left", async () => {
    const problems: readonly ShellResult[] = [
      { status: 1, stdout: "", stderr: "stat: cannot statx '/vms': Permission denied" },
      { status: 127, stdout: "", stderr: "sh: not found" },
      { status: 255, stdout: "", stderr: "ssh: Connection closed" },
      { status: 0, stdout: "", stderr: "" },
      { status: 0, stdout: "Welcome!\n", stderr: "" },
    ];
    const programs = ["cat", "stat", "grep", "test", "mktemp", "sudo"];
    const refusals = fc.dictionary(fc.constantFrom(...programs), fc.constantFrom(...problems));
    const mounts = [nfs("192.0.2.9"), nfs("192.0.2.10"), nfs("127.0.0.1"), ext4(nas), mounted("virtiofs", "vms", nas)];
    const one = fc.record({ mount: fc.constantFrom(...mounts), refused: refusals, boot: fc.constantFrom("a", "b") });
    const filesWith = ({
      mount,
      refused,
      boot,
    }: {
      mount: DiskHost["mounts"][string];
      refused: Readonly<Record<string, ShellResult>>;
      boot: string;
    }): HostFiles =>
      filesOf(
        host(boot + mount.device, mount, {
          refuses: (command) => refused[command.find((word) => programs.includes(word)) ?? ""],
        }),
      );
    const wrong: unknown[] = [];
    for (const [source, target] of await fc.sample(fc.tuple(one, one), { numRuns: 500 })) {
      const found = await compareImages([filesWith(source), path], [filesWith(target), path], true, never);
      // Two machines cannot have the same local file system, so such pairs are skipped.
      const isPossible =
        source.mount.line.includes("ext4") && target.mount.line.includes("ext4") ? source.boot === target.boot : true;
      if (isPossible && found.kind !== "same" && found.kind !== "unknown") wrong.push([source, target, found]);
    }
    expect(wrong).toEqual([]);
    expect([...nas.keys()]).toEqual(["web 1.qcow2"]);
  });
});
