import type { EvpnTable } from "@trunkline/fabric";
import { messageOf } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import type { EvpnSwitch } from "@trunkline/ports";

export interface EvpnReading {
  readonly tables: readonly EvpnTable[];
  readonly silent: readonly CheckResult[];
}

export async function readEvpnTables(
  switches: readonly EvpnSwitch[],
  macs: readonly string[],
  signal: AbortSignal,
): Promise<EvpnReading> {
  const seen = await Promise.all(
    switches.map(async (device) => {
      try {
        return { evpnTable: await device.lookUp(macs, signal) };
      } catch (error) {
        signal.throwIfAborted();
        const known = { rule: "evpn-switch", severity: "unknown", subject: device.name } as const;
        return { silent: { ...known, message: messageOf(error) } };
      }
    }),
  );
  return {
    tables: seen.flatMap(({ evpnTable }) => evpnTable ?? []),
    silent: seen.flatMap(({ silent }) => silent ?? []),
  };
}

export const plainCheck = ({ rule, severity, subject, message, fix }: CheckResult): CheckResult => ({
  rule,
  severity,
  subject,
  message,
  fix,
});
