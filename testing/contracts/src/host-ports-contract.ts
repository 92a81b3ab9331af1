import type { Known } from "@trunkline/migration";
import type { HostName, VmId } from "@trunkline/model";
import type { HostPorts } from "@trunkline/ports";
import { demand, demandEqual, demandRefusal, never, unknownVm } from "./clause.ts";

export interface HostPortsHarness {
  readonly ports: HostPorts;
  readonly host: HostName;
  /** Has a shell, but does not answer. */
  readonly silentHost: HostName;
  /** A writable folder on `host`. */
  readonly folder: string;
  /** Two raw images in the folder, with different contents. No program has them open. */
  readonly images: readonly [string, string];
  /** Has a process on `host`. */
  readonly vm: VmId;
}

interface HostPortsClause {
  readonly duty: string;
  readonly needsQemu?: true;
  readonly check: (harness: HostPortsHarness) => Promise<void>;
}

export const hostPortsContract: readonly HostPortsClause[] = [
  {
    duty: "a file keeps its identity, two files differ, and a missing file is absent",
    check: async ({ ports, host, folder, images: [one, other] }) => {
      const files = present(ports.files(host));
      const [first, again, second, missing] = await files.identify([one, one, other, `${folder}/none`], never);
      demand(first?.place.kind === "file" && second?.place.kind === "file", "both images are files");
      demand(first.bootId !== undefined && first.place.mount !== undefined, "the kernel and the mount are known");
      demandEqual(again, first, "the second observation of a file");
      demand(first.place.inode !== second.place.inode, "two files have different inodes");
      demandEqual(missing?.place.kind, "absent", "the place of a missing file");
      const inodes = valueOf(await files.inodes([one, other, `${folder}/none`], never));
      demandEqual([...inodes.keys()], [one, other], "the paths with an inode");
      demandEqual(inodes.get(one)?.file?.inode, first.place.inode, "the inode of a file");
      demand(inodes.get(one)?.id !== inodes.get(other)?.id, "two files have different IDs");
      demandEqual(await files.isSymlink(one, never), false, "the test for a symbolic link");
    },
  },
  {
    duty: "checksums are equal only for equal contents, and a missing file has none",
    check: async ({ ports, host, folder, images: [one, other] }) => {
      const files = present(ports.files(host));
      const sum = await files.checksum(one, "brief", never);
      demand(sum !== undefined && sum === (await files.checksum(one, "long", never)), "a file keeps its checksum");
      demand(sum !== (await files.checksum(other, "brief", never)), "another content has another checksum");
      demandEqual(await files.checksum(`${folder}/none`, "brief", never), undefined, "the checksum of a missing file");
    },
  },
  {
    duty: "checksums of firmware files differ with their contents, and a silent host gives none",
    check: async ({ ports, host, silentHost, folder, images: [one, other] }) => {
      const paths = [one, other, `${folder}/none`];
      const sums = valueOf(await present(ports.firmware(host)).checksums(paths, never));
      demand(typeof sums.get(one) === "string" && sums.get(one) !== sums.get(other), "each content has its checksum");
      demandEqual(sums.get(`${folder}/none`), null, "the checksum of a missing file");
      demand(!(await present(ports.firmware(silentHost)).checksums(paths, never)).known, "a silent host is unknown");
    },
  },
  {
    duty: "a marker is found until it is removed, and a missing folder gets none",
    check: async ({ ports, host, folder }) => {
      const files = present(ports.files(host));
      const marker = present(await files.createMarker(folder, never));
      demandEqual((await files.findMarker(marker, never)).isFound, true, "the search for a new marker");
      const [created] = await files.identify([marker], never);
      demand(created?.place.kind === "file" && created.place.modifiedS !== undefined, "a marker has a time");
      await files.removeMarker(marker);
      const [removed] = await files.identify([marker], never);
      demandEqual(removed?.place.kind, "absent", "the place of a removed marker");
      demandEqual(await files.createMarker("/nonexistent/folder", never), undefined, "the marker in a missing folder");
    },
  },
  {
    duty: "an unused image opens and has no lock, and a missing image is never reported as unlocked",
    needsQemu: true,
    check: async ({ ports, host, folder, images: [image] }) => {
      const files = present(ports.files(host));
      demandEqual(valueOf(await files.tryOpen(image, "raw", never)), null, "the error of an existing image");
      demandEqual(valueOf(await files.isLocked(image, never)), false, "the lock of an unused image");
      demand(valueOf(await files.tryOpen(`${folder}/none`, "raw", never)) !== null, "a missing image does not open");
      demand(!(await files.isLocked(`${folder}/none`, never)).known, "the lock of a missing image is unknown");
    },
  },
  {
    duty: "a folder has a file system with a size, and a missing folder has none",
    check: async ({ ports, host, folder }) => {
      const storage = present(ports.storage(host));
      const { capacityBytes, freeBytes } = valueOf(await storage.fileSystemSpace(folder, never));
      demand(
        capacityBytes > 0 && freeBytes >= 0 && freeBytes <= capacityBytes,
        "the free space fits into the capacity",
      );
      demand(valueOf(await storage.fileSystemId(folder, never)) !== "", "the file system has an ID");
      demand(!(await storage.fileSystemSpace("/nonexistent/folder", never)).known, "a missing folder has no size");
    },
  },
  {
    duty: "a running VM has a process, and another VM has none",
    check: async ({ ports, host, vm }) => {
      const processes = present(ports.processes(host));
      demand((valueOf(await processes.qemuPid(vm, never)) ?? 0) > 0, "the running VM has a process");
      demandEqual(valueOf(await processes.qemuPid(unknownVm, never)), undefined, "the process of an unknown VM");
    },
  },
  {
    duty: "a host responds, and reports its uptime and exactly the requested resources",
    check: async ({ ports, host }) => {
      const system = present(ports.system(host));
      demand(await system.responds(never), "the host responds");
      demand(valueOf(await system.uptimeS(never)) >= 0, "the host has an uptime");
      demandEqual(valueOf(await system.bootId(never)), valueOf(await system.bootId(never)), "the boot ID");
      const found = await system.resources({ facts: ["availableMiB"], paths: ["/nonexistent"], virtiofsds: [] }, never);
      demand(valueOf(present(found.availableMiB)) > 0, "the host has memory");
      demandEqual(valueOf(present(found.paths.get("/nonexistent"))), { exists: false }, "the status of a missing path");
      demandEqual(found.listening, undefined, "a fact that was not requested");
    },
  },
  {
    duty: "a host lists each other starter of VMs once, with a fix",
    check: async ({ ports, host }) => {
      const starters = valueOf(await present(ports.system(host)).vmStarters(never));
      demandEqual(new Set(starters.map(({ name }) => name)).size, starters.length, "the number of different starters");
      demand(
        starters.every(({ fix }) => fix !== ""),
        "each starter has a fix",
      );
    },
  },
  {
    duty: "a host that does not answer gives unknown facts, never negative ones",
    check: async ({ ports, silentHost: host, folder, images: [image], vm }) => {
      const [files, storage] = [present(ports.files(host)), present(ports.storage(host))];
      const [network, packets] = [present(ports.network(host)), present(ports.packets(host))];
      const [processes, system] = [present(ports.processes(host)), present(ports.system(host))];
      const route = { to: "127.0.0.1" };
      const filter = { senders: { kind: "one", mac: "52:54:00:00:00:01" } } as const;
      const resources = await system.resources({ facts: ["listening"], paths: [image], virtiofsds: [] }, never);
      const answers: Readonly<Record<string, Known<unknown> | undefined>> = {
        inodes: await files.inodes([image], never),
        imageLayout: await files.imageLayout(image, "raw", never),
        describeFiles: await files.describeFiles([image], never),
        findAccount: await files.findAccount("user", ["root"], never),
        tryFolder: await files.tryFolder(folder, "raw", never),
        preallocate: await files.preallocate(image, 512, never),
        tryOpen: await files.tryOpen(image, "raw", never),
        isLocked: await files.isLocked(image, never),
        flushDefinitions: await files.flushDefinitions(never),
        fileSystemSpace: await storage.fileSystemSpace(folder, never),
        signatures: await storage.signatures(image, never),
        openVSwitchBridges: await network.openVSwitchBridges(never),
        macTable: await network.macTable("br0", never),
        openVSwitchMacTable: await network.openVSwitchMacTable("br0", never),
        bridgeFirewall: await network.bridgeFirewall(never),
        countFrames: await packets.countFrames({ device: "lo", direction: "in", seconds: 1 }, never),
        sendReverseArp: await packets.sendReverseArp([], never),
        captureTestFrames: await packets.captureTestFrames({ devices: ["lo"], seconds: 1 }, never),
        sampleTraffic: await packets.sampleTraffic([], 1, never),
        teachBridge: await packets.teachBridge({ name: "br0", make: "linux" }, "vnet0", [], never),
        ping: (await packets.ping(route, 1, never)).reaches,
        isAlive: await packets.isAlive(route, never),
        dropsSilently: await packets.dropsSilently(route, 9_000, never),
        isPortOpen: await packets.isPortOpen(route.to, 49_152, "brief", never),
        captureFrame: await packets.captureFrame({ devices: ["lo"], direction: "in", filter, seconds: 1 }, never),
        qemuPid: await processes.qemuPid(vm, never),
        lastVmEnd: await processes.lastVmEnd("vm", never),
        services: await processes.services(never),
        uptimeS: await system.uptimeS(never),
        bootId: await system.bootId(never),
        vmStarters: await system.vmStarters(never),
        openLibvirt: await system.openLibvirt("qemu:///system", never),
        cockpitPort: await system.cockpitPort(never),
        migrationPorts: await system.migrationPorts(never),
        listening: resources.listening,
        path: resources.paths.get(image),
        missingPrograms: await present(ports.diagnostics(host)).missingPrograms(never),
        hasAddress: await present(ports.diagnostics(host)).hasAddress(route.to, never),
      };
      const claimed = Object.keys(answers).filter((name) => answers[name]?.known !== false);
      demandEqual(claimed, [], "the list of answers that are not unknown");
      demandEqual((await files.identify([image], never))[0]?.place.kind, "unseen", "the place of a file");
      demand(!(await system.responds(never)), "the host does not respond");
    },
  },
  {
    duty: "a host that does not answer never looks like a host without a lease, a marker or network devices",
    check: async ({ ports, silentHost: host, images: [image] }) => {
      await demandRefusal(present(ports.leases(host)).status(never), "host.unreachable", "reading the lease");
      await demandRefusal(present(ports.files(host)).findMarker(image, never), "host.unreachable", "finding a marker");
      await demandRefusal(present(ports.network(host)).links(never), "host.unreachable", "listing the devices");
    },
  },
];

function present<T>(value: T | undefined): T {
  demand(value !== undefined, "the host has the port, and the answer has the value");
  return value;
}

function valueOf<T>(answer: Known<T>): T {
  demand(answer.known, `the answer is known (${answer.known ? "" : answer.why})`);
  return answer.value;
}
