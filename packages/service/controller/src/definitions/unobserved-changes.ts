/**
 * Holds a VM whose host ran unobserved before it failed. Only that host knows of a snapshot or a block copy from this
 * time: to all others, the old image looks like that of an idle VM.
 */
import { commandLine, remembered, renamedImage, timestampOf } from "@trunkline/model";
import type { BackedUpDisk, BackedUpVm, HostFailure, HostName, ImagePlace, Renames, VmId } from "@trunkline/model";
import { msSince } from "@trunkline/ports";
import type { HostFiles, World } from "@trunkline/ports";
import { pathOf } from "../facts/disks/disk-identity.ts";
import { folderOf } from "../facts/disks/identify-files.ts";
import { writtenDisks } from "./images-of-run.ts";

const limits = {
  /** An image that was written this shortly before the failure was still in use. Covers a restart of the controller. */
  lastWriteMs: 30_000,
} as const;

export interface UnobservedRun {
  readonly host: HostName;
  /** The host had failed by this time. */
  readonly until: string;
}

/** Returns undefined if the controller followed the VM until its host failed, or if a user has accepted the risk. */
export function unobservedRunOf(vm: VmId, failures: readonly (HostFailure | undefined)[]): UnobservedRun | undefined {
  const { host, unobserved } = failures.find((failure) => failure?.unobserved?.vms.includes(vm)) ?? {};
  return host === undefined || unobserved === undefined ? undefined : { host, until: unobserved.until };
}

interface UnobservedStart {
  readonly kept: BackedUpVm;
  readonly target: HostName;
  readonly renames?: Renames | undefined;
  /** Names of the state that the start would take from the store. */
  readonly copied: readonly string[];
}

/** One object reads the clock of each file server only once. */
export class UnobservedChanges {
  readonly #world: Pick<World, "files" | "clock">;
  readonly #failureTimes = new Map<string, Promise<number | undefined>>();

  constructor(world: Pick<World, "files" | "clock">) {
    this.#world = world;
  }

  /** @throws host.unreachable. */
  async whyNeedsConsent(start: UnobservedStart, run: UnobservedRun, signal: AbortSignal): Promise<string | null> {
    const { kept, copied } = start;
    const written = new Set(kept.description && writtenDisks(kept.description).map(({ target }) => target));
    const disks = (kept.disks ?? []).filter(({ target }) => written.has(target));
    const doubts = [
      ...(await Promise.all(disks.map(async (disk) => await this.#doubtOf(disk, start, run, signal)))).flat(),
      ...copied.map((name) => `the copy of its ${name} may be outdated`),
    ];
    if (doubts.length === 0) return null;
    const accept = commandLine`trunkline failover retry ${kept.name} --accept-outdated`;
    return `the controller last read the VM at ${kept.readAt}, and did not follow it until ${run.host} failed, at ${run.until} or earlier. So ${doubts.join(", and ")}. If you accept the loss of such changes, run: ${accept}`;
  }

  async #doubtOf(
    { target: disk, images: [image] }: BackedUpDisk,
    { target, renames }: UnobservedStart,
    { until }: UnobservedRun,
    signal: AbortSignal,
  ): Promise<readonly string[]> {
    const files = this.#world.files(target);
    const path = image && (await pathOf(files, renamedImage(image.backing, renames), signal));
    const writtenS = typeof path === "string" ? await modifiedS(files, path, signal) : undefined;
    const doubt = `its disk ${disk} may have a newer image`;
    if (files === undefined || typeof path !== "string" || writtenS === undefined) return [doubt];
    if (writtenS > (timeOf(image?.image?.place) ?? Infinity)) {
      const ask = async (): Promise<number | undefined> => await this.#onServer(until, files, folderOf(path), signal);
      const failedS = await remembered(this.#failureTimes, `${target} ${until} ${folderOf(path)}`, ask);
      if (failedS !== undefined && (failedS - writtenS) * 1_000 <= limits.lastWriteMs) return [];
    }
    return [`${doubt} than the one that was last written at ${timestampOf(writtenS * 1_000, 0)}`];
  }

  /** Converts a timestamp to the seconds of the folder's file server, whose clock shows in the time of a new file. */
  async #onServer(at: string, files: HostFiles, folder: string, signal: AbortSignal): Promise<number | undefined> {
    // A slow answer must make the failure seem later, not earlier.
    const ageMs = msSince(this.#world.clock, at);
    const marker = await files.createMarker(folder, signal);
    if (marker === undefined) return undefined;
    try {
      const nowS = await modifiedS(files, marker, signal);
      return nowS === undefined ? undefined : nowS - ageMs / 1_000;
    } finally {
      await files.removeMarker(marker);
    }
  }
}

const timeOf = (place: ImagePlace | undefined): number | undefined =>
  place?.kind === "file" ? place.modifiedS : undefined;

const modifiedS = async (
  files: HostFiles | undefined,
  path: string,
  signal: AbortSignal,
): Promise<number | undefined> => timeOf((await files?.identify([path], signal))?.[0]?.place);
