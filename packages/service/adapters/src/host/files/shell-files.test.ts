import { known } from "@trunkline/migration";
import { expect, it } from "vitest";
import type { HostShell, ShellResult } from "../../shell/host-shell.ts";
import { shellFiles } from "./shell-files.ts";
import { shellStorage } from "./shell-storage.ts";

const never = new AbortController().signal;
const answering = (answer: Partial<ShellResult>): HostShell => ({
  run: async () => ({ status: 0, stdout: "", stderr: "", ...answer }),
});

it("space that is reserved for root counts as used", async () => {
  const spaceFor = async (stdout: string) => await shellStorage(answering({ stdout })).fileSystemSpace("/vms", never);
  expect(await spaceFor("4096 1000 100\n")).toEqual(known({ capacityBytes: 4_096_000, freeBytes: 409_600 }));
  expect(await spaceFor("stat: failed")).toMatchObject({ known: false });
});

it("a qemu-img that fails without a message does not prove that the image can be opened", async () => {
  const opened = await shellFiles(answering({ status: 137 })).tryOpen("/vms/web1.qcow2", "qcow2", never);
  expect(opened).toMatchObject({ known: false, why: expect.stringContaining("137") });
});

it("LVM's report gives groups, thin pools and thin volumes", async () => {
  const stdout = `  empty,u1,400,400,4
  vg,u2,800,100,4
volumes
  vg,data,/dev/mapper/vg-data,400,twi-aotz--,,25.00
  vg,idle,/dev/mapper/vg-idle,200,twi---t---,,
  vg,web-1,/dev/mapper/vg-web--1,1000,Vwi-aotz--,data,10.00
  vg,db,/dev/mapper/vg-db,100,-wi-a-----,,
`;
  expect(await shellStorage(answering({ stdout })).volumeGroups(never)).toMatchObject(
    known([
      { name: "empty", volumes: [] },
      {
        uuid: "u2",
        freeBytes: 100,
        volumes: [
          { usedBytes: 100, isZeroing: true },
          { usedBytes: 200, isZeroing: false },
          { paths: ["/dev/vg/web-1", "/dev/mapper/vg-web--1"], thinPool: "data", isZeroing: undefined },
          { usedBytes: 100, thinPool: undefined },
        ],
      },
    ]),
  );
  expect(await shellStorage(answering({ status: 5 })).volumeGroups(never)).toMatchObject({ known: false });
});

it("a failed sync is reported, and a user without access to the file flushes all file systems", async () => {
  const failing = answering({ status: 1, stderr: "sync: error syncing '/vms/a': Input/output error" });
  expect(await shellFiles(failing).flush("/vms/a", never)).toMatchObject({ known: false });
  const denied = answering({ status: 1, stderr: "sync: error opening '/vms/a': Permission denied" });
  const run: HostShell["run"] = async (command, options) =>
    await (command.includes("/vms/a") ? denied : answering({})).run(command, options);
  expect(await shellFiles({ run }).flush("/vms/a", never)).toEqual(known(true));
});

it("the backing chain and the snapshots come from the image", async () => {
  const read = async (images: unknown) =>
    await shellFiles(answering({ stdout: JSON.stringify(images) })).readImage("/vms/web.qcow2", "qcow2", never);
  const own = { filename: "/vms/web.qcow2", snapshots: [{ name: "before" }] };
  expect(await read([own, { filename: "/vms/base.qcow2", snapshots: [{ name: "old" }] }])).toEqual(
    known({ backingChain: [{ kind: "file", path: "/vms/base.qcow2" }], snapshots: ["before"] }),
  );
  expect(await read([own, { filename: "nbd://nas/base" }])).toMatchObject({ known: false });
  expect(await read([])).toMatchObject({ known: false });
});
