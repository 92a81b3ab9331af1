/** Moves disks of a running VM on a real host, while processes die and a pool fills up. The guest loses no write. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { setTimeout as sleep } from "node:timers/promises";
import { realWorld } from "@trunkline/adapters";
import { labDown } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { hostName, vmId } from "@trunkline/model";
import type { DiskMoveReport, MoveReport, StoragePlan } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { diskContract } from "@trunkline/contracts";
import { Backups } from "./testing/backups.fixture.ts";
import { RunningCommand, documentIn } from "./testing/command.fixture.ts";
import type { Death } from "./testing/dying-controller.fixture.ts";
import { livingGuest, until } from "./testing/faults.fixture.ts";
import { labBuildMs, linuxHosts, releaseLab } from "./testing/release-lab.fixture.ts";
import { virsh } from "./testing/second-opinion.fixture.ts";
import { startService } from "./testing/service.fixture.ts";

const isRoot = process.getuid?.() === 0;
const name = `dm${process.pid}`;
const [host, vm] = ["kvm1", "app1"] as const;
const run = promisify(execFile);
const never = new AbortController().signal;
/** Slow enough for a fault during the copy of 256 MiB. */
const slow = ["--rate", "400M"];

describe.skipIf(!isRoot)("the disk of a running VM", () => {
  const state = mkdtempSync(join(tmpdir(), "tl-disk-"));
  let lab: Lab;
  let world: World;
  let device = "";

  beforeAll(async () => {
    lab = await releaseLab({ name, topology: linuxHosts, folder: state });
    world = realWorld(lab.inventory());
    await virsh(lab, host, "destroy", "app2");
    // Newer versions of QEMU copy an empty disk at once, at any rate. The guest reads zeros as free space.
    const backend = "/machine/peripheral/virtio-disk0/virtio-backend";
    await virsh(lab, host, "qemu-monitor-command", vm, "--hmp", `qemu-io -d ${backend} "write -P 0 192M 32M"`);
    await onHost("mkdir", "-p", "/srv/fast", "/srv/tiny", "/srv/server");
    await onHost("mount", "-t", "tmpfs", "-o", "size=8M", "tmpfs", "/srv/tiny");
    // Its file system can be frozen, like that of a storage server that does not answer.
    await onHost("truncate", "-s", "400M", "/srv/fast/server");
    await run("mkfs.ext4", ["-q", `/proc/${lab.libvirtdPid(host)}/root/srv/fast/server`]);
    await onHost("mount", "-o", "loop", "/srv/fast/server", "/srv/server");
    for (const pool of ["fast", "tiny", "server"]) {
      await virsh(lab, host, "pool-define-as", pool, "dir", "--target", `/srv/${pool}`);
      await virsh(lab, host, "pool-start", pool);
    }
    // Larger than the disk.
    await onHost("truncate", "-s", "300M", "/srv/fast/device");
    device = await onHost("losetup", "--find", "--show", "/srv/fast/device");
  }, labBuildMs);

  afterAll(async () => {
    await world.close();
    await onHost("umount", "/srv/server").catch(() => undefined);
    if (device !== "") await onHost("losetup", "--detach", device).catch(() => undefined);
    await labDown({ name });
    rmSync(state, { recursive: true });
  });

  async function onHost(...words: readonly string[]): Promise<string> {
    const [file = "", ...args] = [...lab.machineCommand(host), ...words];
    return (await run(file, args)).stdout.trim();
  }

  const trunkline = (...args: readonly string[]): RunningCommand =>
    new RunningCommand([...args, "--json", "--lab", name, "--state", state]);
  const move = (to: string, ...args: readonly string[]): RunningCommand =>
    trunkline("disk", "move", vm, "vda", "--to", to, ...args);
  const reportOf = async (command: RunningCommand): Promise<DiskMoveReport> =>
    (await command.ended).json as DiskMoveReport;

  /** Images that the guest uses now, and after its next start. */
  async function images(disk = "vda"): Promise<readonly [live: string, stored: string]> {
    const pathIn = async (...args: readonly string[]): Promise<string> =>
      new RegExp(`^ *${disk} +(.+)$`, "m").exec(await virsh(lab, host, "domblklist", vm, ...args))?.[1] ?? "";
    return [await pathIn(), await pathIn("--inactive")];
  }

  const otherPool = async (): Promise<string> =>
    (await images())[0].startsWith("/srv/vms") ? "/srv/fast" : "/srv/vms";

  /** Ends the work with the guest running on this image, with all records that it had written before. */
  async function expectKept(work: () => Promise<string>): Promise<void> {
    const before = (await lab.guestStatus(vm))?.recordsWritten ?? Number.NaN;
    const path = await work();
    expect(await images()).toEqual([path, path]);
    if ((await virsh(lab, host, "domstate", vm)) === "shut off") await boot();
    await livingGuest(lab, vm);
    const status = await lab.guestStatus(vm, { verify: true });
    expect(status).toMatchObject({ memoryErrors: 0, diskVerifyErrors: 0, writeErrors: 0 });
    expect(status?.recordsWritten).toBeGreaterThan(before);
  }

  /** Runs `act` this time after the guest was paused for the switch. */
  async function atSwitch(lagMs: number, act: () => Promise<void>): Promise<() => Promise<void>> {
    let done: Promise<void> | undefined;
    const stop = await world.hypervisor(hostName(host)).watch((event) => {
      if (event.kind === "suspended") done ??= sleep(lagMs).then(act);
    }, never);
    return async () => {
      await until(async () => done !== undefined);
      await done;
      stop();
    };
  }

  /** On a busy machine, emulated guests sometimes hang before their kernel reads the disk. */
  async function boot(): Promise<void> {
    for (let attempt = 1; attempt <= 3; attempt += 1) {
      await virsh(lab, host, "start", vm);
      for (let seconds = 0; seconds < 60; seconds += 1) {
        if ((await lab.guestStatus(vm)) !== undefined) return;
        await sleep(1_000);
      }
      await virsh(lab, host, "destroy", vm);
    }
    throw new Error("the guest does not boot");
  }

  async function frozen(work: () => Promise<void>): Promise<void> {
    await onHost("fsfreeze", "--freeze", "/srv/server");
    try {
      await work();
    } finally {
      await onHost("fsfreeze", "--unfreeze", "/srv/server");
    }
  }

  /** libvirt 9.0 loses a running VM if it is killed while it ends a copy. Trunkline then waits for the end of QEMU. */
  async function endLostVm(): Promise<void> {
    if ((await virsh(lab, host, "domstate", vm)) === "shut off") await killEmulator();
  }

  /** Follows the advice of the command, if libvirt has missed the switch. */
  async function repairMissedSwitch(command: RunningCommand): Promise<void> {
    const isMissed = command.says(/missed the switch/).then(
      () => true,
      () => false,
    );
    if (!(await Promise.race([isMissed, command.ended.then(() => false)]))) return;
    await restart();
  }

  async function restart(): Promise<void> {
    await livingGuest(lab, vm);
    // The guest of the lab has no shutdown, but flushes each record.
    await virsh(lab, host, "destroy", vm);
    await boot();
  }

  /** Switches the VM to its copy without libvirt's knowledge. */
  async function switchInQemu(): Promise<void> {
    const jobs = await virsh(lab, host, "qemu-monitor-command", vm, "query-jobs");
    const id = /"id":"(copy-[^"]+)"/.exec(jobs)?.[1];
    await virsh(lab, host, "qemu-monitor-command", vm, JSON.stringify({ execute: "job-complete", arguments: { id } }));
    await until(async () => !(await virsh(lab, host, "dumpxml", vm)).includes("<mirror"));
  }

  async function awaitAlarm(words: string): Promise<void> {
    const service = await startService({ state, args: ["--lab", name] });
    const alarms = async () => JSON.stringify(await service.client.call("alarms.list", {}, service.asked()));
    try {
      await until(async () => (await alarms()).includes(words));
    } finally {
      await service.stopped();
    }
  }

  const killEmulator = async (): Promise<void> => {
    for (const pid of await lab.qemuPids(host, vm)) process.kill(pid, "SIGKILL");
  };

  /** Moves the disk to the other pool, and resolves when the controller has sent itself the signal. */
  async function dyingController(at: Pick<Death, "when" | "record" | "signal">) {
    const death: Death = { ...at, lab: name, state, move: { vm, disk: "vda", to: await otherPool() } };
    const script = fileURLToPath(new URL("testing/dying-controller.fixture.ts", import.meta.url));
    const flags = ["--no-warnings", "--conditions=source"];
    const child = spawn(process.execPath, [...flags, script, JSON.stringify(death)], { timeout: 200_000 });
    const ended = Promise.all([text(child.stdout), once(child, "exit")]).then(([printed]) => documentIn(printed));
    const [phase = "", path = ""] = String(await once(child.stderr, "data"))
      .trim()
      .split(" ");
    return { phase, path, ended, resume: () => child.kill("SIGCONT") };
  }

  async function settledByNextController(): Promise<DiskMoveReport> {
    const service = await startService({ state, args: ["--lab", name] });
    const newest = async (): Promise<DiskMoveReport | null | undefined> =>
      (await service.client.call("disk-moves.list", { query: { limit: 1 } }, service.asked())).items[0]?.report;
    try {
      await until(async () => (await newest()) !== null);
      return (await newest()) as DiskMoveReport;
    } finally {
      await service.stopped();
    }
  }

  test.each(diskContract)("$duty", async ({ check }) => {
    const id = vmId(await virsh(lab, host, "domuuid", vm));
    const harness = { world, host: hostName(host), vm: id, target: "vda", folder: "/srv/fast" };
    await expect(check(harness)).resolves.toBeUndefined();
  });

  test.each([
    ["another pool as raw file", async () => ["/srv/vms", "--format", "raw"]],
    ["a larger block device", async () => [device]],
    ["another pool as qcow2 file", async () => ["fast", "--format", "qcow2"]],
  ])("moves to %s", async (_, placeOf) => {
    await expectKept(async () => {
      const [to = "", ...args] = await placeOf();
      const report = await reportOf(move(to, ...args));
      expect([report.outcome, report.failure]).toEqual(["completed", null]);
      expect(report.measured?.pauseMs).toBeGreaterThanOrEqual(0);
      expect(report.uses).toBe(report.to.path);
      return report.to.path;
    });
  });

  test("moves alone if the VM has a second disk, and its old image is deleted only if no VM, image or silent host may need it", async () => {
    await virsh(lab, host, "vol-create-as", "fast", "data.qcow2", "16M", "--format", "qcow2");
    const disk = ["/srv/fast/data.qcow2", "vdb", "--subdriver", "qcow2"] as const;
    await virsh(lab, host, "attach-disk", vm, ...disk, "--persistent");
    const [first] = await images();
    const report = await reportOf(trunkline("disk", "move", vm, "vdb", "--to", "/srv/vms"));
    expect([report.outcome, report.uses]).toEqual(["completed", "/srv/vms/data.qcow2"]);
    expect(await images()).toEqual([first, first]);
    expect(await images("vdb")).toEqual([report.uses, report.uses]);

    const layer = ["-f", "qcow2", "-F", "qcow2", "-b", "/srv/fast/data.qcow2", "/srv/fast/layer.qcow2"];
    await onHost("qemu-img", "create", ...layer);
    const remove = async (id = report.moveId): Promise<unknown> =>
      (await trunkline("disk", "leftovers", "--remove", id).ended).json;
    const refusal = (reason: string): object => ({
      error: { code: "leftover.needed", message: expect.stringContaining(reason) as string },
    });
    expect(await remove()).toMatchObject(refusal("layer.qcow2"));
    await onHost("rm", "/srv/fast/layer.qcow2");
    await virsh(lab, host, "attach-disk", "app2", ...disk, "--config");
    expect(await remove()).toMatchObject(refusal("app2 on kvm1"));
    await virsh(lab, host, "detach-disk", "app2", "vdb", "--config");
    expect(await remove()).toMatchObject({ removed: true });
    await expect(onHost("ls", "/srv/fast/data.qcow2")).rejects.toThrow("No such file");

    // Other hosts can reach the image that this move leaves.
    const { moveId } = await reportOf(trunkline("disk", "move", vm, "vdb", "--to", "fast"));
    await lab.killLibvirtd("kvm3");
    const whileSilent = await remove(moveId);
    await lab.startLibvirtd("kvm3");
    expect(whileSilent).toMatchObject(refusal("kvm3 may use"));
    expect(await remove(moveId)).toMatchObject({ removed: true });
    await virsh(lab, host, "detach-disk", vm, "vdb", "--persistent");
  });

  test("is moved although the guest writes faster than the copy", async () => {
    await virsh(lab, host, "vol-create-as", "fast", "busy.raw", "8M", "--format", "raw");
    await virsh(lab, host, "attach-disk", vm, "/srv/fast/busy.raw", "vdb", "--live");
    const backend = "/machine/peripheral/virtio-disk1/virtio-backend";
    const command = trunkline("disk", "move", vm, "vdb", "--to", "/srv/vms", "--rate", "8M", "--deadline", "90");
    let pattern = 0;
    do {
      pattern = (pattern + 1) % 256;
      await virsh(lab, host, "qemu-monitor-command", vm, "--hmp", `qemu-io -d ${backend} "write -P ${pattern} 0 8M"`);
    } while (await Promise.race([command.ended.then(() => false), sleep(500, true)]));
    const { outcome, failure, to } = await reportOf(command);
    await virsh(lab, host, "detach-disk", vm, "vdb", "--live");
    expect([outcome, failure]).toEqual(["completed", null]);
    await onHost("qemu-io", "-r", "-U", "-f", "raw", "-c", `read -P ${pattern} 0 8M`, to.path);
  });

  /** The lab has no DRBD, so a loop device gets its name. */
  test("blocks a migration if it is a DRBD device", async () => {
    const [path, file] = [`/dev/drbd${process.pid}`, "/srv/fast/replicated"];
    await onHost("truncate", "-s", "4M", file);
    const loop = await onHost("losetup", "--find", "--show", file);
    try {
      await onHost("cp", "-a", loop, path);
      await virsh(lab, host, "attach-disk", vm, path, "vdb", "--live");
      const { checks } = (await trunkline("migrate", vm, "--to", "kvm2", "--dry-run").ended).json as MoveReport;
      await virsh(lab, host, "detach-disk", vm, "vdb", "--live");
      expect(checks.filter(({ rule }) => rule === "drbd")).toMatchObject([{ severity: "block", subject: "app1/vdb" }]);
    } finally {
      await onHost("rm", "-f", path);
      await onHost("losetup", "--detach", loop);
    }
  });

  test("is not moved if it has a snapshot, which a copy would lose", async () => {
    await virsh(lab, host, "snapshot-create-as", vm, "before");
    const report = await reportOf(move(await otherPool()));
    await virsh(lab, host, "snapshot-delete", vm, "before");
    expect(report.outcome).toBe("refused");
    expect(report.checks.filter(({ severity }) => severity === "block")).toMatchObject([{ rule: "disk-snapshots" }]);
  });

  test("becomes one image if it had a backing image", async () => {
    await virsh(lab, host, "snapshot-create-as", vm, "layer", "--disk-only", "--no-metadata");
    expect((await images())[0]).toContain(".layer");
    await expectKept(async () => {
      const report = await reportOf(move(await otherPool()));
      expect(report.outcome).toBe("completed");
      expect(await onHost("qemu-img", "info", "-U", report.to.path)).not.toContain("backing file");
      return report.to.path;
    });
  });

  test("is not moved if another VM can use it, even if a person accepts the check", async () => {
    await virsh(lab, host, "vol-create-as", "fast", "cluster.raw", "4M", "--format", "raw");
    const disk = ["attach-disk", vm, "/srv/fast/cluster.raw", "vdb", "--mode", "shareable", "--live"] as const;
    await virsh(lab, host, ...disk);
    const line = ["disk", "move", vm, "vdb", "--to", "/srv/vms", "--accept", "disk-shared"];
    const report = await reportOf(trunkline(...line));
    await virsh(lab, host, "detach-disk", vm, "vdb", "--live");
    expect(report.outcome).toBe("refused");
    expect(report.checks.filter(({ severity }) => severity === "block")).toMatchObject([{ rule: "disk-shared" }]);
  });

  test("stays on its image if the new pool fills up, and the unfinished image is removed", async () => {
    await expectKept(async () => {
      const [before] = await images();
      await lab.loadGuest(vm, { bufferMiB: 32, workingSetMiB: 1, rateMiBps: 1 });
      expect((await reportOf(move("tiny"))).outcome).toBe("refused");
      await onHost("dd", "if=/dev/zero", "of=/srv/tiny/other", "bs=1M", "count=8").catch(() => undefined);
      const report = await reportOf(move("tiny", "--accept", "disk-room"));
      expect(report.outcome).toBe("failed");
      expect(await onHost("ls", "/srv/tiny")).toBe("other");
      // A later balance would report the full pool.
      await onHost("rm", "/srv/tiny/other");
      await virsh(lab, host, "pool-refresh", "tiny");
      return before;
    });
  });

  test("is moved although the storage server does not answer for 20 s", async () => {
    await expectKept(async () => {
      const command = move("server", ...slow);
      await command.says(/copying/);
      await frozen(async () => {
        await sleep(20_000);
        await livingGuest(lab, vm);
      });
      const { outcome, to } = await reportOf(command);
      expect(outcome).toBe("completed");
      return to.path;
    });
    expect((await reportOf(move("/srv/vms"))).outcome).toBe("completed");
    await onHost("find", "/srv/server", "-name", "*.qcow2", "-delete");
  });

  test("stays on its image if the storage server no longer answers", async () => {
    await expectKept(async () => {
      const [before] = await images();
      const command = move("server", ...slow, "--deadline", "10");
      await command.says(/copying/);
      await frozen(async () => {
        await sleep(30_000);
        await livingGuest(lab, vm);
        expect(await images()).toEqual([before, before]);
      });
      const { outcome, failure } = await reportOf(command);
      expect([outcome, failure?.code]).toEqual(["failed", "move.deadline"]);
      return before;
    });
  });

  test("is moved although its new storage pool is stopped during the copy", async () => {
    await expectKept(async () => {
      const command = move("fast", ...slow);
      await command.says(/copying/);
      await virsh(lab, host, "pool-destroy", "fast");
      const { outcome, to } = await reportOf(command);
      await virsh(lab, host, "pool-start", "fast");
      expect(outcome).toBe("completed");
      return to.path;
    });
  });

  test("is moved off a storage pool that is full, and its paused guest can then continue", async () => {
    const layer = "/srv/server/layer.qcow2";
    const thin = ["--disk-only", "--no-metadata", "--diskspec", `vda,file=${layer}`];
    await virsh(lab, host, "snapshot-create-as", vm, "thin", ...thin);
    await expectKept(async () => {
      const service = await startService({ state, args: ["--lab", name] });
      const command = move("fast", "--rate", "50M");
      await command.says(/copying/);
      await onHost("dd", "if=/dev/zero", "of=/srv/server/other", "bs=64K").catch(() => undefined);
      await until(async () => (await virsh(lab, host, "domstate", vm, "--reason")).includes("I/O error"));
      const alarms = async () => await service.client.call("alarms.list", {}, service.asked());
      await until(async () => JSON.stringify(await alarms()).includes("storage-full"));
      const { outcome, to } = await reportOf(command);
      await service.stopped();
      expect([outcome, await virsh(lab, host, "domstate", vm)]).toEqual(["completed", "paused"]);
      await virsh(lab, host, "resume", vm);
      await onHost("rm", "/srv/server/other", layer);
      return to.path;
    });
  });

  test("is moved by a balance when its storage pool fills up", async () => {
    const [neighbour, image] = ["app2", "/srv/server/data.qcow2"];
    await virsh(lab, host, "vol-create-as", "server", "data.qcow2", "340M", "--format", "qcow2");
    await onHost("qemu-io", "-c", "write -P 7 0 330M", image);
    await virsh(lab, host, "attach-disk", neighbour, image, "vdb", "--subdriver", "qcow2", "--config");
    await virsh(lab, host, "start", neighbour);
    // Disks that were moved today stay where they are.
    const where = ["--lab", name, "--state", join(state, "balance")];
    const service = new RunningCommand(["serve", "--port", "0", ...where]);
    const balance = async (...args: readonly string[]): Promise<StoragePlan | undefined> =>
      (await new RunningCommand(["storage", "balance", "--json", ...where, ...args]).ended).json as StoragePlan;
    await until(async () => (await balance())?.moves?.length === 1);
    const applied = await balance("--apply");
    console.info(JSON.stringify(applied));
    expect(applied).toMatchObject({ moves: [{ vmName: neighbour, target: "vdb" }], problems: [] });
    await until(async () => !(await virsh(lab, host, "domblklist", neighbour, "--inactive")).includes(image));
    service.signal("SIGTERM");
    await service.ended;
    await virsh(lab, host, "destroy", neighbour);
  });

  test("stays on its image if the move is cancelled", async () => {
    await expectKept(async () => {
      const [before] = await images();
      const command = move(await otherPool(), ...slow);
      await command.says(/copying/);
      command.signal("SIGINT");
      expect((await reportOf(command)).outcome).toBe("cancelled");
      return before;
    });
  });

  test("is moved although libvirtd dies during the copy, and again at the switch", async () => {
    await expectKept(async () => {
      const command = move(await otherPool(), ...slow);
      await command.says(/copying/);
      await lab.killLibvirtd(host);
      await lab.startLibvirtd(host);
      const injected = await atSwitch(10, async () => await lab.killLibvirtd(host));
      await injected();
      await lab.startLibvirtd(host);
      await endLostVm();
      await repairMissedSwitch(command);
      const { outcome, uses, to, from } = await reportOf(command);
      expect([`completed ${to.path}`, `failed ${from.path}`]).toContain(`${outcome} ${uses}`);
      return uses ?? "";
    });
  });

  // Before the copy is ordered, the next controller ends the disk move instead of beginning it again.
  test.each([
    ["after", 1, "queued", "completed"],
    ["after", 2, "preparing", "failed"],
    ["before", 3, "preparing", "failed"],
    ["after", 3, "preparing", "failed"],
    ["before", 4, "copying", "completed"],
    ["after", 4, "copying", "completed"],
    ["after", 5, "switching", "completed"],
    ["before", 6, "proving", "completed"],
    ["after", 6, "proving", "completed"],
    ["before", 7, "proving", "completed"],
    ["after", 7, "proving", "completed"],
    ["before", 8, "completed", "completed"],
  ] as const)("is whole if the controller is killed %s record %i, %s", async (when, record, phase, outcome) => {
    await expectKept(async () => {
      const first = await dyingController({ when, record, signal: "SIGKILL" });
      expect([first.phase, await first.ended]).toEqual([phase, undefined]);
      const report = await settledByNextController();
      expect([report.outcome, await virsh(lab, host, "domstate", vm)]).toEqual([outcome, "running"]);
      return report.uses ?? "";
    });
  });

  test.each([
    [3, "failed"],
    [4, "failed"],
    [5, "failed"],
    [6, "completed"],
    [7, "completed"],
  ])("is whole if the controller, libvirtd and QEMU die after record %i", async (record, outcome) => {
    await expectKept(async () => {
      await (
        await dyingController({ when: "after", record, signal: "SIGKILL" })
      ).ended;
      await lab.killLibvirtd(host);
      await killEmulator();
      await lab.startLibvirtd(host);
      const report = await settledByNextController();
      expect(report.outcome).toBe(outcome);
      return report.uses ?? "";
    });
  });

  test("does not overwrite or remove a file that appears at its new path after the checks", async () => {
    await expectKept(async () => {
      const [before] = await images();
      const { path, resume, ended } = await dyingController({ when: "after", record: 2, signal: "SIGSTOP" });
      await onHost("sh", "-c", 'echo precious >"$1"', "sh", path);
      resume();
      expect(await ended).toMatchObject({ outcome: "failed", uses: before });
      expect(await onHost("cat", path)).toBe("precious");
      await onHost("rm", path);
      return before;
    });
  });

  test.each([
    ["during the copy", 4],
    ["after the switch", 6],
  ])(
    "is moved, and a person's change is kept, if virsh defines the VM with the old image %s",
    async (title, record) => {
      await expectKept(async () => {
        const file = join(state, "edited.xml");
        const stored = await virsh(lab, host, "dumpxml", vm, "--inactive");
        writeFileSync(file, stored.replace(/<\/uuid>(\s*<title>.*<\/title>)?/, `</uuid><title>${title}</title>`));
        const { path, resume, ended } = await dyingController({ when: "after", record, signal: "SIGSTOP" });
        await virsh(lab, host, "define", file);
        resume();
        expect(await ended).toMatchObject({ outcome: "completed", uses: path });
        expect(await virsh(lab, host, "desc", vm, "--title", "--config")).toBe(title);
        return path;
      });
    },
  );

  test("is whole if QEMU dies during the copy, and the unfinished image is removed", async () => {
    await expectKept(async () => {
      const [before] = await images();
      const command = move(await otherPool(), ...slow);
      await command.says(/copying/);
      await killEmulator();
      const report = await reportOf(command);
      expect(report.outcome).toBe("failed");
      await expect(onHost("ls", report.to.path)).rejects.toThrow("No such file");
      return before;
    });
  });

  test.each([0, 60, 160])("is whole if libvirtd and QEMU die %i ms after the pause for the switch", async (lagMs) => {
    const injected = await atSwitch(lagMs, async () => {
      await lab.killLibvirtd(host);
      await killEmulator();
    });
    const before = (await lab.guestStatus(vm))?.recordsWritten ?? Number.NaN;
    const command = move(await otherPool());
    await injected();
    await lab.startLibvirtd(host);
    const { outcome, uses } = await reportOf(command);
    expect(["completed", "failed"]).toContain(outcome);
    expect((await images())[1]).toBe(uses);
    await boot();
    const status = await lab.guestStatus(vm, { verify: true });
    expect(status?.diskVerifyErrors).toBe(0);
    expect(status?.recordsWritten).toBeGreaterThanOrEqual(before);
  });

  test.each([
    ["switches the VM to the copy", "--pivot"],
    ["aborts the copy", "--abort"],
  ])("is where the VM uses it if a person %s with virsh", async (_, how) => {
    await expectKept(async () => {
      const [before] = await images();
      const { path, resume, ended } = await dyingController({ when: "after", record: 4, signal: "SIGSTOP" });
      await until(async () => (await virsh(lab, host, "dumpxml", vm)).includes("ready='yes'"));
      await virsh(lab, host, "blockjob", vm, "vda", how);
      resume();
      const uses = how === "--pivot" ? path : before;
      expect(await ended).toMatchObject({ outcome: "failed", uses });
      return uses;
    });
  });

  /** libvirt is in this state if it dies between its order to QEMU and the record of that order. */
  test("continues on the new image if QEMU has switched and libvirt has missed it", async () => {
    await expectKept(async () => {
      const { path, ended } = await dyingController({ when: "after", record: 5, signal: "SIGKILL" });
      await ended;
      await virsh(lab, host, "suspend", vm);
      await switchInQemu();
      // The old image becomes outdated, and nothing shows this afterwards.
      await virsh(lab, host, "resume", vm);
      await livingGuest(lab, vm);
      await virsh(lab, host, "suspend", vm);
      expect(await settledByNextController()).toMatchObject({ outcome: "completed", uses: path });
      expect(await virsh(lab, host, "domstate", vm)).toBe("running");
      expect(await onHost("ls", "/var/lib/libvirt/qemu/save")).toBe("");
      return path;
    });
  });

  /** libvirt is in this state if it dies after QEMU has forgotten the job, and before it has stored its own state. */
  test("is moved after a restart if libvirt has missed the switch and still lists the copy", async () => {
    await expectKept(async () => {
      const { path, ended } = await dyingController({ when: "after", record: 5, signal: "SIGKILL" });
      await ended;
      await virsh(lab, host, "suspend", vm);
      const status = `/run/libvirt/qemu/${vm}.xml`;
      await onHost("cp", status, "/srv/fast/status.xml");
      await switchInQemu();
      await lab.killLibvirtd(host);
      await onHost("cp", "/srv/fast/status.xml", status);
      await lab.startLibvirtd(host);
      await awaitAlarm("start it again");
      expect([await virsh(lab, host, "domstate", vm), (await images())[1]]).toEqual(["running", path]);
      await restart();
      expect(await settledByNextController()).toMatchObject({ outcome: "completed", uses: path });
      return path;
    });
  });

  test("has the same data in incremental backups from before and after the move as in a full one", async () => {
    const backups = new Backups(lab, vm, "/srv/fast", state);
    for (const _ of ["full", "incremental"]) {
      await backups.add(host);
      await livingGuest(lab, vm);
    }
    expect((await reportOf(move(await otherPool()))).outcome).toBe("completed");
    await livingGuest(lab, vm);
    await virsh(lab, host, "suspend", vm);
    await backups.add(host);
    expect(await backups.equalsFull(host)).toEqual([false, false, true]);
    await virsh(lab, host, "resume", vm);
  });
});
