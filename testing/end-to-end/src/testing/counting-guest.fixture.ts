/**
 * A guest of one boot sector, which runs well under two emulators. At each tick of its timer it writes the number N to
 * sector N of its first disk, so a lost write leaves a gap.
 */
const sectorBytes = 512;

const code = [
  "31c0 8ed8 fb", // xor ax,ax; mov ds,ax; sti
  "ff06287c a1287c a30080", // next: increment the sector of the request, and copy it to the buffer at 0x8000
  "be207c b80043 cd13", // write the request at 0x7c20 with the BIOS (INT 13h, AH=43h)
  "f4 ebeb 000000000000", // hlt; jmp next
  "1000 0100 00800000", // the request: its length, one sector, the buffer; the sector follows
];

const bootSector = Buffer.alloc(sectorBytes);
bootSector.write(code.join("").replaceAll(" ", ""), "hex");
bootSector.write("55aa", sectorBytes - 2, "hex");

/** A command that writes the guest to a raw image or device, which must be empty. */
export const installCountingGuest = (path: string): string =>
  `echo ${bootSector.toString("base64")} | base64 -d | dd of=${path} conv=notrunc,fsync status=none`;

export const countingGuestXml = (name: string, device: string): string =>
  `<domain type="qemu"><name>${name}</name><memory unit="MiB">32</memory><os><type machine="pc">hvm</type></os>
<devices><disk type="block" device="disk"><driver name="qemu" type="raw" cache="none"/><source dev="${device}"/>
<target dev="vda" bus="virtio"/></disk><controller type="usb" model="none"/></devices></domain>`;

export interface CountedDisk {
  /** Number of sectors that have their number, up to the first one that lacks it. */
  readonly records: number;
  /** False after a gap, and if the disk shows data that the guest never wrote. */
  readonly isRestEmpty: boolean;
}

export function readCountedDisk(disk: Buffer): CountedDisk {
  let next = 1;
  while ((next + 1) * sectorBytes <= disk.length && disk.readUInt16LE(next * sectorBytes) === next) next += 1;
  return { records: next - 1, isRestEmpty: disk.subarray(next * sectorBytes).every((byte) => byte === 0) };
}
