/**
 * Checks whether an EVPN fabric would follow the next move of a VM. Switches count how often an address moves, and at a
 * limit report it as a duplicate or ignore it (RFC 7432, 15.1). An address with a static entry does not move at all.
 */
import type { CheckResult } from "@trunkline/model";
import { clearDuplicate, forget } from "./advice.ts";
import { isAtLimit, isIgnored } from "./tables.ts";
import type { DuplicateDetection, EvpnTable, EvpnView } from "./tables.ts";

interface Counted {
  readonly evpnTable: EvpnTable;
  readonly vni: number;
  readonly detection: DuplicateDetection;
  readonly moves: number;
  readonly isDuplicate: boolean;
  readonly waitS: number;
}

export interface MoveLimitCheck extends CheckResult {
  readonly waitS?: number;
}

/** @returns an empty list if the address may move and stays below the limit of every switch. */
export function moveLimit(view: EvpnView, mac: string, vm: string): readonly MoveLimitCheck[] {
  const blocked = blockingEntry(view, mac);
  if (blocked !== undefined) return [{ rule: "evpn-moves", subject: vm, ...blocked }];
  const reached = countedIn(view, mac);
  const freezing = reached.filter(({ detection }) => detection.freezeS !== 0);
  const [worst] = (freezing.length > 0 ? freezing : reached).toSorted((left, right) => right.waitS - left.waitS);
  return worst === undefined ? [] : [{ rule: "evpn-moves", subject: vm, ...verdictOn(worst, mac) }];
}

function blockingEntry(
  { tables }: EvpnView,
  mac: string,
): Pick<CheckResult, "severity" | "message" | "fix"> | undefined {
  for (const evpnTable of tables) {
    const { device } = evpnTable;
    const found = evpnTable.macs.find((one) => one.mac === mac);
    if (found === undefined) continue;
    if (found.isFixed === true && found.place.kind === "local") {
      const { port } = found.place;
      const entry = `${device} has a static entry for ${mac} at ${port}`;
      const fix = forget(evpnTable, mac, port);
      // FRR announces a static entry without a sequence number, so leaves that know a higher number ignore it.
      return (found.sequence ?? 0) === 0
        ? { severity: "block", message: `${entry}: after a migration, the VM would be unreachable`, fix }
        : { severity: "warn", message: `${entry}: after a migration, the VM may be unreachable`, fix };
    }
    if (isIgnored(evpnTable, found)) {
      const message = `${device} treats ${mac} as a duplicate address and ignores its moves: after a migration, the VM would be unreachable`;
      return { severity: "block", message, fix: clearDuplicate(evpnTable, found, tables) };
    }
  }
  return undefined;
}

const countedIn = ({ tables }: EvpnView, mac: string): readonly Counted[] =>
  tables.flatMap((evpnTable) =>
    evpnTable.macs.flatMap(({ mac: address, vni, recent, isDuplicate }) => {
      const { detection } = evpnTable;
      const { moves, firstAgoS } = recent ?? { moves: 0, firstAgoS: 0 };
      if (address !== mac || detection === undefined || detection === null) return [];
      if (!isDuplicate && !isAtLimit(detection, recent)) return [];
      return [{ evpnTable, vni, detection, moves, isDuplicate, waitS: Math.max(1, detection.withinS - firstAgoS) }];
    }),
  );

function verdictOn(
  { evpnTable, vni, detection, isDuplicate, moves, waitS }: Counted,
  mac: string,
): Pick<MoveLimitCheck, "severity" | "message" | "fix" | "waitS"> {
  const { freezeS, withinS, moves: limit } = detection;
  const often = `the VM has moved ${moves === 1 ? "once" : `${moves} times`} within ${withinS} s`;
  if (freezeS === 0) {
    return isDuplicate
      ? {
          severity: "warn",
          message: `${evpnTable.device} reports ${mac} as a duplicate address, because it has moved often`,
          fix: clearDuplicate(evpnTable, { mac, vni }, []),
        }
      : {
          severity: "warn",
          message: `${often}; at move ${limit}, the fabric reports a duplicate address`,
          fix: `wait ${waitS} s`,
        };
  }
  const time = freezeS === "for-good" ? "until it is cleared by hand" : `for ${freezeS} s`;
  const message = `${often}; at move ${limit}, the fabric ignores its address ${time}, and the VM would be unreachable`;
  return { severity: "block", message, fix: `wait ${waitS} s`, waitS };
}
