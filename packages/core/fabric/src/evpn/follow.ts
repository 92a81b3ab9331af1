/**
 * Checks whether an EVPN fabric has followed a VM to its new leaf. Four signs: the new leaf has the address as local,
 * no other leaf does, the sequence number has risen by one, and host routes lead to the new leaf.
 */
import type { CheckResult } from "@trunkline/model";
import type { EvpnMac, EvpnTable, EvpnView } from "./tables.ts";
import { askFrom, clearDuplicate, forget, forgetStatic } from "./advice.ts";
import { isIgnored, localIn, sequenceIn, tunnelEndsOf } from "./tables.ts";

export interface EvpnMove {
  readonly mac: string;
  readonly addresses: readonly string[];
  /** Leaves that the target host is attached to. Empty if unknown. */
  readonly expected: readonly string[];
  readonly before: EvpnView;
  readonly now: EvpnView;
}

export interface EvpnSign extends CheckResult {
  readonly unheard?: readonly string[];
}

export function evpnSigns(move: EvpnMove): readonly EvpnSign[] {
  const { mac, before, now } = move;
  if (sequenceIn(before, mac) === undefined && sequenceIn(now, mac) === undefined) return [];
  const leaves = newLeavesOf(move);
  return [newLeaf(move, leaves), ...oldLeaves(move, leaves), ...sequence(move, leaves), ...hostRoutes(move, leaves)];
}

/** Returns the target's leaves. If they are unknown, returns the only leaf that has the VM as local. */
export function newLeavesOf({ expected, now, mac }: EvpnMove): readonly string[] {
  if (expected.length > 0) return expected;
  const local = localIn(now, mac);
  return local.length === 1 ? local : [];
}

function newLeaf({ mac, now, expected }: EvpnMove, leaves: readonly string[]): EvpnSign {
  const rule = "evpn-new-leaf";
  const having = localIn(now, mac).filter((device) => leaves.includes(device));
  const [first] = having;
  if (first !== undefined) {
    const port = macAt(now.tables, first, mac)?.place;
    const behind = port?.kind === "local" ? ` behind ${port.port}` : "";
    return {
      rule,
      severity: "pass",
      subject: first,
      message: `${having.join(" and ")} ${having.length === 1 ? "has" : "have"} ${mac}${behind}`,
    };
  }
  const subject = expected.join(" and ") || mac;
  const message =
    expected.length === 0
      ? `it is unknown which leaf has learned ${mac}`
      : `${expected.join(" and ")} ${expected.length === 1 ? "has" : "have"} not learned ${mac}`;
  return { rule, severity: "warn", subject, message, fix: announceFix };
}

const announceFix = "let the VM announce its address again: virsh qemu-monitor-command --hmp VM announce_self";

function oldLeaves({ mac, now }: EvpnMove, leaves: readonly string[]): readonly EvpnSign[] {
  const rule = "evpn-old-leaf";
  if (leaves.length === 0) return [];
  const others = now.tables.filter(
    ({ device, macs }) => !leaves.includes(device) && macs.some((one) => one.mac === mac),
  );
  const vteps = new Set(now.tables.flatMap(({ device, vteps: own }) => (leaves.includes(device) ? own : [])));
  return others.map((other): EvpnSign => {
    const { device } = other;
    const known = macAt(now.tables, device, mac);
    const to = leaves.join(" and ");
    if (known !== undefined && isIgnored(other, known)) {
      // A frozen switch updates its table but does not forward frames to the new place.
      const message = `${device} has frozen ${mac} as a duplicate address and does not forward its frames to ${to}`;
      return {
        rule: "evpn-frozen",
        severity: "warn",
        subject: device,
        message,
        fix: clearDuplicate(other, known, now.tables),
      };
    }
    const ends = known?.place.kind === "remote" ? tunnelEndsOf(known.place) : [];
    if (known?.place.kind === "remote" && (vteps.size === 0 || ends.some((vtep) => vteps.has(vtep))))
      return { rule, severity: "pass", subject: device, message: `${device} sends frames for ${mac} to ${to}` };
    const frozen = frozenAt(now.tables, mac);
    if (frozen !== undefined) {
      const message = `the fabric has frozen ${mac} as a duplicate address, so ${device} does not forward its frames to ${to}`;
      return { rule: "evpn-frozen", severity: "warn", subject: frozen.device, message, fix: frozen.fix };
    }
    if (known?.place.kind === "remote" && ends.length === 0) {
      const message = `${device} sends frames for ${mac} to the Ethernet segment ${known.place.vtep}, but does not report the leaves of this segment`;
      return { rule, severity: "unknown", subject: device, message };
    }
    if (known?.place.kind === "remote") {
      const message = `${device} sends frames for ${mac} to ${known.place.vtep}, not to ${to}`;
      return { rule, severity: "warn", subject: device, message, fix: announceFix };
    }
    const port = known?.place.port ?? "a port";
    if (known?.isFixed === true) {
      const message = `${device} has a static entry for ${mac} at ${port}, so the fabric does not learn that the address is now at ${to}`;
      return { rule, severity: "warn", subject: device, message, fix: forgetStatic(other, mac, port) };
    }
    // Until the new leaf has learned the address, this old entry may be the only path to the VM.
    const isHeard = localIn(now, mac).some((leaf) => leaves.includes(leaf));
    return {
      rule,
      severity: "warn",
      subject: device,
      message: `${device} still has ${mac} behind ${port}, but the address is now at ${to}`,
      fix: isHeard ? forget(other, mac, port) : announceFix,
    };
  });
}

function frozenAt(
  tables: readonly EvpnTable[],
  mac: string,
): { readonly device: string; readonly fix: string } | undefined {
  for (const evpnTable of tables) {
    const found = evpnTable.macs.find((one) => one.mac === mac && isIgnored(evpnTable, one));
    if (found !== undefined) return { device: evpnTable.device, fix: clearDuplicate(evpnTable, found, tables) };
  }
  return undefined;
}

function sequence({ mac, before, now }: EvpnMove, leaves: readonly string[]): readonly EvpnSign[] {
  const [was, is] = [sequenceIn(before, mac), sequenceIn(now, mac)];
  const from = localIn(before, mac);
  // The VM stayed at its leaf, or its address was unknown before: there is no move to count.
  if (was === undefined || is === undefined || from.length === 0 || from.some((leaf) => leaves.includes(leaf)))
    return [];
  const known = { rule: "evpn-sequence", subject: mac } as const;
  const steps = is - was;
  if (steps === 1)
    return [
      {
        ...known,
        severity: "pass",
        message: `the fabric has registered the migration of ${mac} (sequence number ${is})`,
      },
    ];
  if (steps < 1)
    return [
      {
        ...known,
        severity: "warn",
        message: `the fabric has not registered the migration of ${mac} (sequence number still ${is})`,
        fix: announceFix,
      },
    ];
  const message = `the fabric has registered ${steps} moves of ${mac} instead of one: the address is used in two places`;
  return [{ ...known, severity: "warn", message, fix: `look for a second machine with ${mac}, or for a loop` }];
}

function hostRoutes({ addresses, before, now }: EvpnMove, leaves: readonly string[]): readonly EvpnSign[] {
  const [leaf] = leaves;
  if (leaf === undefined) return [];
  const rule = "evpn-host-route";
  const vteps = new Set(now.tables.flatMap(({ device, vteps: own }) => (leaves.includes(device) ? own : [])));
  const isRouted = (view: EvpnView, address: string): boolean =>
    view.routes.some((route) => route.address === address && route.vteps.length > 0);
  return addresses.flatMap((address): readonly EvpnSign[] => {
    if (!isRouted(before, address) && !isRouted(now, address)) return [];
    const elsewhere = now.routes.filter((route) => route.address === address && !leaves.includes(route.device));
    if (elsewhere.length === 0) {
      const message = `the route to ${address} is unknown`;
      return [{ rule, severity: "unknown", subject: address, message }];
    }
    const wrong = elsewhere.filter((route) => !route.vteps.some((vtep) => vteps.has(vtep)));
    const shown = wrong.length === 0 ? elsewhere : wrong;
    const names = shown.map(({ device }) => device).join(" and ");
    const isOne = shown.length === 1;
    if (wrong.length === 0)
      return [
        {
          rule,
          severity: "pass",
          subject: address,
          message: `${names} ${isOne ? "routes" : "route"} ${address} to ${leaf}`,
        },
      ];
    const message = `${names} ${isOne ? "has" : "have"} no route to ${address} through ${leaf}: traffic may take a detour through the old site`;
    return [
      {
        rule,
        severity: "warn",
        subject: address,
        message,
        fix: askFrom(now.tables.find(({ device }) => device === leaf) ?? { device: leaf }, address),
        unheard: [address],
      },
    ];
  });
}

const macAt = (tables: readonly EvpnTable[], device: string, mac: string): EvpnMac | undefined =>
  tables.find((evpnTable) => evpnTable.device === device)?.macs.find((one) => one.mac === mac);
