import type { Dom } from "@trunkline/libvirt";
import type { TransferBounds } from "@trunkline/ports";
import type { Relay } from "../relay/relay.ts";
import { mibPerS } from "./figures.ts";
import { askMonitor } from "./monitor.ts";
import type { Ask } from "./monitor.ts";

/** Changes the limits of a running migration. */
export async function tuneTransfer(
  ask: Ask,
  dom: Dom,
  bounds: TransferBounds,
  relay: Relay | undefined,
  signal: AbortSignal,
): Promise<void> {
  const { maxRateBps, maxDowntimeMs } = bounds;
  const limitVm = async (bps: number): Promise<void> => {
    await ask("domainMigrateSetMaxSpeed", { dom, bandwidthMiBps: BigInt(mibPerS(bps)), flags: 0 });
  };
  // Prefers the monitor, because libvirt would also apply the limit to later migrations of a VM that stays.
  const limitCopy = async (bps: number): Promise<void> => {
    const settings = { "max-bandwidth": Math.round(bps / 8) };
    const answer = await askMonitor(ask, dom, "migrate-set-parameters", settings).catch(() => undefined);
    if (answer?.return === undefined) await limitVm(bps);
  };
  if (relay !== undefined) await relay.tune(bounds, limitCopy, signal);
  else if (maxRateBps !== undefined) await limitVm(maxRateBps);
  if (maxDowntimeMs !== undefined)
    await ask("domainMigrateSetMaxDowntime", { dom, downtimeMs: BigInt(maxDowntimeMs), flags: 0 });
}
