/** Measures what a set of migrations does to a backup on the uplink of a simulated host. */
import type { LinkCurve, LinkPoint } from "@trunkline/model";
import { storyCluster } from "@trunkline/simulator";
import type { Stage } from "./stage.ts";

export const backupBps = 4e9;

const limits = {
  pointMs: 1_000,
  /** Time before and after the migrations that the chart shows. */
  marginMs: 4_000,
  points: 600,
} as const;

export interface UplinkTrial {
  readonly curve: LinkCurve;
  readonly tookMs: number;
  /** What the other traffic could not send while the migrations ran, and its share of what it wanted to send. */
  readonly lostBytes: number;
  readonly lostRatio: number;
}

interface Sample extends LinkPoint {
  readonly wantedBps: number;
}

export async function uplinkTrial(stage: Stage, host: string, migrate: () => Promise<unknown>): Promise<UplinkTrial> {
  const { clock, signal, service } = stage;
  const { b, rateBps: capacityBps = Infinity } = storyCluster().links?.find(({ a }) => a.device === host) ?? {};
  using backup = stage.cluster.startBackup(host, backupBps);
  const startMs = clock.nowMs();
  const samples: Sample[] = [];
  const end = { atMs: Infinity };
  const sample = async (): Promise<void> => {
    while (clock.nowMs() < end.atMs && samples.length < limits.points) {
      const [before, fromMs] = [backup.sentBytes(), clock.nowMs() - startMs];
      await clock.sleep(limits.pointMs, signal);
      const [after, toMs] = [backup.sentBytes(), clock.nowMs() - startMs];
      const bpsOf = (kind: keyof typeof after): number =>
        Math.round(((after[kind] - before[kind]) * 8_000) / (toMs - fromMs));
      const migrationsBps = Math.max(0, bpsOf("migrations"));
      // The simulator counts the traffic of VMs even if the link has no room for it.
      const otherBps = Math.min(bpsOf("backup") + bpsOf("vms"), capacityBps - migrationsBps);
      samples.push({
        fromMs: Math.round(fromMs),
        toMs: Math.round(toMs),
        otherBps,
        migrationsBps,
        wantedBps: backupBps + bpsOf("vms"),
      });
    }
  };
  const act = async (): Promise<number> => {
    // The controller needs two readings of the counters to see the backup.
    await service.network.readAgain();
    await stage.until("the backup", async () => clock.nowMs() - startMs >= limits.marginMs);
    await service.network.readAgain();
    const beganMs = clock.nowMs();
    try {
      await migrate();
      return clock.nowMs() - beganMs;
    } finally {
      end.atMs = clock.nowMs() + limits.marginMs;
    }
  };
  const [tookMs] = await Promise.all([act(), sample()]);
  const during = samples.filter(({ migrationsBps }) => migrationsBps > 1e6);
  const bytesOf = (bps: (one: Sample) => number): number =>
    during.reduce((sum, one) => sum + (bps(one) * (one.toMs - one.fromMs)) / 8_000, 0);
  const lostBytes = Math.max(
    0,
    bytesOf(({ wantedBps, otherBps }) => wantedBps - (otherBps ?? 0)),
  );
  const points = samples.map(({ fromMs, toMs, otherBps, migrationsBps }) => ({
    fromMs,
    toMs,
    otherBps,
    migrationsBps,
  }));
  return {
    curve: { link: `${host}/up0--${b?.device}/${b?.port}`, from: host, to: b?.device ?? "", capacityBps, points },
    tookMs,
    lostBytes,
    lostRatio:
      lostBytes /
      Math.max(
        1,
        bytesOf(({ wantedBps }) => wantedBps),
      ),
  };
}
