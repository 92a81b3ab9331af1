import { hostName, noHosts } from "@trunkline/model";
import type { FolderProof, HostName, BackedUpVm } from "@trunkline/model";
import type { Definitions, HostFiles } from "@trunkline/ports";
import { expect, it } from "vitest";
import { SharedFolders } from "./disk-folders.ts";
import { mounted, filesOf } from "../../../../adapters/src/host/files/disk-host.fixture.ts";
import type { DiskHost, Store } from "../../../../adapters/src/host/files/disk-host.fixture.ts";
import { factLimits } from "../limits.ts";

const never = new AbortController().signal;
const names = ["kvm1", "kvm2", "kvm3"].map((name) => hostName(name));
const [kvm1, kvm2, kvm3] = names as [HostName, HostName, HostName];

it("a shared folder is tested once for all hosts, again when another host answers, and the result for a silent host is kept", async () => {
  const files: Store = new Map();
  const own: Store = new Map();
  const hosts: Readonly<Record<string, DiskHost>> = {
    [kvm1]: { bootId: "a", mounts: { "/vms": mounted("gfs2", "/dev/vms", files) } },
    [kvm2]: { bootId: "b", mounts: { "/vms": mounted("gfs2", "/dev/vms", files) } },
    [kvm3]: { bootId: "c", mounts: { "/vms": mounted("gfs2", "/dev/other", own) } },
  };
  let markers = 0;
  const filesOn = (host: HostName): HostFiles => {
    const found = hosts[host];
    if (found === undefined) throw new Error("no such host");
    const counting = (command: readonly string[]): undefined => void (markers += command[0] === "mktemp" ? 1 : 0);
    return filesOf({ ...found, refuses: counting });
  };
  const proofs = new Map<string, FolderProof>();
  const store = {
    folderProofs: async () => [...proofs.values()],
    putFolderProof: async (proof: FolderProof) => void proofs.set(proof.hosts[0].host, proof),
  } as unknown as Definitions;
  let nowMs = 0;
  const clock = { nowMs: () => nowMs, timestamp: () => `${nowMs}` };
  const folders = new SharedFolders({ files: filesOn, clock, inventory: noHosts } as never, store);
  const [folder] = await filesOn(kvm1).identify(["/vms"], never);
  const image = { backing: { kind: "file", path: "/vms/a" }, path: "/vms/a", folder };
  folders.note({ host: kvm1, disks: [{ target: "vda", images: [image] }] } as unknown as BackedUpVm);

  for (let round = 0; round < 3; round += 1) await folders.round(new Set([kvm1, kvm2]), never);
  expect(markers).toBe(1);
  expect(proofs.get(kvm1)?.hosts.map(({ host }) => host)).toEqual([kvm1, kvm2]);
  await folders.round(new Set(names), never);
  expect(markers).toBe(2);
  expect(proofs.get(kvm1)?.hosts.map(({ host }) => host)).toEqual([kvm1, kvm2]);
  nowMs = factLimits.folderProofMs + 1;
  await folders.round(new Set([kvm1, kvm3]), never);
  expect(proofs.get(kvm1)?.hosts.map(({ host }) => host)).toEqual([kvm1, kvm2]);
  expect([...files.keys(), ...own.keys()]).toEqual([]);
});
