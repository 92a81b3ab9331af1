/** Settings, accounts, audit log and answers: stored records can be read after a restart. */
import { describe, expect, it } from "vitest";
import { batchId, hostName, moveId, vmId } from "@trunkline/model";
import type {
  Automation,
  Batch,
  BulkRecord,
  BulkTask,
  DiskChange,
  Evacuation,
  FolderProof,
  HostRecord,
  InventoryHost,
  BackedUpVm,
  LastSeenVm,
  VmPlacements,
  VmRestart,
  UpdateRun,
} from "@trunkline/model";
import { ChainCheck } from "../audit-chain.ts";
import type { ChainFindings } from "../audit-chain.ts";
import type { AuditEntry, CredentialRecord, StoredAnswer, UserRecord } from "@trunkline/ports";
import { eachWithStore } from "./database.fixture.ts";
import type { NewDatabase } from "./database.fixture.ts";

const host = (name: string, uri: string): InventoryHost => ({ name: hostName(name), uri, moveBudget: { in: 1 } });

export function recordsSuite(create: NewDatabase): void {
  const opened = eachWithStore(create);

  describe("stored settings and host records", () => {
    it("keep one record per host name", async () => {
      await opened.store.intents.putHost(host("h2", "qemu:///a"));
      await opened.store.intents.putHost(host("h1", "qemu:///b"));
      await opened.store.intents.putHost(host("h2", "qemu:///c"));
      await opened.restart();
      expect(await opened.store.intents.hosts()).toEqual([host("h1", "qemu:///b"), host("h2", "qemu:///c")]);
      await opened.store.intents.removeHost(hostName("h1"));
      await opened.store.intents.removeHost(hostName("h1"));
      expect(await opened.store.intents.hosts()).toEqual([host("h2", "qemu:///c")]);
    });

    it("keep whether the automation is paused, which is not the case in a new store", async () => {
      expect(await opened.store.intents.automation()).toEqual({ paused: false });
      const paused: Automation = { paused: true, since: "now", by: "ann", reason: "it's \u0000 a \ud83d\ude00 day" };
      await opened.store.intents.putAutomation(paused);
      await opened.restart();
      expect(await opened.store.intents.automation()).toEqual(paused);
      await opened.store.intents.putAutomation({ paused: false });
      expect(await opened.store.intents.automation()).toEqual({ paused: false });
    });

    it("keep one record per host", async () => {
      const host = hostName("h1");
      const evacuation: Evacuation = {
        host,
        requestedBy: "ann",
        requestedAt: "now",
        state: "running",
        vms: [
          {
            vm: vmId("6f1d9d1e-1111-4222-8333-abcdefabcdef"),
            name: "vm1",
            state: "moving",
            target: hostName("h2"),
            attempts: 1,
            move: moveId("m1"),
            why: null,
          },
        ],
      };
      const powerTrust = { host, isTrusted: false, hostUuid: null };
      const other: HostRecord = {
        host: hostName("h0"),
        holds: [],
        powerTrust: { ...powerTrust, host: hostName("h0") },
      };
      const hold = { by: "operator", kind: "maintenance", actor: "ann", why: "-", fix: "-", since: "now" } as const;
      const record: HostRecord = { host, holds: [{ ...hold, until: null }], evacuation };
      await opened.store.intents.putHostRecord(record);
      await opened.store.intents.putHostRecord(other);
      await opened.store.intents.putHostRecord({ ...record, powerTrust });
      await opened.restart();
      expect(await opened.store.intents.hostRecords()).toEqual([other, { ...record, powerTrust }]);
      await opened.store.intents.removeHostRecord(host);
      expect(await opened.store.intents.hostRecords()).toEqual([other]);
    });

    it("keep settings that were changed at run time", async () => {
      expect(await opened.store.intents.settings()).toEqual({});
      await opened.store.intents.putSettings({ "balance.automation": "partial" });
      await opened.store.intents.putSettings({ "balance.automation": "full", "power.hours": ["sat-sun"] });
      await opened.restart();
      expect(await opened.store.intents.settings()).toEqual({
        "balance.automation": "full",
        "power.hours": ["sat-sun"],
      });
    });

    it("keep the last reading of each network device", async () => {
      const reading = { device: "sw", ports: [{ name: "p1", vlans: { kind: "trunk", trunks: [20] } }] } as const;
      await opened.store.intents.putDeviceReading({ device: "sw", ports: [] });
      await opened.store.intents.putDeviceReading(reading);
      await opened.restart();
      expect(await opened.store.intents.deviceReadings()).toEqual([reading]);
      await opened.store.intents.removeDeviceReading("sw");
      expect(await opened.store.intents.deviceReadings()).toEqual([]);
    });

    it("keep where an alarm was sent, and who acknowledged it", async () => {
      const acknowledged = { by: "ann", at: "now", comment: "" };
      const alarm = {
        id: "host-silent:h1",
        kind: "host-silent",
        severity: "critical",
        title: "-",
        why: "-",
        since: null,
      } as const;
      const record = { alarm, raisedAt: "now", endedAt: null, sentTo: ["mail"] };
      await opened.store.intents.putAlarm(record);
      await opened.store.intents.putAlarm({ ...record, alarm: { ...alarm, acknowledged } });
      await opened.restart();
      expect(await opened.store.intents.alarms()).toEqual([{ ...record, alarm: { ...alarm, acknowledged } }]);
      await opened.store.intents.removeAlarm(alarm.id);
      expect(await opened.store.intents.alarms()).toEqual([]);
    });
  });

  describe("records about failed hosts", () => {
    const vm = vmId("6f1d9d1e-1111-4222-8333-abcdefabcdef");
    const [h1, h2] = [hostName("h1"), hostName("h2")];

    it("contain one restart record per VM", async () => {
      const lost: VmRestart = {
        vm,
        name: "vm1",
        memoryMiB: 512,
        from: h1,
        phase: "lost",
        since: "now",
        target: null,
        oldCopies: [h1],
        tries: [],
        notBefore: null,
        why: null,
      };
      const starting = { ...lost, phase: "starting", target: h2 } as const;
      await opened.store.intents.putRestart(lost);
      await opened.store.intents.putRestart(starting);
      await opened.restart();
      expect(await opened.store.intents.restarts()).toEqual([starting]);
      await opened.store.intents.removeRestart(vm);
      expect(await opened.store.intents.restarts()).toEqual([]);
    });

    it("contain the last observed state of their VMs", async () => {
      const lastSeen = (name: string, id: string, host = h1): LastSeenVm => ({
        id: vmId(`6f1d9d1e-1111-4222-8333-${id.repeat(12)}`),
        name,
        host,
        power: "running",
        reason: "booted",
        memoryMiB: 512,
        macs: [],
        persistent: true,
        vcpus: 2,
        startsWithHost: true,
        hostStartsIt: false,
      });
      await opened.store.definitions.putLastSeen([lastSeen("vm2", "b"), lastSeen("vm1", "a")]);
      await opened.store.definitions.putLastSeen([lastSeen("vm2", "b", h2)]);
      await opened.restart();
      expect(await opened.store.definitions.lastSeen()).toEqual([lastSeen("vm1", "a"), lastSeen("vm2", "b", h2)]);
      await opened.store.definitions.removeLastSeen([lastSeen("vm1", "a").id]);
      expect(await opened.store.definitions.lastSeen()).toEqual([lastSeen("vm2", "b", h2)]);
      // A large cluster that reports one VM twice.
      const many = Array.from({ length: 1_201 }, (_, index) => ({
        ...lastSeen(`vm${index}`, "c"),
        id: vmId(`6f1d9d1e-1111-4222-8333-${String(index).padStart(12, "0")}`),
      }));
      const again = many.slice(0, 1).map((vm) => ({ ...vm, host: h2 }));
      await opened.store.definitions.putLastSeen([...many, ...again]);
      expect(await opened.store.definitions.lastSeen()).toEqual([...again, ...many.slice(1), lastSeen("vm2", "b", h2)]);
      await opened.store.definitions.removeLastSeen(many.map(({ id }) => id));
      expect(await opened.store.definitions.lastSeen()).toEqual([lastSeen("vm2", "b", h2)]);
    });
  });

  describe("disks of stored definitions", () => {
    const web = vmId("6f1d9d1e-1111-4222-8333-abcdefabcdef");
    const [h1, h2] = [hostName("h1"), hostName("h2")];

    it("keep their identity, which is missing in records of earlier releases", async () => {
      const before: BackedUpVm = {
        vm: web,
        name: "web",
        host: h1,
        readAt: "now",
        xml: "<domain/>",
        isAutostarted: false,
        uefiVariables: null,
        lacks: [],
      };
      const place = {
        kind: "file",
        device: "52",
        inode: "7",
        bytes: 3,
        mount: { type: "nfs4", share: "nas" },
      } as const;
      const backing = { kind: "file", path: "/vms/web.qcow2" } as const;
      const images = [{ backing, path: backing.path, image: { bootId: "a", place } }];
      await opened.store.definitions.put([before]);
      expect(await opened.store.definitions.find(web)).toEqual(before);
      await opened.store.definitions.put([{ ...before, disks: [{ target: "vda", images }] }]);
      await opened.restart();
      expect(await opened.store.definitions.find(web)).toEqual({ ...before, disks: [{ target: "vda", images }] });
    });

    it("keep the newest replaced definition of each host", async () => {
      const { definitions } = opened.store;
      const old = (host: typeof h1, at: string) => ({ vm: web, name: "web", host, at, xml: `<domain>${at}</domain>` });
      for (const [host, at] of [
        [h1, "1"],
        [h2, "2"],
        [h1, "3"],
      ] as const)
        await definitions.putReplaced(old(host, at));
      await opened.restart();
      expect(await opened.store.definitions.replaced(web)).toEqual([old(h1, "3"), old(h2, "2")]);
    });

    it("keep one change per VM, and one proof per shared folder", async () => {
      const { definitions } = opened.store;
      const change = (why: string): DiskChange => ({ vm: web, host: h1, at: "now", why });
      await definitions.putDiskChange(change("vda is copied"));
      await definitions.putDiskChange(change("vdb is copied"));
      const proof = (folder: string, provenAt: string): FolderProof => {
        const observation = { place: { kind: "file", device: "52", inode: "2", bytes: 0 } } as const;
        const on = (host: typeof h1) => ({ host, observation });
        return { folder, hosts: [on(h1), on(h2)], provenAt, hasEqualInodes: true };
      };
      for (const at of ["before", "now"]) await definitions.putFolderProof(proof("/vms", at));
      await definitions.putFolderProof(proof("/isos", "now"));
      await opened.restart();
      const again = opened.store.definitions;
      expect(await again.diskChanges()).toEqual([change("vdb is copied")]);
      expect(await again.folderProofs()).toEqual([proof("/isos", "now"), proof("/vms", "now")]);
      await again.removeDiskChange(web);
      await again.removeFolderProof(proof("/isos", "later"));
      expect([await again.diskChanges(), await again.folderProofs()]).toEqual([[], [proof("/vms", "now")]]);
    });
  });

  describe("batches", () => {
    const batch = (id: string, state: Batch["state"] = "running"): Batch => ({
      id: batchId(id),
      requestedBy: "ann",
      requestedAt: "now",
      onFailure: "stop",
      outlivesProcess: true,
      options: { driver: "client", mode: "auto", handover: true, priority: 0 },
      state,
      calledOff: null,
      predictedMs: 1_000,
      steps: [],
    });

    it("are found by ID and listed newest first, but running ones oldest first", async () => {
      for (const id of ["b2", "b3", "b1"]) await opened.store.intents.putBatch(batch(id));
      await opened.store.intents.putBatch(batch("b3", "failed"));
      await opened.restart();
      expect(await opened.store.intents.findBatch(batchId("b3"))).toEqual(batch("b3", "failed"));
      expect(await opened.store.intents.findBatch(batchId("b9"))).toBeUndefined();
      const idsOf = (batches: readonly Batch[]): readonly string[] => batches.map(({ id }) => id);
      expect(idsOf(await opened.store.intents.listBatches(2))).toEqual(["b1", "b3"]);
      expect(idsOf(await opened.store.intents.runningBatches())).toEqual(["b2", "b1"]);
    });
  });

  it("update runs keep their newest state, and are listed newest first", async () => {
    const updates = (id: string, state: UpdateRun["state"] = "running"): UpdateRun => ({
      id,
      requestedBy: "ann",
      requestedAt: "now",
      options: { return: "home", reboot: "needed" },
      state,
      why: null,
      stoppedBy: null,
      continuedAfter: 0,
      hosts: [],
    });
    for (const id of ["r2", "r1"]) await opened.store.intents.putUpdateRun(updates(id));
    await opened.store.intents.putUpdateRun(updates("r2", "stopped"));
    await opened.restart();
    expect(await opened.store.intents.listUpdateRuns(2)).toEqual([updates("r1"), updates("r2", "stopped")]);
    expect(await opened.store.intents.listUpdateRuns(1)).toEqual([updates("r1")]);
    expect(await opened.store.intents.findUpdateRun("r2")).toEqual(updates("r2", "stopped"));
    expect(await opened.store.intents.findUpdateRun("r3")).toBeUndefined();
  });

  describe("tasks on many VMs and placements", () => {
    const vm = vmId("6f1d9d1e-1111-4222-8333-abcdefabcdef");
    const record = (id: string, state: BulkTask["state"] = "running"): BulkRecord => ({
      task: {
        id,
        action: "reboot",
        target: null,
        requestedBy: "ann",
        requestedAt: "now",
        endedAt: null,
        state,
        vms: 1,
        done: 0,
        failed: 0,
        failures: [],
      },
      options: { driver: "client", mode: "auto", handover: true, priority: 0 },
      mayVanish: false,
      next: 0,
      open: [],
    });

    it("keep the list of VMs while a task runs", async () => {
      const { intents } = opened.store;
      for (const id of ["t2", "t1"]) await intents.addBulkTask(record(id), [vm]);
      await intents.putBulkTask({ ...record("t2"), next: 1, open: [{ vm, name: "web" }] });
      await intents.putBulkTask(record("t1", "completed"));
      await opened.restart();
      const after = opened.store.intents;
      expect(await after.runningBulkTasks()).toEqual([
        [{ ...record("t2"), next: 1, open: [{ vm, name: "web" }] }, [vm]],
      ]);
      expect((await after.listBulkTasks(5)).map(({ task }) => task.id)).toEqual(["t1", "t2"]);
      expect(await after.findBulkTask("t1")).toEqual(record("t1", "completed"));
      expect(await after.findBulkTask("t9")).toBeUndefined();
    });

    it("keep the hosts of a VM", async () => {
      const placements: VmPlacements = {
        vm,
        runningSince: "now",
        places: [{ host: hostName("h1"), at: "now", cause: "start", from: null, by: "ann", why: null }],
      };
      await opened.store.intents.putPlacements({ ...placements, places: [] });
      await opened.store.intents.putPlacements(placements);
      await opened.restart();
      expect(await opened.store.intents.placements()).toEqual([placements]);
      expect(await opened.store.intents.findPlacements(vm)).toEqual(placements);
      await opened.store.intents.removePlacements(vm);
      expect(await opened.store.intents.findPlacements(vm)).toBeUndefined();
    });
  });

  describe("accounts", () => {
    const ann: UserRecord = { name: "ann", role: "admin", passwordHash: "scrypt$1", createdAt: "2026-01-01" };
    const token: CredentialRecord = {
      id: "t1",
      kind: "token",
      actor: "backup-job",
      role: "viewer",
      secretHash: "abc",
      createdAt: "2026-01-01",
      expiresAt: null,
    };

    it("keep users", async () => {
      await opened.store.accounts.putUser(ann);
      await opened.store.accounts.putUser({ ...ann, name: "al", role: "viewer" });
      await opened.store.accounts.putUser({ ...ann, passwordHash: "scrypt$2" });
      await opened.restart();
      expect(await opened.store.accounts.users()).toEqual([
        { ...ann, name: "al", role: "viewer" },
        { ...ann, passwordHash: "scrypt$2" },
      ]);
      await opened.store.accounts.removeUser("al");
      expect(await opened.store.accounts.users()).toHaveLength(1);
    });

    it("find a credential by the hash of its secret, which must be unique", async () => {
      await opened.store.accounts.putCredential(token);
      await opened.store.accounts.putCredential({ ...token, expiresAt: "2027-01-01", scopes: ["read", "moves"] });
      await expect(opened.store.accounts.putCredential({ ...token, id: "t2", role: "admin" })).rejects.toMatchObject({
        code: "store.failed",
      });
      await opened.restart();
      expect(await opened.store.accounts.findCredential("abc")).toEqual({
        ...token,
        expiresAt: "2027-01-01",
        scopes: ["read", "moves"],
      });
      expect(await opened.store.accounts.findCredential("ab")).toBeUndefined();
      expect(await opened.store.accounts.credentials()).toHaveLength(1);
      await opened.store.accounts.removeCredential("t1");
      expect(await opened.store.accounts.findCredential("abc")).toBeUndefined();
    });
  });

  describe("the audit log", () => {
    const entry = (requestId: string): AuditEntry => ({
      at: "now",
      actor: "ann",
      role: "none",
      action: "requestMove",
      subject: "vm1",
      status: 403,
      requestId,
    });

    it("has pages from the newest entry backwards, and from the oldest forwards", async () => {
      for (const id of ["a", "b", "c"]) await opened.store.audit.append(entry(id));
      await opened.restart();
      const { audit } = opened.store;
      expect(await audit.page(undefined, 2)).toMatchObject([
        { ...entry("c"), sequence: 3 },
        { ...entry("b"), sequence: 2 },
      ]);
      expect(await audit.page(2, 2)).toMatchObject([{ ...entry("a"), sequence: 1 }]);
      expect(await audit.page(1, 2)).toEqual([]);
      expect((await audit.since(0, 2)).map(({ sequence }) => sequence)).toEqual([1, 2]);
      expect((await audit.since(2, 2)).map(({ sequence }) => sequence)).toEqual([3]);
    });

    it("can be limited to a time span", async () => {
      const { audit } = opened.store;
      for (const hour of [10, 11, 12]) await audit.append({ ...entry(`${hour}`), at: `2026-03-01T${hour}:00:00.000Z` });
      const span = { since: new Date("2026-03-01T11:00:00Z"), until: new Date("2026-03-01T12:00:00Z") };
      expect(await audit.page(undefined, 9, span)).toMatchObject([{ requestId: "11" }]);
      expect(await audit.since(0, 9, { since: span.since })).toMatchObject([{ requestId: "11" }, { requestId: "12" }]);
    });

    it("keeps the names of VMs, the reason of a refusal, and the address of the client", async () => {
      const vms = [{ id: vmId("11111111-1111-4111-8111-111111111111"), name: "web-01" }];
      const named = { ...entry("a"), reason: "a viewer", address: "::1", vms };
      await opened.store.audit.append(named);
      await opened.restart();
      expect(await opened.store.audit.page(undefined, 1)).toMatchObject([{ ...named, sequence: 1 }]);
    });

    const findings = async (): Promise<ChainFindings> => {
      const check = new ChainCheck();
      for (const record of await opened.store.audit.since(0, 1_000)) check.add(record);
      return check.findings();
    };

    it("has a chain of hashes, also after old entries were removed", async () => {
      for (const day of [1, 2, 3, 4])
        await opened.store.audit.append({ ...entry("é \u{1f5a5}"), at: `2026-01-0${day}` });
      await opened.restart();
      expect(await findings()).toMatchObject({ entries: 4, first: 1, unchained: 0, problems: [] });
      while (await opened.store.audit.tidy("2026-01-03"));
      expect(await findings()).toMatchObject({ entries: 3, first: 3, unchained: 0, problems: [] });
      const [removed] = await opened.store.audit.page(undefined, 1);
      expect(removed).toMatchObject({
        actor: "trunkline",
        action: "audit.removed",
        subject: expect.stringMatching(/^entries up to 2, /) as string,
      });
      while (await opened.store.audit.tidy("2026-01-03"));
      expect(await findings()).toMatchObject({ entries: 3 });
      // All entries are older. The last one records the removal.
      while (await opened.store.audit.tidy("9999"));
      expect(await findings()).toMatchObject({ entries: 1, problems: [] });
    });
  });

  describe("stored answers", () => {
    const begun: StoredAnswer = { actor: "ann", key: "k", fingerprint: "f", answer: null, at: "2026-01-01" };

    it("are found by user and idempotency key until they expire", async () => {
      await opened.store.answers.put(begun);
      await opened.restart();
      expect(await opened.store.answers.find("ann", "k")).toEqual(begun);
      expect(await opened.store.answers.find("bob", "k")).toBeUndefined();
      const done: StoredAnswer = { ...begun, answer: { status: 202, body: "" }, at: "2026-01-02" };
      await opened.store.answers.put(done);
      await opened.store.answers.put({ ...begun, actor: "bob" });
      expect(await opened.store.answers.find("ann", "k")).toEqual(done);
      await opened.store.answers.put({ ...begun, key: "other" });
      await opened.store.answers.remove("ann", "other");
      expect(await opened.store.answers.find("ann", "other")).toBeUndefined();
      await opened.store.answers.removeOlderThan("2026-01-02");
      expect(await opened.store.answers.find("ann", "k")).toEqual(done);
      expect(await opened.store.answers.find("bob", "k")).toBeUndefined();
    });
  });
}
