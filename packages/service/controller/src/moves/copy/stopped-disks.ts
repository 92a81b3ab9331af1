/**
 * Copies the disks of a stopped VM to another host, and proves until the commit that each copy is the newest image.
 *
 * A job on the source locks each image from the start of its copy, and a job on the target locks the new image. The
 * jobs end by themselves if this process dies, so that the VM can start again.
 */
import { unknown } from "@trunkline/migration";
import { TrunklineError, assert } from "@trunkline/model";
import type { DiskCopy, HostName, MoveRequest } from "@trunkline/model";
import { defaultMigrationPorts, noShell, sharedLimits } from "@trunkline/ports";
import type { CopiedImage, ImageCopyOrder, ImageCopySource, ImageCopyState, World } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";
import { isZeroed, requireWholeCopy } from "../../disks/image-files.ts";
import { placeOfCopy } from "../../facts/disks/planned-copies.ts";

const limits = {
  /** Interval between questions to a job at its start. It doubles up to `pollMs`, because most waits are short. */
  firstPollMs: 50,
  pollMs: 250,
  /** Time after which a job ends without questions. A question may wait 10 s, and all jobs are asked at once. */
  leaseMs: 120_000,
  renewMs: 15_000,
  /** Time without an answer after which the copy fails. Spanning tree may block a port for 50 s. */
  silenceMs: 60_000,
  endAttempts: 3,
} as const;

interface Job {
  readonly host: HostName;
  readonly id: string;
}

export const sourceOfCopy = ({ path, format = "raw", offline }: DiskCopy): ImageCopySource => ({
  from: { kind: path.startsWith("/dev/") ? "block" : "file", path, format },
  ...(offline ?? { method: "file" }),
});

/** Returns why a disk must not pass through this process, or undefined. */
export function whyNoDetour(
  world: World,
  { source, target, plan }: MoveRequest,
  { offline }: DiskCopy,
): string | undefined {
  if (offline?.method !== "file") return "only whole files can, and only into a folder";
  const plain = [source, target].find((host) => world.hypervisor(host).uri.startsWith("qemu+tcp:"));
  const mayBeClear = plain === undefined || (plan?.tls !== "required" && plan?.tls !== "certificates");
  return mayBeClear ? undefined : `the connection to ${plain} is not encrypted, which only --tls off allows`;
}

export class StoppedDisks {
  readonly #world: World;
  readonly #request: MoveRequest;
  readonly #remark: (text: string) => void;
  /** Jobs that have done their part, and only hold their locks. */
  readonly #heldJobs: Job[] = [];
  /** The job that waits for the running copy. */
  #receiver: Job | undefined;
  readonly #relayed: CopiedImage[] = [];

  constructor(world: World, request: MoveRequest, remark: (text: string) => void) {
    this.#remark = remark;
    this.#world = world;
    this.#request = request;
  }

  /** @param onProgress gets the bytes that have arrived. @throws host.failed, host.unreachable. */
  async copy(onProgress: (bytes: number) => void, signal: AbortSignal): Promise<void> {
    const { source, target, plan } = this.#request;
    const failed = new AbortController();
    const bounded = AbortSignal.any([signal, failed.signal]);
    const renewing = this.#renew(bounded).catch((error: unknown) => failed.abort(error));
    let doneBytes = 0;
    try {
      for (const disk of plan?.disks ?? []) {
        const before = doneBytes;
        const report = (ratio: number): void => onProgress(before + Math.floor(ratio * disk.allocatedBytes));
        const isSent = plan?.diskRoute === "direct" && (await this.#trySend(disk, report, bounded));
        if (!isSent) await this.#relay(disk, report, bounded);
        const copy = { ...disk, from: sourceOfCopy(disk).from, to: placeOfCopy(disk) };
        await requireWholeCopy(this.#world, [source, target], copy, bounded);
        doneBytes += disk.allocatedBytes;
      }
    } catch (error) {
      failed.signal.throwIfAborted();
      throw error;
    } finally {
      failed.abort();
      await renewing;
    }
  }

  /** @throws host.failed if an old image has changed since its copy began, or a lock was lost; host.unreachable. */
  async requireNewest(signal: AbortSignal): Promise<void> {
    await Promise.all([
      ...this.#heldJobs.map(async (job) => await this.#await(job, isReady, signal)),
      ...this.#relayed.map(async (image) => await image.requireUnchanged(signal)),
    ]);
  }

  /**
   * The checks cannot tell a firewall that rejects a connection from an open port without a listener.
   * @returns false if the hosts got no connection, and the disk may pass through this process instead.
   */
  async #trySend(disk: DiskCopy, report: (ratio: number) => void, signal: AbortSignal): Promise<boolean> {
    try {
      await this.#send(disk, report, signal);
      return true;
    } catch (error) {
      const isUnconnected = error instanceof TrunklineError && error.details?.["isUnconnected"] === true;
      this.#receiver = undefined;
      if (!isUnconnected || whyNoDetour(this.#world, this.#request, disk) !== undefined) throw error;
      for (const { host, id } of jobsOf(this.#request, disk)) await this.#world.files(host)?.endImageCopy(id, signal);
      this.#remark(`${disk.path} passes through Trunkline, because ${error.message}`);
      return false;
    }
  }

  async #send(disk: DiskCopy, report: (ratio: number) => void, signal: AbortSignal): Promise<void> {
    const { target, plan } = this.#request;
    const address = plan?.targetAddress;
    assert(address !== undefined, "a copy from host to host has the address of the target");
    const [sender, receiver] = jobsOf(this.#request, disk);
    const [source, to] = [sourceOfCopy(disk), placeOfCopy(disk)];
    // Two random UUIDs have 244 random bits.
    const key = [0, 1].map(() => this.#world.random.uuid().replaceAll("-", "")).join("");
    const between = { address, key, fileBytes: source.method === "file" ? disk.sourceFile?.bytes : undefined };
    const [ports, isEmpty] = await Promise.all([
      this.#ports(address, signal),
      isZeroed(this.#world, target, to, signal),
    ]);
    await this.#start(receiver, { role: "receive", id: receiver.id, ...between, to, ports }, signal);
    const port = await this.#await(receiver, (state) => (state.kind === "running" ? state.port : undefined), signal);
    this.#receiver = receiver;
    const writing = { ...source, isZeroed: isEmpty, rateBps: plan?.rateBps };
    await this.#start(sender, { role: "send", id: sender.id, ...between, ...writing, port }, signal);
    const follow = (state: ImageCopyState): true | undefined => {
      report(state.kind === "running" ? state.ratio : 1);
      return isReady(state);
    };
    await this.#await(sender, follow, signal);
    this.#heldJobs.push(sender);
    await this.#await(receiver, isReady, signal);
    this.#receiver = undefined;
    this.#heldJobs.push(receiver);
  }

  /** libvirt gives live migrations the lowest ports, so this begins at the highest, unless a firewall closes it. */
  async #ports(address: string, signal: AbortSignal): Promise<{ readonly from: number; readonly to: number }> {
    const { source, target } = this.#request;
    const range = await this.#world.system(target)?.migrationPorts(signal);
    const { first, last } = range?.known === true ? range.value : defaultMigrationPorts;
    const isOpen = await this.#world.packets(source)?.isPortOpen(address, last, "brief", signal);
    return isOpen?.known === true && !isOpen.value ? { from: first, to: last } : { from: last, to: first };
  }

  async #relay(disk: DiskCopy, onProgress: (ratio: number) => void, signal: AbortSignal): Promise<void> {
    const world = this.#world;
    const { source, target, plan } = this.#request;
    const [{ path }, { path: targetPath }] = [disk, placeOfCopy(disk)];
    if (world.copyImage === undefined) throw new TrunklineError("host.failed", `${source} cannot send ${path}`);
    if (plan?.diskRoute === "controller") {
      const [holder] = jobsOf(this.#request, disk);
      await this.#start(holder, { role: "hold", id: holder.id, from: sourceOfCopy(disk).from }, signal);
      await this.#await(holder, isReady, signal);
      this.#heldJobs.push(holder);
    }
    const order = { path, targetPath, rateBps: plan?.rateBps, onProgress };
    this.#relayed.push(await world.copyImage(source, target, order, signal));
    // libvirt does not flush the copy.
    const flushed = await world.files(target)?.flush(targetPath, signal);
    if (flushed?.known === false)
      throw new TrunklineError(
        "host.failed",
        `${target} could not write the copy of ${path} to its storage: ${flushed.why}`,
      );
  }

  async #start(job: Job, order: ImageCopyOrder, signal: AbortSignal): Promise<void> {
    const files = this.#world.files(job.host);
    if (files === undefined) throw new TrunklineError("host.failed", noShell);
    await files.startImageCopy({ ...order, leaseMs: limits.leaseMs }, signal);
  }

  /** Keeps the jobs of earlier disks alive, and rejects as soon as one of them has ended. */
  async #renew(signal: AbortSignal): Promise<void> {
    for (;;) {
      await this.#world.clock.sleep(limits.renewMs, signal).catch(() => undefined);
      if (signal.aborted) return;
      const jobs = [...this.#heldJobs, ...(this.#receiver === undefined ? [] : [this.#receiver])];
      await Promise.all(jobs.map(async (job) => await this.#await(job, () => true, signal)));
    }
  }

  /** Asks a job until `read` returns a value. */
  async #await<Value>(
    { host, id }: Job,
    read: (state: ImageCopyState) => Value | undefined,
    signal: AbortSignal,
  ): Promise<Value> {
    const { clock } = this.#world;
    let answeredMs = clock.nowMs();
    for (let pauseMs: number = limits.firstPollMs; ; pauseMs = Math.min(limits.pollMs, 2 * pauseMs)) {
      const state = (await this.#world.files(host)?.imageCopy(id, signal)) ?? unknown(noShell);
      signal.throwIfAborted();
      if (state.known) {
        if (state.value.kind === "none") {
          const why = state.value.error ?? "it has ended, for example because its host restarted";
          const details = state.value.isUnconnected && { isUnconnected: true };
          throw new TrunklineError("host.failed", `the copy of a disk failed on ${host}: ${why}`, { details });
        }
        const value = read(state.value);
        if (value !== undefined) return value;
        answeredMs = clock.nowMs();
      } else if (clock.nowMs() - answeredMs > limits.silenceMs)
        throw new TrunklineError("host.unreachable", `${host} does not report the copy of a disk: ${state.why}`);
      await clock.sleep(pauseMs, signal);
    }
  }
}

/** Unlocks the images of a stopped VM's move, also for another process. Never rejects: the jobs also end by themselves. */
export async function endStoppedCopies(world: World, request: MoveRequest): Promise<void> {
  const { disks = [], diskRoute } = request.plan ?? {};
  if (diskRoute !== "direct" && diskRoute !== "controller") return;
  const jobs = disks.flatMap((disk) => jobsOf(request, disk).slice(0, diskRoute === "direct" ? 2 : 1));
  const end = async ({ host, id }: Job): Promise<void> => {
    for (let attempt = 0; attempt < limits.endAttempts; attempt += 1) {
      const signal = world.clock.deadline(sharedLimits.questionMs);
      if ((await tryRead((async () => await world.files(host)?.endImageCopy(id, signal))())).known) return;
    }
  };
  await Promise.all(jobs.map(end));
}

const jobsOf = ({ id, source, target }: MoveRequest, disk: DiskCopy): readonly [sender: Job, receiver: Job] => [
  { host: source, id: `${id}-${disk.target}-old` },
  { host: target, id: `${id}-${disk.target}-new` },
];

const isReady = ({ kind }: ImageCopyState): true | undefined => kind === "ready" || undefined;
