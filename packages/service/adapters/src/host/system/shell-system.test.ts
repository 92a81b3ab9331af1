import { expect, it } from "vitest";
import type { HostShell, ShellResult } from "../../shell/host-shell.ts";
import { readQemuConfig, shellSystem } from "./shell-system.ts";

it("comments in qemu.conf are ignored", () => {
  expect(readQemuConfig('#shared_filesystems = [\n#  "/path"\n#]\n')).toEqual({
    sharedFolders: [],
    runsAsRoot: false,
    forcesTls: false,
  });
});

const failed = (stderr: string): ShellResult => ({ status: 1, stdout: "", stderr });
const denied = failed("cat: /etc/libvirt/qemu.conf: Permission denied");
const config = { status: 0, stdout: "#migration_port_min = 1\nmigration_port_max = 50000\n", stderr: "" };
const defaults = { first: 49_152, last: 49_215 };

it.each([
  { name: "a readable file", user: config, root: denied, ports: { ...defaults, last: 50_000 } },
  { name: "a file that only root reads", user: denied, root: config, ports: { ...defaults, last: 50_000 } },
  { name: "no file", user: failed("cat: qemu.conf: No such file or directory"), root: denied, ports: defaults },
  {
    name: "an unreadable file",
    user: denied,
    root: failed("sudo: a password is required"),
    ports: { ...defaults, isAssumed: true },
  },
])("finds the migration ports of a host with $name", async ({ user, root, ports }) => {
  const shell: HostShell = { run: async (command) => (command[0] === "sudo" ? root : user) };
  expect(await shellSystem(shell).migrationPorts(new AbortController().signal)).toEqual({ known: true, value: ports });
});
