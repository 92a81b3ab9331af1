/**
 * Asks a guest's balloon driver how much of its memory is free. QEMU collects these statistics only while it has a
 * period, and asks the guest as soon as one is set (hw/virtio/virtio-balloon.c).
 */
import { attribute, find, impact, memoryStatTag, parseXml } from "@trunkline/libvirt";
import type { Dom } from "@trunkline/libvirt";
import { systemClock } from "../../system/system-clock.ts";
import type { Ask } from "../monitor.ts";

const limits = {
  /** Long, so that a period that a dying process leaves behind costs the guest nothing. */
  periodSeconds: 600,
  polls: 10,
  pollMs: 30,
} as const;

export async function unreportedFreeBytes(ask: Ask, dom: Dom, signal: AbortSignal): Promise<number | undefined> {
  const domain = parseXml((await ask("domainGetXmlDesc", { dom, flags: 0 })).xml);
  const balloon = find(domain, "devices", "memballoon");
  const hasBalloon = attribute(balloon, "model")?.startsWith("virtio") === true;
  const isPinned = ["hugepages", "locked"].some((name) => find(domain, "memoryBacking", name) !== undefined);
  if (!hasBalloon || isPinned || attribute(balloon, "freePageReporting") === "on") return undefined;
  const hasPeriod = Number(attribute(find(balloon, "stats"), "period") ?? 0) > 0;
  const stats = hasPeriod ? await statsOf(ask, dom) : await freshStats(ask, dom, signal);
  const [unusedKiB, sizeKiB, residentKiB] = [memoryStatTag.unused, memoryStatTag.actualBalloon, memoryStatTag.rss].map(
    (tag) => stats?.get(tag),
  );
  if (unusedKiB === undefined || sizeKiB === undefined || residentKiB === undefined) return undefined;
  // Memory that the guest has never touched is free, but not resident.
  return Math.max(0, unusedKiB - Math.max(0, sizeKiB - residentKiB)) * 1024;
}

type Stats = ReadonlyMap<number, number>;

async function statsOf(ask: Ask, dom: Dom): Promise<Stats> {
  const { stats } = await ask("domainMemoryStats", { dom, maxStats: Object.keys(memoryStatTag).length, flags: 0 });
  return new Map(stats.map(({ tag, value }) => [tag, Number(value)]));
}

/** Returns undefined if the guest has no driver, or does not answer. */
async function freshStats(ask: Ask, dom: Dom, signal: AbortSignal): Promise<Stats | undefined> {
  const setPeriod = async (periodSeconds: number): Promise<void> => {
    await ask("domainSetMemoryStatsPeriod", { dom, periodSeconds, flags: impact.live });
  };
  const before = await statsOf(ask, dom);
  await setPeriod(limits.periodSeconds);
  try {
    for (let poll = 0; poll < limits.polls; poll += 1) {
      await systemClock.sleep(limits.pollMs, signal);
      const stats = await statsOf(ask, dom);
      if (stats.get(memoryStatTag.lastUpdate) !== before.get(memoryStatTag.lastUpdate)) return stats;
    }
    return undefined;
  } finally {
    await setPeriod(0);
  }
}
