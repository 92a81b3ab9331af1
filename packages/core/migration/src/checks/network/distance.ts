import { defaultPolicy } from "@trunkline/fabric";
import { isOlder } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import { limits } from "../../limits.ts";
import { copiedDisks } from "../storage/disk-copy.ts";
import type { MoveFacts } from "../facts.ts";
import { firstWith } from "../version-rules.ts";

export function distance(facts: MoveFacts): readonly CheckResult[] {
  const { roundTripMs, longestRoundTripMs } = facts.migrationNetwork;
  if (roundTripMs === undefined || roundTripMs < limits.farMs) return [];
  const base = { rule: "distance", subject: `${facts.source} to ${facts.target}` } as const;
  if (longestRoundTripMs !== undefined) {
    const message = `the round-trip time to ${facts.target} varies from ${text(roundTripMs)} to ${text(longestRoundTripMs)}, so a host or link is probably busy: this can extend the pause of the guest during the switchover`;
    return [{ ...base, severity: "warn", message }];
  }
  const findings = [tooFar, farDisks, farCopies, narrowWindow].map((judge) => judge(facts, roundTripMs));
  const found = findings.flatMap((one): readonly CheckResult[] => (one === undefined ? [] : [{ ...base, ...one }]));
  if (found.length > 0) return found;
  const message = `the round-trip time of ${text(roundTripMs)} extends the pause of the guest during the switchover`;
  return [{ ...base, severity: "pass", message }];
}

type Finding = Pick<CheckResult, "severity" | "message" | "fix">;

function tooFar({ target }: MoveFacts, roundTripMs: number): Finding | undefined {
  const { roundTripUs, source } = defaultPolicy.distance;
  if (roundTripMs * 1000 <= roundTripUs) return undefined;
  return {
    severity: "warn",
    message: `the round-trip time to ${target} is ${text(roundTripMs)}, above the ${text(roundTripUs / 1000)} that live migration is designed for (${source}): it extends the pause of the guest during the switchover`,
    fix: "migrate in steps through an intermediate host, or shut the VM down and start it on the target",
  };
}

/**
 * The location of the storage is unknown. Assumes the usual case: it is near the source, so it is far from the
 * target.
 */
function farDisks(facts: MoveFacts, roundTripMs: number): Finding | undefined {
  const copied = new Set(copiedDisks(facts).map(({ target }) => target));
  const staying = facts.vm.disks.filter(
    ({ target, device, backing }) => device === "disk" && backing.kind !== "empty" && !copied.has(target),
  );
  if (staying.length === 0) return undefined;
  const names = staying.map(({ target }) => target).join(", ");
  return {
    severity: "warn",
    message: `${names} of ${facts.vm.name} is not copied: if its storage is near ${facts.source}, each read and write takes ${text(roundTripMs)} longer on ${facts.target}`,
    fix: `if the hosts are far apart, provide the storage near ${facts.target} too, or use --copy-storage full to copy disks that the hosts do not share`,
  };
}

/**
 * QEMU ends the copy of a disk when no write is on its way to the target (block/mirror.c of 7.2). A guest that writes
 * more than once per round trip prevents this, unless its writes wait for the target.
 */
export function needsSynchronousWrites(facts: MoveFacts): boolean {
  const { roundTripMs = 0 } = facts.migrationNetwork;
  return roundTripMs >= limits.farMs && copiedDisks(facts).length > 0 && knowsSynchronousWrites(facts);
}

const knowsSynchronousWrites = ({ sourceHost, targetHost }: MoveFacts): boolean =>
  [sourceHost, targetHost].every(
    (host) => host.known && !isOlder(host.value.libvirtVersion, firstWith.synchronousWrites),
  );

function farCopies(facts: MoveFacts, roundTripMs: number): Finding | undefined {
  const names = copiedDisks(facts)
    .map(({ target }) => target)
    .join(", ");
  if (names === "") return undefined;
  if (needsSynchronousWrites(facts))
    return {
      severity: "warn",
      message: `during the migration, each write of ${facts.vm.name} to ${names} waits for ${facts.target} and takes ${text(roundTripMs)} longer`,
    };
  return {
    severity: "warn",
    message: `the copy of ${names} does not finish while ${facts.vm.name} writes more often than every ${text(roundTripMs)}`,
    fix: "migrate when the VM writes little; with libvirt 8.0 or later on both hosts, its writes wait for the copy",
  };
}

/** TCP sends no more than the window before an acknowledgement arrives (RFC 9293, 3.8.6). */
function narrowWindow({ migrationNetwork }: MoveFacts, roundTripMs: number): Finding | undefined {
  const { windowBytes, rateBps = Number.POSITIVE_INFINITY } = migrationNetwork;
  if (windowBytes === undefined) return undefined;
  const wantedBps = Math.min(rateBps, defaultPolicy.distance.rateBps);
  const windowBps = (windowBytes * 8 * 1000) / roundTripMs;
  if (windowBps * limits.connections >= wantedBps) return undefined;
  const neededBytes = Math.ceil((wantedBps / 8) * (roundTripMs / 1000));
  return {
    severity: "warn",
    message: `with the TCP settings of the hosts and a round-trip time of ${text(roundTripMs)}, one connection sends at most ${megabits(windowBps)} Mbit/s, and ${limits.connections} connections send at most ${megabits(windowBps * limits.connections)} Mbit/s`,
    // Linux reserves half of the receive buffer for its own data.
    fix: `on both hosts, raise the last value of sysctl net.ipv4.tcp_wmem to ${neededBytes}, and that of net.ipv4.tcp_rmem to ${2 * neededBytes}, where it is lower`,
  };
}

const text = (ms: number): string => `${ms < 100 ? Number(ms.toPrecision(2)) : Math.round(ms)} ms`;
const megabits = (bps: number): string => String(Number((bps / 1e6).toPrecision(2)));
