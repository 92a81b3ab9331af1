import type { PacketError } from "../errors.ts";

export interface CapturedPacket {
  /** Since 1970, UTC. */
  readonly timestampNs: bigint;
  /** LINKTYPE_ number from tcpdump.org. */
  readonly linkType: number;
  readonly bytes: Uint8Array;
  /** Length on the wire. Larger than `bytes` if the capture truncated the packet. */
  readonly originalBytes: number;
}

/** The packets of one chunk. After a problem, the rest of the capture cannot be read. */
export interface CaptureProgress {
  readonly packets: readonly CapturedPacket[];
  readonly problem: PacketError | undefined;
}

export const ethernetLinkType = 1;
export const linuxCookedLinkTypes: Readonly<Partial<Record<number, 1 | 2>>> = { 113: 1, 276: 2 };

/** The result of one read. `takenBytes` is 0 if the reader needs a larger block first. */
export interface CaptureUnit {
  readonly takenBytes: number;
  readonly packet?: CapturedPacket;
}

export interface CaptureFormat {
  readonly neededBytes: number;
  read(bytes: Uint8Array): CaptureUnit | PacketError;
}
