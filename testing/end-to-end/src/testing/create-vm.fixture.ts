/** Creates a generated VM with virsh and the tools of QEMU. The VMs have no operating system. */
import type { Lab } from "@trunkline/lab";
import { until } from "./faults.fixture.ts";
import { folders } from "./generated-vms.fixture.ts";
import type { GeneratedVm } from "./generated-vms.fixture.ts";
import { runOn } from "./machines.fixture.ts";

export const cephMonitor = "192.168.10.9";
export const secrets = { ceph: "c0ffee00-0000-4000-8000-000000000001", luks: "c0ffee00-0000-4000-8000-000000000002" };
export const luksPassword = "whole-vm";
export const variableName = "Installed";

const sectorBytes = 512;
const diskBytes = 8 * 2 ** 20;

/** x86 code that writes "sleep type 1 (S3), enable" to ACPI's PM1a control register, which SeaBIOS puts at port 0x604. */
const sleepingBootSector = Buffer.concat([
  // mov ax, 0x2400; mov dx, 0x604; out dx, ax; hlt; jmp back to hlt
  Buffer.from(["b80024", "ba0406", "ef", "f4", "ebfd"].join(""), "hex"),
  Buffer.alloc(sectorBytes - 12),
  Buffer.from("55aa", "hex"),
]);

/** Appends a variable, as an installer does for its boot entry. The layout is from EDK II's VariableFormat.h. */
function withVariable(flash: Buffer): { readonly offset: number; readonly variable: Buffer } {
  const [volumeHeaderLengthAt, storeHeaderBytes, headerBytes, startId] = [48, 28, 60, 0x55aa];
  let offset = flash.readUInt16LE(volumeHeaderLengthAt) + storeHeaderBytes;
  while (flash.readUInt16LE(offset) === startId)
    offset =
      Math.ceil((offset + headerBytes + flash.readUInt32LE(offset + 36) + flash.readUInt32LE(offset + 40)) / 4) * 4;
  const [name, value] = [Buffer.from(`${variableName}\0`, "utf16le"), Buffer.from("boot entry")];
  const header = Buffer.alloc(headerBytes);
  const [added, nonVolatileForBootAndRuntime] = [0x3f, 7];
  header.writeUInt16LE(startId, 0);
  header.writeUInt8(added, 2);
  header.writeUInt32LE(nonVolatileForBootAndRuntime, 4);
  header.writeUInt32LE(name.length, 36);
  header.writeUInt32LE(value.length, 40);
  header.write("a vendor's GUID.", 44);
  return { offset, variable: Buffer.concat([header, name, value]) };
}

export const fileDisk = (target: string, file: string): string =>
  `<disk type="file"><driver name="qemu" type="qcow2"/><source file="${file}"/><target dev="${target}" bus="virtio"/></disk>`;

function firstDisk(vm: GeneratedVm): string {
  const format = vm.image === "raw" || vm.image === "luks" ? "raw" : "qcow2";
  const encryption =
    vm.image === "luks"
      ? `<encryption format="luks"><secret type="passphrase" uuid="${secrets.luks}"/></encryption>`
      : "";
  const auth = `<auth username="libvirt"><secret type="ceph" uuid="${secrets.ceph}"/></auth>`;
  const [type, source] = {
    file: ["file", `<source file="${folders[vm.sharing]}/${vm.name}-disk">${encryption}</source>`],
    volume: ["volume", `<source pool="${vm.sharing}" volume="${vm.name}-disk">${encryption}</source>`],
    rbd: ["network", `<source protocol="rbd" name="vms/${vm.name}-disk"><host name="${cephMonitor}"/>${auth}</source>`],
  }[vm.source];
  return `<disk type="${type}"><driver name="qemu" type="${format}"/>${source}<target dev="vda" bus="virtio"/></disk>`;
}

function domainXml(vm: GeneratedVm): string {
  const isUefi = vm.firmware === "uefi";
  const devices = [
    firstDisk(vm),
    vm.isRenamed === true
      ? '<interface type="bridge"><source bridge="br0"/><model type="virtio"/><rom enabled="no"/></interface>'
      : "",
    vm.medium === "none"
      ? ""
      : `<disk type="file" device="cdrom"><source file="${folders[vm.medium]}/${vm.name}-medium"/>
          <target dev="${isUefi ? 'sda" bus="sata' : 'hda" bus="ide'}"/><readonly/></disk>`,
    vm.hasTpm ? '<tpm model="tpm-tis"><backend type="emulator" version="2.0"/></tpm>' : "",
    isUefi
      ? '<controller type="pci" model="pcie-root"/>' + '<controller type="pci" model="pcie-root-port"/>'.repeat(3)
      : "",
    '<controller type="usb" model="none"/><memballoon model="none"/>',
  ];
  return `<domain type="qemu"><name>${vm.name}</name><memory unit="MiB">${isUefi ? 128 : 64}</memory>
    <os${isUefi ? ' firmware="efi"' : ""}><type arch="x86_64" machine="${isUefi ? "q35" : "pc"}">hvm</type></os>
    <features><acpi/><apic/></features><pm><suspend-to-mem enabled="yes"/></pm>
    <devices><emulator>/usr/bin/qemu-system-x86_64</emulator>${devices.join("")}</devices></domain>`;
}

function imageCommands(vm: GeneratedVm, bytes: number): string {
  const file = `${folders[vm.sharing]}/${vm.name}-disk`;
  const base = `${folders[vm.baseSharing]}/${vm.name}-base`;
  return {
    qcow2: `qemu-img create -f qcow2 ${file} ${bytes}`,
    preallocated: `qemu-img create -f qcow2 -o preallocation=metadata ${file} ${bytes}`,
    raw: `truncate -s ${bytes} ${file}`,
    clone: `qemu-img create -f qcow2 ${base} ${bytes}; qemu-io -c 'write -P 1 6M 64k' ${base}
      qemu-img create -f qcow2 -F qcow2 -b ${base} ${file}`,
    // qemu-img sometimes fails to time its key derivation.
    luks: `for try in 1 2 3 4 5; do
      qemu-img create -f luks --object secret,id=key,data=${luksPassword} -o key-secret=key,iter-time=10 ${file} ${bytes} && break
      done`,
  }[vm.image];
}

export async function createVm(lab: Lab, host: string, vm: GeneratedVm): Promise<void> {
  const { name } = vm;
  const shell = async (script: string): Promise<string> => await runOn(lab, host, "sh", "-ec", script);
  const rbd = async (...words: readonly string[]): Promise<string> =>
    await runOn(lab, "adm", "rbd", "--conf", "/srv/ceph/ceph.conf", ...words);
  /** Writes through the device of the VM, as its guest would. */
  const write = (disk: number, what: string): string =>
    ["write " + what, "flush"]
      .map((command) => `qemu-io -d /machine/peripheral/virtio-disk${disk}/virtio-backend "${command}"`)
      .map((command) => `virsh qemu-monitor-command ${name} --hmp '${command}'`)
      .join("\n");

  const bytes = diskBytes + (vm.isOdd ? sectorBytes : 0);
  if (vm.source === "rbd") await rbd("create", "--size", `${bytes}B`, `vms/${name}-disk`);
  else await shell(imageCommands(vm, bytes));
  await shell(`
    ${vm.medium === "none" ? "" : `head -c 64k /dev/urandom >${folders[vm.medium]}/${name}-medium`}
    ${vm.source === "volume" ? `for try in 1 2 3 4 5; do virsh pool-refresh ${vm.sharing} && break; done` : ""}
    echo '${domainXml(vm)}' | virsh define /dev/stdin
    virsh start ${name} --paused
    echo ${sleepingBootSector.toString("base64")} | base64 -d >/tmp/${name}-sector
    ${vm.state === "sleeping" ? write(0, `-s /tmp/${name}-sector 0 ${sectorBytes}`) : ""}
    ${write(0, `-P 2 ${bytes - sectorBytes} ${sectorBytes}`)}`);

  const variables = `/var/lib/libvirt/qemu/nvram/${name}_VARS.fd`;
  if (vm.firmware === "uefi" || vm.snapshot !== "none") {
    await shell(`virsh destroy ${name}`);
    if (vm.firmware === "uefi") {
      const { offset, variable } = withVariable(Buffer.from(await shell(`base64 ${variables}`), "base64"));
      await shell(
        `echo ${variable.toString("base64")} | base64 -d | dd of=${variables} bs=1 seek=${offset} conv=notrunc`,
      );
    }
    if (vm.snapshot === "internal") await shell(`virsh snapshot-create-as ${name} before-upgrade`);
    if (vm.snapshot === "external") await shell(`virsh snapshot-create-as ${name} before-upgrade --disk-only`);
    if (vm.snapshot === "image" && vm.source === "rbd") await rbd("snap", "create", `vms/${name}-disk@by-hand`);
    else if (vm.snapshot === "image") await shell(`qemu-img snapshot -c by-hand ${folders[vm.sharing]}/${name}-disk`);
    await shell(`virsh start ${name} --paused`);
  }

  const plugged = `${folders.shared}/${name}-plugged`;
  await shell(write(0, "-P 3 1M 64k"));
  if (vm.hotPlug !== "none")
    await shell(`qemu-img create -f qcow2 ${plugged} ${diskBytes}
      echo '${fileDisk("vdb", plugged)}' | virsh attach-device ${name} /dev/stdin --live ${vm.hotPlug === "stored" ? "--config" : ""}
      ${write(1, "-P 4 1M 64k")}`);
}

/** Takes the paused VM that `createVm` left to its generated state. */
export async function enterState(lab: Lab, host: string, { name, state }: GeneratedVm): Promise<void> {
  const command = {
    running: "resume",
    sleeping: "resume",
    paused: "domstate",
    stopped: "destroy",
    saved: "managedsave",
  };
  await runOn(lab, host, "virsh", command[state], name);
  if (state === "sleeping")
    await until(async () => (await runOn(lab, host, "virsh", "domstate", name)) === "pmsuspended");
}
