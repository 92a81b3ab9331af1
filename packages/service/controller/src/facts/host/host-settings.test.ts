import type { StreamFacts } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { VmDescription } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { mounted, shellOf } from "../../../../adapters/src/host/files/disk-host.fixture.ts";
import { shellPorts } from "../../../../adapters/src/host/shell-ports.ts";
import type { HostShell } from "../../../../adapters/src/shell/host-shell.ts";
import { hostSettings } from "./host-settings.ts";

const never = new AbortController().signal;
const store = new Map([["web1.qcow2", { inode: 7, content: "" }]]);
const vm = {
  disks: [
    { target: "vda", device: "disk", backing: { kind: "file", path: "/vms/web1.qcow2" }, isReadOnly: false },
    {
      target: "vdb",
      device: "disk",
      backing: { kind: "volume", pool: "vms", volume: "web1.qcow2" },
      isReadOnly: false,
    },
    { target: "sda", device: "disk", backing: { kind: "file", path: "/vms/web1.qcow2" }, isReadOnly: true },
  ],
} as unknown as VmDescription;
const succeeded = (stdout: string) => ({ status: 0, stdout, stderr: "" });

function host(bootId: string, config: string, files: Readonly<Record<string, string>> = {}): HostShell {
  return shellOf({
    bootId,
    mounts: { "/vms": mounted("fuse.mfs", "mfs#master:9421", store) },
    refuses: (command) => {
      const last = command.at(-1) ?? "";
      if (command.includes("vol-path")) return succeeded("/vms/web1.qcow2\n");
      if (last === "/etc/libvirt/qemu.conf") return succeeded(config);
      if (command[0] === "cat" && files[last] !== undefined) return succeeded(files[last]);
      return command[0] === "test" ? { status: files[last] === undefined ? 1 : 0, stdout: "", stderr: "" } : undefined;
    },
  });
}

async function settingsOf(shells: readonly (HostShell | undefined)[], stream: StreamFacts | undefined) {
  const names = [hostName("h1"), hostName("h2")] as const;
  return await hostSettings(
    shellPorts((name) => shells[names.indexOf(name)]),
    names,
    vm,
    stream,
    never,
  );
}

describe("the file systems of disks on the source", () => {
  it("are returned for writable disks, with their declaration in qemu.conf", async () => {
    const target = host("b", "");
    const mounts = async (config: string) => (await settingsOf([host("a", config), target], undefined)).imageMounts;
    const expected = (value: boolean) =>
      ["vda", "vdb"].map((disk) => ({
        disk,
        path: "/vms/web1.qcow2",
        type: "fuse.mfs",
        isDeclared: { known: true, value },
      }));
    expect(await mounts("")).toEqual(expected(false));
    expect(await mounts('shared_filesystems = [\n  "/vms"\n]')).toEqual(expected(true));
  });

  it("are not returned if both hosts run on one kernel, or if the source has no shell", async () => {
    expect((await settingsOf([host("a", ""), host("a", "")], undefined)).imageMounts).toEqual([]);
    expect((await settingsOf([undefined, host("a", "")], undefined)).imageMounts).toEqual([]);
  });
});

describe("userfaultfd, which post-copy needs,", () => {
  const postCopy: StreamFacts = { isEncrypted: false, mayPostCopy: true, isSingleConnection: true };
  const sysctl = "/proc/sys/vm/unprivileged_userfaultfd";
  it.each([
    ["is allowed by sysctl", "", { [sysctl]: "1\n" }, "allowed"],
    ["is allowed if QEMU runs as root", 'user = "root"', { [sysctl]: "0\n" }, "allowed"],
    ["is allowed by its device", "", { [sysctl]: "0\n", "/dev/userfaultfd": "" }, "by-device"],
    ["is denied otherwise", '#user = "root"', { [sysctl]: "0\n" }, "denied"],
  ] as const)("%s", async (_, config, files, value) => {
    const { userfaultfd } = await settingsOf([undefined, host("b", config, files)], postCopy);
    expect(userfaultfd).toEqual({ known: true, value });
  });

  it("is not checked for a migration without post-copy", async () => {
    expect(await settingsOf([undefined, undefined], { ...postCopy, mayPostCopy: false })).toEqual({
      imageMounts: [],
    });
  });
});

it("reads GnuTLS from the VM's process on the source, and from the installed library on the target", async () => {
  const shell: HostShell = {
    run: async (command) =>
      succeeded(
        command[0] === "ps" ? `77 qemu -uuid ${vm.id} ` : `Enabled GnuTLS 3.8.${command.at(-1) === "77" ? 9 : 11}`,
      ),
  };
  const { gnuTls } = await settingsOf([shell, shell], {
    isEncrypted: true,
    mayPostCopy: false,
    isSingleConnection: true,
  });
  expect(gnuTls).toMatchObject([{ value: { patch: 9 } }, { value: { patch: 11 } }]);
});
