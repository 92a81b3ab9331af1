/** Provides a folder for store files, migrations to store, and a clock that stands still. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hostName, moveId, vmId } from "@trunkline/model";
import type { DiskMoveRequest, MoveReport, MoveRequest } from "@trunkline/model";
import type { Clock, JournalDiskMove } from "@trunkline/ports";
import { systemClock } from "@trunkline/adapters";

export interface StoreFolder {
  readonly path: string;
  file(name: string): string;
  remove(): void;
}

export function storeFolder(): StoreFolder {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-store-"));
  return {
    path: join(folder, "state", "journal.db"),
    file: (name) => join(folder, name),
    remove: () => {
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

export const frozenClock: Clock = { ...systemClock, nowMs: () => 0, timestamp: () => "2026-03-01T12:00:00.000Z" };

export const requestOf = (id: string, changes: Partial<MoveRequest> = {}): MoveRequest => ({
  id: moveId(id),
  vm: vmId("6f1d9d1e-1111-4222-8333-abcdefabcdef"),
  vmName: "vm1",
  source: hostName("h1"),
  target: hostName("h2"),
  sourceUri: "qemu+unix:///system?socket=/a",
  targetUri: "qemu+unix:///system?socket=/b",
  driver: "client",
  memoryMiB: 256,
  isPersistent: false,
  handover: false,
  asked: { by: "test", origin: "operator", priority: 0, outlivesProcess: true },
  ...changes,
});

export const reportFor = (request: MoveRequest): MoveReport => ({
  moveId: request.id,
  vm: request.vmName,
  source: request.source,
  target: request.target,
  outcome: "completed",
  runsOn: request.target,
  checks: [],
  predicted: null,
  measured: null,
  evidence: [],
  failure: null,
});

export function diskMoveOf(
  id: string,
  { state = { phase: "queued" }, ...changes }: Partial<DiskMoveRequest & Pick<JournalDiskMove, "state">> = {},
): JournalDiskMove {
  const { vm, vmName, source, sourceUri, asked } = requestOf(id);
  const place = (pool: string) => ({ pool, kind: "file", path: `/${pool}/vm1.qcow2`, format: "qcow2" }) as const;
  const plan = { from: place("images"), to: place("fast"), capacityBytes: 4, allocatedBytes: 2 };
  const own = { id: moveId(id), vm, vmName, host: source, hostUri: sourceUri, disk: "vda", to: "fast", plan, asked };
  const at = frozenClock.timestamp();
  return { request: { pause: true, ...own, ...changes }, state, steps: [], createdAt: at, changedAt: at, report: null };
}
