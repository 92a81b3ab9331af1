import { afterEach, describe, expect, test } from "vitest";
import { hostName, noHosts, vmId } from "@trunkline/model";
import type { HostName, HostObservation, Snapshot, VmDescription, VmId, VmObservation } from "@trunkline/model";
import type { StoredDefinition, World } from "@trunkline/ports";
import { mounted, shellOf } from "../../../adapters/src/host/files/disk-host.fixture.ts";
import type { DiskHost, Store } from "../../../adapters/src/host/files/disk-host.fixture.ts";
import { shellPorts } from "../../../adapters/src/host/shell-ports.ts";
import type { ShellResult } from "../../../adapters/src/shell/host-shell.ts";
import { openStore } from "@trunkline/store";
import type { OpenStore } from "@trunkline/store";
import { frozenClock } from "../../../store/src/sqlite/store.fixture.ts";
import { DefinitionBackup } from "./definition-backup.ts";

const never = new AbortController().signal;
const [h1, h2] = [hostName("h1"), hostName("h2")];
const web = vmId("00000000-0000-4000-8000-000000000001");
const readMs = Date.parse(frozenClock.timestamp());
const hour = 3_600_000;

const diskless = {
  name: "web",
  memoryMiB: 512,
  vcpus: 1,
  disks: [],
  nics: [],
  hostFiles: [],
  hostDevices: [],
  snapshotCount: 0,
} as unknown as VmDescription;

let store: OpenStore;
afterEach(async () => {
  await store.close();
});

interface Scene {
  at: number;
  up: readonly string[];
  vms: readonly (readonly [host: string, power: string])[];
  stored: Partial<StoredDefinition> | undefined;
  /** The image that the VM writes to. */
  image: string;
  shell: Partial<ShellResult> | undefined;
  /** The state during the read of a VM that the snapshot shows as active. */
  state?: { readonly power: string; readonly reason: string };
  duringRead?: () => Promise<void>;
}

const defaultScene: Scene = {
  at: readMs,
  up: ["h1", "h2"],
  vms: [["h1", "running"]],
  stored: {},
  image: "/srv/web.qcow2",
  shell: { stdout: "QUJD\n" },
};

type Round = ((change?: Partial<Scene>) => Promise<readonly string[]>) &
  Pick<DefinitionBackup, "heard" | "hasUnreadChange">;

async function opened(lostWith?: HostName): Promise<Round> {
  store = await openStore({ path: ":memory:", clock: frozenClock });
  let scene = defaultScene;
  let readHosts: string[] = [];
  const world = {
    clock: { ...frozenClock, timestamp: () => new Date(scene.at).toISOString() },
    inventory: noHosts,
    hypervisor: (host: string) => ({
      storedDefinition: async () => {
        readHosts.push(host);
        await scene.duringRead?.();
        const definition = {
          isAutostarted: true,
          description: diskless,
          settings: {},
          xml: `<domain>${host}</domain>`,
        };
        return scene.stored && { ...definition, ...scene.stored };
      },
      describeVm: async () => diskless,
      domainState: async () => ({ kind: "present", power: "running", ...scene.state }),
      activeImages: async () => new Map([[web, [scene.image]]]),
      autostartedVms: async () => new Set(scene.stored?.isAutostarted === false ? [] : [web]),
    }),
    ...shellPorts(() => scene.shell && { run: async () => ({ status: 0, stdout: "", stderr: "", ...scene.shell }) }),
  };
  const backup = new DefinitionBackup(world as unknown as World, store.definitions, () => lostWith);
  const round = async (change: Partial<Scene> = {}): Promise<readonly string[]> => {
    scene = { ...defaultScene, ...change };
    const { up, vms } = scene;
    readHosts = [];
    const snapshot = {
      hosts: ["h1", "h2"].map((name) => ({
        name: hostName(name),
        reach: up.includes(name) ? { kind: "up" } : { kind: "unreachable" },
      })) as unknown as readonly HostObservation[],
      vms: vms.map(([host, power]) => ({
        id: web,
        name: "web",
        host: hostName(host),
        power,
        isLastSeen: !up.includes(host),
      })) as unknown as readonly VmObservation[],
    };
    await backup.round(snapshot, never);
    return readHosts;
  };
  return Object.assign(round, {
    heard: backup.heard.bind(backup),
    hasUnreadChange: backup.hasUnreadChange.bind(backup),
  });
}

test("the definition of a VM is read once, and again when the VM has another host or an hour has passed", async () => {
  const round = await opened();
  expect(await round()).toEqual(["h1"]);
  expect(await round({ at: readMs + hour / 2 })).toEqual([]);
  expect(await round({ at: readMs + hour / 2, vms: [["h2", "running"]] })).toEqual(["h2"]);
  expect(await round({ at: readMs + 2 * hour, vms: [["h2", "running"]] })).toEqual(["h2"]);
  expect(await store.definitions.list()).toMatchObject([{ name: "web", host: h2 }]);
});

test("a definition is read again after a change of its autostart, which libvirt does not report", async () => {
  const round = await opened();
  await round({ stored: { isAutostarted: false } });
  expect(await round({ stored: { isAutostarted: false } })).toEqual([]);
  expect(await round()).toEqual(["h1"]);
  expect(await store.definitions.find(web)).toMatchObject({ isAutostarted: true });
  expect(await round()).toEqual([]);
});

test("a definition is read again after an external snapshot, which libvirt does not report", async () => {
  const round = await opened();
  await round();
  expect(await round()).toEqual([]);
  expect(await round({ image: "/srv/web.before-update" })).toEqual(["h1"]);
  expect(await round({ image: "/srv/web.before-update" })).toEqual([]);
});

test("a definition is read again after an internal snapshot that was taken during its read", async () => {
  const round = await opened();
  const duringRead = async (): Promise<void> => await round.heard(h1, { kind: "resumed", vm: web, byMigration: false });
  expect([await round({ duringRead }), await round(), await round()]).toEqual([["h1"], ["h1"], []]);
});

test("of several copies of a VM, the definition of the running one is stored, and later that of the one that ran last", async () => {
  const round = await opened();
  await round({
    vms: [
      ["h1", "shutoff"],
      ["h2", "running"],
    ],
  });
  expect(await store.definitions.list()).toMatchObject([{ name: "web", host: h2 }]);
  const stopped = { vms: [["h1", "shutoff"] as const, ["h2", "shutoff"] as const] };
  for (let hours = 1; hours < 4; hours += 1) await round({ ...stopped, at: readMs + hours * hour });
  expect(await store.definitions.list()).toMatchObject([{ name: "web", host: h2 }]);
});

test.each([
  ["shutoff", "other", h1],
  ["paused", "migration", h1],
  ["paused", "starting-up", h1],
  ["paused", "user", h2],
  ["running", "migrated", h2],
])(
  "if the VM is %s (%s) on the target of its migration, the definition of %s is stored",
  async (power, reason, host) => {
    const round = await opened();
    await round();
    await round({ vms: [["h2", "paused"]], state: { power, reason } });
    expect(await store.definitions.list()).toMatchObject([{ host }]);
  },
);

test.each([true, false])(
  "a change after a stop counts as unread unless the VM has migrated (%s)",
  async (byMigration) => {
    const round = await opened();
    await round();
    await round.heard(h1, {
      kind: "stopped",
      vm: web,
      byMigration,
      reason: byMigration ? "migrated-away" : "shutdown",
    });
    await round.heard(h1, { kind: "changed", vm: web });
    expect(round.hasUnreadChange({ id: web, host: h1 } as VmObservation)).toBe(!byMigration);
  },
);

test("an old definition on another host never replaces the stored definition of a silent host", async () => {
  const round = await opened();
  await round({ vms: [["h2", "running"]] });
  await round({ at: readMs + 2 * hour, up: ["h1"], vms: [["h1", "shutoff"]] });
  expect(await store.definitions.find(web)).toMatchObject({ host: h2, xml: "<domain>h2</domain>" });
  await round({ at: readMs + 2 * hour, vms: [["h1", "shutoff"]] });
  expect(await store.definitions.find(web)).toMatchObject({ host: h1 });
});

test("an old definition from before the VM ran on another host replaces the stored one only after a change", async () => {
  const round = await opened();
  await round({
    vms: [
      ["h1", "shutoff"],
      ["h2", "running"],
    ],
  });
  await round({ at: readMs + 2 * hour, vms: [["h1", "shutoff"]] });
  expect(await store.definitions.find(web)).toMatchObject({ host: h2, xml: "<domain>h2</domain>" });
  await round.heard(h1, { kind: "changed", vm: web });
  await round({ at: readMs + 2 * hour, vms: [["h1", "shutoff"]] });
  expect(await store.definitions.find(web)).toMatchObject({ host: h1 });
});

test("the stored definition of a VM that waits for a restart is replaced only by the definition on its failed host", async () => {
  for (const [failed, expected] of [
    [hostName("h3"), h2],
    [h1, h1],
  ] as const) {
    const round = await opened(failed);
    await round({ vms: [["h2", "running"]] });
    await round({ at: readMs + 2 * hour, vms: [["h1", "shutoff"]] });
    expect(await store.definitions.find(web)).toMatchObject({ host: expected });
  }
});

test("stored definitions of a silent host are kept forever, and removed VMs of a host that answers are forgotten after a month", async () => {
  const round = await opened();
  await round();
  const later = readMs + 400 * 24 * hour;
  expect(await round({ at: later, up: ["h2"] })).toEqual([]);
  expect(await round({ at: later, up: ["h2"], vms: [] })).toEqual([]);
  expect(await store.definitions.find(web)).toMatchObject({
    host: h1,
    xml: "<domain>h1</domain>",
    isAutostarted: true,
  });
  await round({ at: later, vms: [] });
  expect(await store.definitions.list()).toEqual([]);
});

test("a VM whose definition cannot be read does not block other VMs", async () => {
  store = await openStore({ path: ":memory:", clock: frozenClock });
  const vms = [1, 2, 3].map((number) => ({
    id: vmId(`00000000-0000-4000-8000-00000000000${number}`),
    name: `web${number}`,
    host: h1,
    power: "running",
  }));
  const storedDefinition = async (vm: VmId): Promise<StoredDefinition> => {
    if (vm === web) throw new Error("the monitor of web1 does not answer");
    return { isAutostarted: false, description: diskless, settings: {}, xml: "<domain/>" };
  };
  const hypervisor = {
    activeImages: async () => new Map(),
    storedDefinition,
    describeVm: async () => diskless,
    domainState: async () => ({ kind: "present", power: "running" }),
  };
  const world = {
    clock: frozenClock,
    inventory: noHosts,
    hypervisor: () => hypervisor,
    ...shellPorts(() => undefined),
  };
  const backup = new DefinitionBackup(world as unknown as World, store.definitions);
  const snapshot = { hosts: [{ name: h1, reach: { kind: "up" } }], vms } as unknown as Snapshot;
  for (let round = 0; round < 2; round += 1) await backup.round(snapshot, never);
  expect((await store.definitions.list()).map(({ vm }) => vm)).toEqual(vms.slice(1).map(({ id }) => id));
});

describe("the stored disks of a VM", () => {
  const path = "/vms/web.qcow2";
  const [base, backup] = [{ kind: "file", path: "/vms/base.qcow2" } as const, "/vms/backup.qcow2"];
  const disk = { target: "vda", device: "disk", backing: { kind: "file", path }, format: "qcow2", isReadOnly: false };
  const files: Store = new Map([
    ["web.qcow2", { inode: 12, content: "disk" }],
    ["base.qcow2", { inode: 13, content: "base" }],
  ]);
  const host: DiskHost = { bootId: "a", mounts: { "/vms": mounted("nfs4", "nas:/vms", files) } };
  const vms = [{ id: web, name: "web", host: h1, power: "running" }];
  const snapshot = { hosts: [{ name: h1, reach: { kind: "up" } }], vms } as unknown as Snapshot;

  /** @param running the disk as the running VM has it. */
  async function reading(running: object, blockJobs: readonly string[] = []) {
    store = await openStore({ path: ":memory:", clock: frozenClock });
    const scene = { running: { ...disk, ...running }, blockJobs, answers: true, hasStorage: true };
    const hypervisor = {
      storedDefinition: async () => {
        if (!scene.answers) throw new Error("no route to host");
        return { isAutostarted: false, description: { ...diskless, disks: [disk] }, settings: {}, xml: "<domain/>" };
      },
      describeVm: async () => ({ ...diskless, disks: [scene.running], needs: { blockJobs: scene.blockJobs } }),
      domainState: async () => ({ kind: "present", power: "running" }),
      activeImages: async () => new Map([[web, [path]]]),
    };
    const stalled = { run: async (): Promise<never> => await Promise.reject(new Error("the time limit was reached")) };
    const ports = shellPorts(() => (scene.hasStorage ? shellOf(host) : stalled));
    const world = { clock: frozenClock, inventory: noHosts, hypervisor: () => hypervisor, ...ports };
    const definitions = new DefinitionBackup(world as unknown as World, store.definitions);
    return { definitions, scene, disks: async () => (await store.definitions.find(web))?.disks };
  }

  test("contain the identity of every image in their backing chain", async () => {
    const { definitions, disks } = await reading({ backingChain: [base] });
    await definitions.round(snapshot, never);
    const bootId = expect.stringMatching(/^[\da-f]{36}$/) as string;
    const at = (inode: string) => ({ bootId, place: { kind: "file", inode, mount: { share: "NFS nas:/vms" } } });
    expect(await disks()).toMatchObject([
      {
        target: "vda",
        images: [
          { path, image: at("12") },
          { path: base.path, image: at("13") },
        ],
      },
    ]);
    expect((await disks())?.[0]?.doubt).toBeUndefined();
  });

  test("are identified in the next round after a timeout, and keep their identity after a later one", async () => {
    const { definitions, scene, disks } = await reading({});
    const kindAfter = async (hasStorage: boolean): Promise<unknown> => {
      scene.hasStorage = hasStorage;
      await definitions.round(snapshot, never);
      return (await disks())?.[0]?.images[0]?.image?.place.kind;
    };
    expect([await kindAfter(false), await kindAfter(true)]).toEqual(["unseen", "file"]);
    await definitions.heard(h1, { kind: "changed", vm: web });
    expect(await kindAfter(false)).toBe("file");
  });

  test("are marked as unreliable while a disk is copied, or if the stored definition contains another image", async () => {
    const copied = await reading({}, ["vda"]);
    await copied.definitions.round(snapshot, never);
    expect((await copied.disks())?.[0]?.doubt).toBe("a copy or commit of the disk vda was running");
    await store.close();
    const replaced = await reading({ backing: { kind: "file", path: backup } });
    await replaced.definitions.round(snapshot, never);
    expect((await replaced.disks())?.[0]?.doubt).toBe(
      `the VM used ${backup} as its disk vda, but its stored definition contains ${path}`,
    );
  });

  test("are read again after a change, which is recorded until then", async () => {
    const { definitions, scene } = await reading({});
    await definitions.round(snapshot, never);
    const changed = { kind: "disks-changed", vm: web, why: "its disk vda was copied or committed" } as const;
    await definitions.heard(h1, changed);
    scene.answers = false;
    await definitions.round(snapshot, never);
    expect(await store.definitions.diskChanges()).toMatchObject([{ vm: web, host: h1 }]);
    scene.answers = true;
    await definitions.round(snapshot, never);
    expect(await store.definitions.diskChanges()).toEqual([]);
  });

  test("are marked as changed if a changed definition cannot be read", async () => {
    const { definitions, scene } = await reading({});
    await definitions.round(snapshot, never);
    await definitions.heard(h1, { kind: "changed", vm: web });
    expect(await store.definitions.diskChanges()).toEqual([]);
    scene.answers = false;
    await definitions.round(snapshot, never);
    expect(await store.definitions.diskChanges()).toMatchObject([{ vm: web, why: "the VM's definition has changed" }]);
  });

  test("stay valid if the VM arrives on another host and both hosts fail before the next read", async () => {
    const { definitions, scene } = await reading({});
    await definitions.round(snapshot, never);
    await definitions.heard(h2, { kind: "changed", vm: web });
    scene.answers = false;
    await definitions.round(snapshot, never);
    expect(await store.definitions.diskChanges()).toEqual([]);
  });
});
