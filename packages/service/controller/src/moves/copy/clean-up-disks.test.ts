import { describe, expect, it } from "vitest";
import type { MoveRequest, DomainState } from "@trunkline/model";
import type { Journal, World } from "@trunkline/ports";
import type { MoveState } from "@trunkline/migration";
import { mounted, filesOf } from "../../../../adapters/src/host/files/disk-host.fixture.ts";
import { cleanUpDisks } from "./clean-up-disks.ts";

const path = "/var/lib/libvirt/images/web 1.raw";
const failure = { code: "host.failed", message: "it failed" };
const failed = (runsOn: "source" | "target" | "nowhere" | "unknown"): MoveState => ({
  phase: "failed",
  runsOn,
  failure,
  alarm: null,
});
const completed: MoveState = { phase: "completed", alarm: null, note: null };

const sighted = { event: { kind: "sighted", target: { kind: "present" } } };

async function tidied(
  state: MoveState,
  {
    copy = "full",
    domainState = { kind: "absent" },
    isNew = true,
    inodes = { h1: "7", h2: "8" },
    outcome = "made",
    fileBytes = 2,
    hasPool = true,
    user,
    wasDefined = false,
  }: Stage = {},
) {
  const removed: string[] = [];
  const world = {
    inventory: { hosts: [{ name: "h1" }, { name: "h2" }] },
    clock: { deadline: () => new AbortController().signal },
    storage: () => undefined,
    hypervisor: (host: string) => ({
      domainState: async () => await Promise.resolve(domainState),
      roomFor: async () => {
        const file = { capacityBytes: fileBytes, allocatedBytes: 1 };
        return await Promise.resolve(hasPool ? { pool: "p", availableBytes: 9, hasFile: true, file } : undefined);
      },
      imageUsers: async () => {
        const name = host === "h1" ? "web1" : user;
        return name === undefined ? [] : [{ name, images: [{ kind: "file", path }] }];
      },
      removeVolume: async (file: string) => {
        removed.push(`${host} ${file}`);
        await Promise.resolve();
      },
    }),
    files: (host: string) => {
      const inode = inodes[host];
      if (inode === undefined) return undefined;
      const files = new Map([["web 1.raw", { inode: Number(inode), content: "" }]]);
      if (removed.includes(`${host} ${path}`)) files.clear();
      return filesOf({ bootId: "a", mounts: { "/var/lib/libvirt/images": mounted("ext4", "/dev/vda1", files) } });
    },
  } as unknown as World;
  const disks = [
    { target: "vda", path, capacityBytes: 2, allocatedBytes: 1, ...(isNew ? { isNewOnTarget: true } : {}) },
  ];
  const request = {
    vm: "1",
    vmName: "web1",
    source: "h1",
    target: "h2",
    copyStorage: copy,
    plan: { disks },
    guest: "off",
  };
  const volumes = new Map(outcome === "unknown" ? [] : [[path, outcome] as const]);
  const left: string[] = [];
  const evidence = await cleanUpDisks(
    world,
    { transitions: async () => (wasDefined ? [sighted] : []) } as unknown as Journal,
    request as unknown as MoveRequest,
    { state, volumes },
    async (file) => void left.push(`${file.host} ${file.path}${file.doubt === undefined ? "" : " in doubt"}`),
  );
  return { removed, left, severities: evidence.map(({ severity }) => severity), text: JSON.stringify(evidence) };
}

interface Stage {
  readonly copy?: "full" | "incremental";
  readonly domainState?: DomainState;
  readonly isNew?: boolean;
  readonly inodes?: Readonly<Record<string, string>>;
  /** Result of creating the image. It is unknown if another process created the image. */
  readonly outcome?: "made" | "refused" | "unknown";
  /** Size of the image on the target. The disk of the VM has a size of 2. */
  readonly fileBytes?: number;
  readonly hasPool?: boolean;
  /** A VM on the target that uses the image. */
  readonly user?: string;
  /** Both hosts had the definition when the move was settled. */
  readonly wasDefined?: boolean;
}

const stayed = [{ phase: "cancelled" } as const, failed("source")];

describe("copied disks after a migration", () => {
  it("are removed from the target if the VM stayed on the source and the migration created them", async () => {
    for (const state of stayed)
      expect(await tidied(state)).toMatchObject({ removed: [`h2 ${path}`], severities: ["pass"] });
  });

  it("are removed by another controller process if they have the size of the VM's disk", async () => {
    expect((await tidied({ phase: "cancelled" }, { outcome: "unknown" })).removed).toEqual([`h2 ${path}`]);
  });

  it("are not removed if the target refused to create them, because they existed before", async () => {
    expect(await tidied({ phase: "cancelled" }, { outcome: "refused" })).toMatchObject({ removed: [], severities: [] });
  });

  it("become leftovers if they stay, unless they may belong to somebody else", async () => {
    const leftAfter = async (stage: Stage) => (await tidied({ phase: "cancelled" }, stage)).left;
    expect(await leftAfter({ user: "db2" })).toEqual([`h2 ${path}`]);
    expect(await leftAfter({ copy: "incremental" })).toEqual([`h2 ${path}`]);
    for (const stage of [{}, { isNew: false }, { outcome: "unknown", user: "db2" }] as const)
      expect(await leftAfter(stage)).toEqual([]);
  });

  it("are listed, but never deleted, if the VM may have written to them or the target does not answer", async () => {
    const inDoubt = { removed: [], left: [`h2 ${path} in doubt`] };
    const silent = { outcome: "unknown", domainState: { kind: "unreachable", why: "silent" } } as const;
    expect(await tidied(failed("nowhere"))).toMatchObject(inDoubt);
    expect(await tidied(failed("source"), { wasDefined: true, inodes: {} })).toMatchObject(inDoubt);
    expect(await tidied(failed("source"), silent)).toMatchObject(inDoubt);
  });

  it("stay on both hosts after a successful migration, and the report contains no command that removes the old disk", async () => {
    const { removed, severities, text } = await tidied(completed);
    expect([removed, severities]).toEqual([[], ["pass"]]);
    expect(text).toContain("check that no other VM and no backup needs it");
    expect(text).not.toContain("virsh");
  });

  it("are not removed if a VM may still use them, or if they may be the disks on the source", async () => {
    for (const state of [failed("target"), failed("nowhere"), failed("unknown")])
      expect((await tidied(state)).removed).toEqual([]);
    expect((await tidied({ phase: "cancelled" }, { copy: "incremental" })).removed).toEqual([]);
    const uncertainties: readonly Stage[] = [
      { domainState: { kind: "present", power: "paused", reason: "migration", job: "none" } },
      { domainState: { kind: "unreachable", why: "silent" } },
      { isNew: false },
      { inodes: { h1: "7", h2: "7" } },
      { inodes: { h2: "8" } },
      { inodes: {} },
      { user: "db2" },
      { hasPool: false },
      { outcome: "unknown", fileBytes: 3 },
    ];
    for (const state of stayed)
      for (const uncertainty of uncertainties) {
        const { removed, severities, text } = await tidied(state, uncertainty);
        expect([uncertainty, removed, severities]).toEqual([uncertainty, [], ["warn"]]);
        expect(text).not.toContain("virsh");
      }
  });
});
