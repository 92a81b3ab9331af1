/**
 * Copies images of stopped VMs on their host, or from one host to another. A copy continues without the controller, and
 * ends when the host restarts. Until it is ended, no VM can open the old image, nor the new one once that is complete.
 */
import type { Known } from "@trunkline/migration";
import type { OfflineCopy } from "@trunkline/model";
import type { DiskImageRef } from "../disk-jobs.ts";

export interface ImageCopies {
  /** Unknown, with the reason, if the host cannot do its part of a copy. Changes nothing. */
  canCopyImage(part: ImageCopyPart, signal: AbortSignal): Promise<Known<true>>;
  /**
   * Returns before the copy is complete. The new image must exist, and be empty if it is a file.
   * @throws host.failed if a copy with this ID was started or ended before; host.unreachable.
   */
  startImageCopy(order: ImageCopyOrder, signal: AbortSignal): Promise<void>;
  imageCopy(id: string, signal: AbortSignal): Promise<Known<ImageCopyState>>;
  /** Resolves when both images are unlocked. The new image stays. @throws host.failed, host.unreachable. */
  endImageCopy(id: string, signal: AbortSignal): Promise<void>;
}

export interface ImageCopySource extends OfflineCopy {
  readonly from: DiskImageRef;
}

export interface ImageCopyPart {
  /** Absent: the host receives the image from another one. */
  readonly source?: ImageCopySource;
  readonly isEncrypted?: boolean;
}

export type ImageCopyOrder = {
  readonly id: string;
  /** The host ends the copy after this time without a status request. Default: no limit. */
  readonly leaseMs?: number;
} & (LocalCopy | Sending | Receiving | Holding);

interface Writing extends ImageCopySource {
  /** The new image reads as zeros, so the copy leaves out the empty parts. */
  readonly isZeroed: boolean;
  /** Counts only the data, not the empty parts. */
  readonly rateBps?: number | undefined;
}

interface LocalCopy extends Writing {
  readonly role: "copy";
  readonly to: DiskImageRef;
}

interface BetweenHosts {
  /** Address of the receiving host. */
  readonly address: string;
  /** Hexadecimal key that encrypts the data and proves both ends. */
  readonly key: string;
  /** Only for the method `file`: the length of the file. */
  readonly fileBytes?: number | undefined;
}

interface Sending extends Writing, BetweenHosts {
  readonly role: "send";
  readonly port: number;
}

interface Receiving extends BetweenHosts {
  readonly role: "receive";
  readonly to: DiskImageRef;
  /** The host listens at the first free port from `from` to `to`, which may be the lower one. */
  readonly ports: { readonly from: number; readonly to: number };
}

/** Only locks the image, which travels in another way. */
interface Holding {
  readonly role: "hold";
  readonly from: DiskImageRef;
}

export type ImageCopyState =
  /** A receiving host reports its port as soon as it listens, and no ratio. */
  | { readonly kind: "running"; readonly ratio: number; readonly port?: number }
  /**
   * The host has done its part: the old image is unchanged and has been read, and the new one is on its storage. A copy
   * between hosts is complete only if both report this.
   */
  | { readonly kind: "ready" }
  /**
   * No copy holds the locks, so the new image may be outdated. `error` is absent if the copy did not fail.
   * `isUnconnected`: the hosts got no connection, so nothing was sent.
   */
  | { readonly kind: "none"; readonly error?: string | undefined; readonly isUnconnected?: true };
