/** Runs the controller through the last 24 hours, so that the demo starts with loads, migrations and a night in standby. */
import type { ServiceConfig } from "@trunkline/config";
import { inVirtualTime } from "./stage.ts";

const dayMs = 86_400_000;
const quarterMs = 900_000;
/** The controller runs this long in each quarter of an hour, unless it has work. The clock skips the rest. */
const visitMs = 15_000;

const adjust = (config: ServiceConfig): ServiceConfig => ({
  ...config,
  observe: { ...config.observe, intervalMs: visitMs },
  power: { ...config.power, intervalMs: visitMs, sleepWindowMs: 2 * visitMs },
});

/** A fifth of the usual load at 2:00, and a little more than usual at 14:00. */
const loadAt = (time: Date): number => 0.7 - 0.5 * Math.cos((2 * Math.PI * (time.getHours() - 2)) / 24);

export async function liveYesterday(path: string, signal: AbortSignal): Promise<void> {
  const endMs = Date.now();
  await inVirtualTime({ path, startsAt: new Date(endMs - dayMs), signal, adjust }, async (stage, clock) => {
    const passUntil = async (untilMs: number): Promise<void> => {
      while (Date.parse(clock.timestamp()) + quarterMs < untilMs) {
        clock.skip(quarterMs - visitMs);
        stage.setLoad(loadAt(new Date(clock.timestamp())));
        await clock.sleep(visitMs, signal);
        await stage.until("a quiet cluster", async () => !(await stage.isBusy()));
      }
    };
    await stage.testWakeUps();
    await stage.withAutomatic("power", async () => await passUntil(endMs - 4 * quarterMs));
    // The cluster of the demo starts with every VM on its first host.
    await stage.tidyUp();
    await passUntil(endMs);
  });
}
