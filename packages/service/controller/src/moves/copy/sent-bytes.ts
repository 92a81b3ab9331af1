import type { DiskCopy, TransferFigures } from "@trunkline/model";
import type { TransferProgress } from "@trunkline/ports";

/** Bytes that the migration has sent, including copied disks. */
export const sentBytes = ({ memorySentBytes, disks, diskSentBytes }: TransferProgress): number =>
  memorySentBytes + (diskSentBytes ?? (disks === undefined ? 0 : disks.totalBytes - disks.remainingBytes));

/** libvirt reports the full size of a copied disk, but empty parts were not sent. It knows nothing of a relay. */
export function onLinks(
  figures: TransferFigures,
  disks: readonly DiskCopy[] = [],
  relayedBytes?: number,
): TransferFigures {
  if (relayedBytes !== undefined) return { ...figures, bytesSent: relayedBytes };
  const emptyBytes = disks.reduce((sum, disk) => sum + Math.max(0, disk.capacityBytes - disk.allocatedBytes), 0);
  const { bytesSent } = figures;
  return bytesSent === undefined || bytesSent < emptyBytes
    ? figures
    : { ...figures, bytesSent: bytesSent - emptyBytes };
}
