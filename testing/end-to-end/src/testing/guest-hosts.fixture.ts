/**
 * Two hosts as QEMU guests, each with its own kernel, systemd and a watchdog device, which namespaces cannot provide.
 * They share SCSI disks: one for the leases, and one for each VM. Their network is in a namespace of its own.
 */
import { execFile, spawn } from "node:child_process";
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import {
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

export const guestHosts = ["h1", "h2"] as const;
export type GuestHost = (typeof guestHosts)[number];
export const guestVms = ["vm1", "vm2"] as const;
export type GuestVm = (typeof guestVms)[number];

export interface GuestHardware {
  /** Host with Intel's TCO watchdog. Others have an i6300esb. */
  readonly intelHost?: GuestHost;
  /** Sector size of the disk for the leases. */
  readonly sectorBytes: 512 | 4_096;
  /** sanlock is not installed yet. */
  readonly lacksSanlock?: true;
}

const machines = {
  i6300esb: ["-machine", "pc", "-device", "i6300esb"],
  iTCO_wdt: ["-machine", "q35", "-global", "ICH9-LPC.noreboot=false"],
} as const;

const disks = ["leases", ...guestVms] as const;
const wwnOf = (disk: (typeof disks)[number]): string => `0x500000000000830${disks.indexOf(disk)}`;
const pathOf = (disk: (typeof disks)[number]): string => `/dev/disk/by-id/wwn-${wwnOf(disk)}`;
export const leasePath = pathOf("leases");

/** Time that a server spends in its firmware after a reset. QEMU's firmware needs less than a second. */
const firmwareMs = 45_000;
const commandMs = 240_000;
const run = promisify(execFile);

export class GuestHosts {
  readonly folder = mkdtempSync(join(tmpdir(), "tl-guest-hosts-"));
  /** Times of `performance.now()` at which watchdogs have reset their hosts. */
  readonly resets: { readonly host: GuestHost; readonly atMs: number }[] = [];
  readonly #image: string;
  readonly #hardware: GuestHardware;
  readonly #namespace = `tl-guests${process.pid}`;
  readonly #machines = new Map<GuestHost, ChildProcessWithoutNullStreams>();
  readonly #boots = new Map<GuestHost, NodeJS.Timeout>();
  readonly #withoutStorage = new Set<GuestHost>();

  private constructor(image: string, hardware: GuestHardware) {
    this.#hardware = hardware;
    this.#image = image;
  }

  /** Builds the image of the hosts if it is not cached, which takes some minutes. */
  static async create(hardware: GuestHardware): Promise<GuestHosts> {
    const script = fileURLToPath(new URL("./guest-hosts-image.sh", import.meta.url));
    const cache = process.env["TRUNKLINE_RELEASES"] ?? "/var/cache/trunkline/releases";
    const image = join(
      cache,
      `guest-hosts-${createHash("sha256").update(readFileSync(script)).digest("hex").slice(0, 8)}`,
    );
    mkdirSync(cache, { recursive: true });
    const alone = ["--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];
    if (!existsSync(image))
      await run("unshare", [...alone, "bash", script, join(cache, "guest-hosts"), image], { maxBuffer: 2 ** 26 });
    return new GuestHosts(image, hardware);
  }

  async up(): Promise<void> {
    await run("ip", ["netns", "add", this.#namespace]);
    await this.#ip("link add lan up type bridge");
    await this.#ip("address add 10.83.0.254/24 dev lan");
    for (const disk of disks) {
      writeFileSync(this.#file(disk), disk === "leases" ? "" : startCounter());
      truncateSync(this.#file(disk), disk === "leases" ? 2 ** 24 : 2 ** 21);
    }
    const login = `Host *
  User root
  IdentityFile ${join(this.#image, "key")}
  UserKnownHostsFile ${join(this.#image, "known_hosts")}
  KexAlgorithms curve25519-sha256
  ProxyCommand ip netns exec ${this.#namespace} busybox nc %h 22
${guestHosts.map((host) => `Host ${host}\n  HostName ${addressOf(host)}\n`).join("")}`;
    writeFileSync(this.#file("ssh_config"), login);
    writeFileSync(this.#file("ssh"), `#!/bin/sh\nexec /usr/bin/ssh -F ${this.#file("ssh_config")} "$@"\n`, {
      mode: 0o700,
    });
    const system = join(this.#image, this.#hardware.lacksSanlock === true ? "disk" : "disk-sanlock");
    for (const host of guestHosts) {
      await this.#ip(`tuntap add ${host} mode tap`);
      await this.#ip(`link set ${host} master lan up`);
      await run("qemu-img", ["create", "-f", "qcow2", "-F", "raw", "-b", system, this.#file(host)]);
      this.turnOn(host);
    }
  }

  async down(): Promise<void> {
    for (const host of guestHosts) await this.cutPower(host);
    await run("ip", ["netns", "delete", this.#namespace]).catch(() => undefined);
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** A controller reaches these hosts if `folder`, which has an `ssh` for them, is first in its PATH. */
  inventory(): unknown {
    const hosts = guestHosts.map((name) => ({
      name,
      uri: `qemu+ssh://${name}/system?proxy=netcat`,
      migration: { address: addressOf(name) },
    }));
    return { hosts };
  }

  turnOn(host: GuestHost): void {
    const number = guestHosts.indexOf(host) + 1;
    const id = `${"0".repeat(28)}830${number}`;
    const { sectorBytes } = this.#hardware;
    const sectors = `,logical_block_size=${sectorBytes},physical_block_size=${sectorBytes}`;
    const options = [
      ["-nodefaults", "-display", "none", "-qmp", "stdio", "-serial", `file:${this.#file(`${host}.console`)}`],
      ["-accel", "tcg", "-m", "768", "-uuid", `83000000-0000-4000-8000-00000000000${number}`],
      ["-kernel", join(this.#image, "vmlinuz"), "-initrd", join(this.#image, "initramfs")],
      // With random addresses, QEMU translates a program again at each start.
      ["-append", `console=ttyS0 quiet norandmaps mitigations=off systemd.hostname=${host} systemd.machine_id=${id}`],
      ["-drive", `file=${this.#file(host)},if=virtio,cache=unsafe`],
      ["-nic", `tap,ifname=${host},script=no,downscript=no,model=virtio-net-pci,mac=52:54:00:83:00:0${number}`],
      [
        ...machines[host === this.#hardware.intelHost ? "iTCO_wdt" : "i6300esb"],
        "-action",
        "watchdog=none",
        "-device",
        "virtio-scsi-pci",
      ],
      ...disks.map((disk) => [
        "-drive",
        `file=${this.#file(disk)},id=${disk},format=raw,if=none,file.locking=off`,
        "-device",
        `scsi-hd,drive=${disk},wwn=${wwnOf(disk)}${disk === "leases" ? sectors : ""}`,
      ]),
    ];
    // Linux gives each session its share of a busy processor, and the hosts must answer within seconds.
    const prefix = ["ip", "netns", "exec", this.#namespace, "setpriv", "--pdeathsig", "KILL"];
    const machine = spawn("setsid", [...prefix, "qemu-system-x86_64", ...options.flat()]);
    machine.stderr.pipe(process.stderr);
    machine.stdin.on("error", () => undefined);
    this.#machines.set(host, machine);
    this.#sendQmp(host, "qmp_capabilities");
    if (this.#withoutStorage.has(host)) this.setStorage(host, false);
    createInterface(machine.stdout).on("line", (line) => {
      if (line.includes('"error"')) process.stderr.write(`QEMU of ${host}: ${line}\n`);
      if (!line.includes('"event": "WATCHDOG"') || this.#machines.get(host) !== machine) return;
      this.resets.push({ host, atMs: performance.now() });
      // QEMU's own reset would first complete the writes that wait for the lost storage, and so renew the lease.
      void this.cutPower(host);
      this.#boots.set(
        host,
        setTimeout(() => this.turnOn(host), firmwareMs),
      );
    });
  }

  async cutPower(host: GuestHost): Promise<void> {
    clearTimeout(this.#boots.get(host));
    const machine = this.#machines.get(host);
    this.#machines.delete(host);
    if (machine?.kill("SIGKILL") === true) await once(machine, "exit");
  }

  /** Without storage, requests to the shared disks wait, as with a lost SAN or a hard NFS mount. */
  setStorage(host: GuestHost, isThere: boolean): void {
    if (isThere) this.#withoutStorage.delete(host);
    else this.#withoutStorage.add(host);
    const unlimited = { bps_rd: 0, bps_wr: 0, iops: 0, iops_rd: 0, iops_wr: 0 };
    for (const device of disks)
      this.#sendQmp(host, "block_set_io_throttle", { device, bps: isThere ? 0 : 1, ...unlimited });
  }

  async setNetwork(host: GuestHost, isThere: boolean): Promise<void> {
    await this.#ip(`link set ${host} ${isThere ? "master lan" : "nomaster"}`);
  }

  /** Runs a script as root on the host. @returns its standard output. */
  async on(host: GuestHost, script: string): Promise<string> {
    const { stdout } = await run(this.#file("ssh"), ["-o", "ConnectTimeout=30", host, script], { timeout: commandMs });
    return stdout.trim();
  }

  async startVm(vm: GuestVm, host: GuestHost): Promise<void> {
    const xml = `<domain type="qemu"><name>${vm}</name><memory unit="MiB">16</memory>
<os><type arch="x86_64" machine="pc">hvm</type></os>
<devices><disk type="block" device="disk"><driver name="qemu" type="raw" cache="none"/><source dev="${pathOf(vm)}"/>
<target dev="vda" bus="virtio"/></disk><controller type="usb" model="none"/><memballoon model="none"/></devices></domain>`;
    await this.on(host, `echo '${xml}' >/run/vm.xml && virsh "define /run/vm.xml; start ${vm}"`);
  }

  /** Number of times that the guest of the VM has booted, on any host. */
  startsOf(vm: GuestVm): number {
    return readFileSync(this.#file(vm)).readUInt16LE(512);
  }

  /** The sector that the host writes when it renews its lease. */
  leaseRecordOf(host: GuestHost): Buffer {
    const record = Buffer.alloc(512);
    const disk = openSync(this.#file("leases"), "r");
    readSync(disk, record, { position: guestHosts.indexOf(host) * this.#hardware.sectorBytes });
    closeSync(disk);
    return record;
  }

  #sendQmp(host: GuestHost, execute: string, given: object = {}): void {
    this.#machines.get(host)?.stdin.write(`${JSON.stringify({ execute, arguments: given })}\n`);
  }

  async #ip(words: string): Promise<void> {
    await run("ip", ["-n", this.#namespace, ...words.split(" ")]);
  }

  #file(name: string): string {
    return join(this.folder, name);
  }
}

const addressOf = (host: GuestHost): string => `10.83.0.${guestHosts.indexOf(host) + 1}`;

/** A boot sector that counts its starts in the next sector and halts. A real guest would be emulated twice. */
function startCounter(): Buffer {
  const code = [
    "31c0 8ec0 bb007e", // es:bx = 0:7e00, the buffer
    "b90200 30f6", // cylinder 0, sector 2, head 0 of the boot disk
    "b80102 cd13", // read one sector
    "26ff07", // increment the first word of the buffer
    "b80103 cd13", // write one sector
    "fa f4 ebfd", // halt without interrupts
  ];
  const sector = Buffer.alloc(512);
  sector.write(code.join("").replaceAll(" ", ""), "hex");
  sector.writeUInt16BE(0x55_aa, 510);
  return sector;
}
