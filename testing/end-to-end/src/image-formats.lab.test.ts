/**
 * Copies images of every format that qemu-img creates, in all ways. Either the dry run refuses, or the VM starts with the
 * same data. qemu-img, stat and virsh confirm each result.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { labDown } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { CheckResult } from "@trunkline/model";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { labBuildMs, linuxHosts, releaseLab } from "./testing/release-lab.fixture.ts";
import { virsh } from "./testing/second-opinion.fixture.ts";

const name = `if${process.pid}`;
const [source, target] = ["kvm1", "kvm2"];
const [folder, otherFolder] = ["/var/lib/libvirt/images/own", "/var/lib/libvirt/images/other"];
const run = promisify(execFile);

const ways = ["live migration", "stopped migration", "live disk move", "stopped disk move"] as const;
type Way = (typeof ways)[number];

/** The ways that must be refused. All others must work. */
const live: readonly Way[] = ["live migration"];
const migrations: readonly Way[] = ["live migration", "stopped migration"];

const images: readonly (readonly [format: string, options: string, refused: readonly Way[]])[] = [
  ["raw", "preallocation=off", []],
  ["qcow2", "compat=1.1", []],
  ["qcow2", "compat=0.10", []],
  ["qcow2", "data_file=FILE.data", []],
  ["qcow2", "data_file=FILE.data,data_file_raw=on", []],
  ["qed", "table_size=4", []],
  ["qcow", "encryption=off", live],
  ["vdi", "static=off", live],
  ["vdi", "static=on", live],
  ["vpc", "subformat=dynamic", live],
  ["vpc", "subformat=fixed", live],
  ["vmdk", "subformat=monolithicSparse", live],
  ["vmdk", "subformat=streamOptimized", live],
  ["vmdk", "subformat=monolithicFlat", migrations],
  ["vmdk", "subformat=twoGbMaxExtentSparse", migrations],
  ["vmdk", "subformat=twoGbMaxExtentFlat", migrations],
  ["vhdx", "subformat=dynamic", live],
  ["parallels", "cluster_size=1M", live],
];

interface Answer {
  readonly outcome?: string;
  readonly checks?: readonly CheckResult[];
}

describe.runIf(process.getuid?.() === 0)("the copy of an image", { timeout: 300_000 }, () => {
  const state = mkdtempSync(join(tmpdir(), "tl-formats-"));
  let lab: Lab;
  let count = 0;

  async function sh(host: string, script: string): Promise<string> {
    const [file, ...args] = [...lab.machineCommand(host), "sh", "-ec", script];
    return (await run(file, args)).stdout.trim();
  }

  beforeAll(async () => {
    lab = await releaseLab({ name, topology: linuxHosts, folder: state });
    for (const vm of ["app1", "app2"]) await virsh(lab, source, "destroy", vm);
    for (const host of [source, target])
      await sh(host, `mkdir -p ${folder}; virsh pool-create-as own dir --target ${folder}`);
    await sh(source, `mkdir -p ${otherFolder}; virsh pool-create-as other dir --target ${otherFolder}`);
  }, labBuildMs);

  afterEach(async () => {
    const remove = `virsh destroy vm${count} || true; virsh undefine vm${count} || true`;
    await Promise.all([source, target].map(async (host) => await sh(host, remove)));
  });

  afterAll(async () => {
    await labDown({ name });
    rmSync(state, { recursive: true });
  });

  async function trunkline(...args: readonly string[]): Promise<Answer & { readonly text: string }> {
    const { json, stderr } = await new RunningCommand([...args, "--json", "--lab", name, "--state", state]).ended;
    return { ...(json as Answer), text: `${JSON.stringify(json)}\n${stderr}` };
  }

  /** Defines a VM whose disk has random data at its beginning and end. */
  async function define(format: string, options: string, settings = ""): Promise<{ vm: string; path: string }> {
    const vm = `vm${(count += 1)}`;
    const path = `${folder}/${vm}.${format}`;
    const driver = `<driver type="${format}" discard="unmap"/>`;
    const disk = `<disk type="file">${driver}<source file="${path}">${settings}</source><target dev="vda"/></disk>`;
    const xml = `<domain type="qemu"><name>${vm}</name><memory unit="MiB">32</memory><features><acpi/></features><os><type>hvm</type></os><devices>${disk}</devices></domain>`;
    await sh(
      source,
      `head -c 256k /dev/urandom >/tmp/data; truncate -s 15M /tmp/data; head -c 1M /dev/urandom >>/tmp/data
      qemu-img convert -f raw -O ${format} -o ${options.replace("FILE", path)} /tmp/data ${path}
      echo '${xml}' | virsh define /dev/stdin`,
    );
    return { vm, path };
  }

  const commandOf = (way: Way, vm: string): readonly string[] =>
    way.endsWith("migration")
      ? ["migrate", vm, "--to", target, "--copy-storage", "full", "--allow-offline"]
      : ["disk", "move", vm, "vda", "--to", "other"];
  const hostAfter = (way: Way): string => (way.endsWith("migration") ? target : source);

  async function diskOf(host: string, vm: string): Promise<{ path: string; format: string }> {
    const xml = await sh(host, `virsh dumpxml --inactive ${vm}`);
    const [, format = "", path = ""] = /<driver [^>]*type='(\w+)'.*?<source file='([^']+)'/s.exec(xml) ?? [];
    return { path, format };
  }

  async function dataOf(host: string, vm: string): Promise<string> {
    const { path, format } = await diskOf(host, vm);
    return await sh(host, `qemu-img convert -U -f ${format} -O raw ${path} /tmp/read; cksum </tmp/read`);
  }

  async function expectCopy(way: Way, vm: string, ...options: readonly string[]): Promise<void> {
    const { outcome, text } = await trunkline(...commandOf(way, vm), ...options);
    expect([outcome, text]).toEqual(["completed", text]);
  }

  async function followAdvice(vm: string, blocks: readonly CheckResult[]): Promise<void> {
    const advice = `trunkline disk move ${vm} vda --to ${folder} --format qcow2`;
    expect(blocks.map(({ fix }) => fix).join("\n")).toContain(advice);
    const { outcome, text } = await trunkline(...advice.split(" ").slice(1));
    expect([outcome, text]).toEqual(["completed", text]);
  }

  async function restart(host: string, vm: string): Promise<void> {
    await sh(host, `virsh destroy ${vm} || true; virsh start ${vm}`);
  }

  describe.each(images)("in the format %s with %s", (format, options, refused) => {
    test.for(ways)("arrives whole, or is refused by the dry run: %s", async (way, { skip }) => {
      const { vm, path } = await define(format, options).catch((error: unknown) => {
        skip(String(error).includes("unknown driver format"), "libvirt does not know this format");
        throw error;
      });
      await virsh(lab, source, "start", vm);
      if (way.startsWith("stopped")) await virsh(lab, source, "destroy", vm);
      const data = await dataOf(source, vm);
      const { checks = [], text } = await trunkline(...commandOf(way, vm), "--dry-run");
      const blocks = checks.filter(({ severity }) => severity === "block");
      expect([blocks.length > 0, text]).toEqual([refused.includes(way), text]);
      if (blocks.length > 0) await followAdvice(vm, blocks);
      await expectCopy(way, vm);
      // The copy must not need any file of the old image.
      await sh(source, `rm ${folder}/${vm}[.-]*`);
      await restart(hostAfter(way), vm);
      expect([path, await dataOf(hostAfter(way), vm)]).toEqual([path, data]);
    });
  });

  describe.each(ways)("keeps its properties: %s", (way) => {
    test.each([
      ["raw", "preallocation=off"],
      ["qcow2", "cluster_size=2M,lazy_refcounts=on,extended_l2=on,refcount_bits=8,compression_type=zstd"],
    ])("owner, mode, preallocation and options of %s", async (format, options) => {
      const { vm, path } = await define(format, options, '<seclabel model="dac" relabel="no"/>');
      await sh(source, `chown libvirt-qemu:kvm ${path}; chmod 640 ${path}; fallocate -n -l 32M ${path}`);
      const propertiesOn = async (host: string): Promise<string> => {
        const disk = await diskOf(host, vm);
        const header = `qemu-img info -U -f ${format} ${disk.path} | grep -E 'cluster|refcount|extended|compression' || true`;
        return await sh(
          host,
          `stat -c '%U %G %a' ${disk.path}; [ $(du -m ${disk.path} | cut -f 1) -ge 16 ]; ${header}`,
        );
      };
      const before = await propertiesOn(source);
      if (way.startsWith("live")) await virsh(lab, source, "start", vm);
      await expectCopy(way, vm);
      await restart(hostAfter(way), vm);
      expect(await propertiesOn(hostAfter(way))).toBe(before);
    });
  });

  test("to a target that cannot store the definition is refused, and never locks the VM", async () => {
    const { vm } = await define("qcow2", "compat=1.1");
    const definitions = "/etc/libvirt/qemu";
    await sh(target, `mount --bind ${definitions} ${definitions}; mount -o remount,bind,ro ${definitions}`);
    let fix = "";
    try {
      const refused = await trunkline(...commandOf("stopped migration", vm));
      expect([refused.outcome, refused.text]).toEqual(["refused", expect.stringContaining("read-only")]);
      const failed = await trunkline(...commandOf("stopped migration", vm), "--accept", "host-space");
      expect([failed.outcome, failed.text]).toEqual(["failed", expect.stringContaining("a definition remains")]);
      fix = /virsh dumpxml [^"]+/.exec(failed.text)?.[0] ?? "";
      const started = await trunkline("vm", "start", vm);
      expect([await sh(source, `virsh domstate ${vm}`), started.text]).toEqual(["running", started.text]);
    } finally {
      await sh(target, `umount ${definitions}`);
    }
    await sh(target, fix);
    expect(await sh(target, "virsh list --all --name")).not.toContain(vm);
  });
});
