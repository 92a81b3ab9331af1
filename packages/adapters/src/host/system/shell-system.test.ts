import { expect, it } from "vitest";
import { readQemuConfig } from "./shell-system.ts";

it("comments in qemu.conf are ignored", () => {
  expect(readQemuConfig('#shared_filesystems = [\n#  "/path"\n#]\n')).toEqual({ sharedFolders: [], runsAsRoot: false });
});
