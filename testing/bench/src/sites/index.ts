/**
 * `sites [--moves N] [--topology NAME,...]`
 *
 * Migrates a VM between two data centers, over a stretched VLAN and in an EVPN fabric. An external client uses IPv4
 * and, if available, IPv6. Measures whether its sessions survive, the interruption, and the number of frames between
 * the sites after the migration.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { realWorld } from "@trunkline/adapters";
import type { Lab } from "@trunkline/lab";
import type { MoveReport } from "@trunkline/model";
import { withLab } from "../bench-lab.ts";
import { atLeast, atMost } from "../bench-result.ts";
import type { Bar, BenchOptions, BenchResult } from "../bench-result.ts";
import { runCommand } from "../command.ts";
import { numberOf } from "../number-of.ts";
import { quantile } from "../paired.ts";
import { tableOf } from "../table.ts";

export const description =
  "migrations between two sites with an external client, over a stretched VLAN and in an EVPN fabric";

const stretched = "two-dc-stretched";
const evpn = "two-dc-evpn";
const vm = "web1";
const pings = 100;
const echoPort = 7;

interface SiteMove {
  readonly topology: string;
  readonly target: string;
  readonly sessionKept: boolean;
  readonly silenceMs: number;
  readonly ipv6?: { readonly sessionKept: boolean; readonly silenceMs: number };
  /** True if all routes to the VM were updated. Missing outside of an EVPN fabric. */
  readonly routeFollowed?: boolean;
  readonly framesBetweenSites: number;
  readonly answered: number;
}

export async function run(options: BenchOptions): Promise<BenchResult> {
  const count = numberOf(options.args, "moves") ?? (options.quick ? 2 : 50);
  const topologies = options.args["topology"]?.split(",") ?? [stretched, evpn];
  const moves: SiteMove[] = [];
  for (const topology of topologies)
    await withLab(
      options,
      async (lab) => {
        moves.push(...(await movesIn(lab, topology, count, options)));
      },
      topology,
    );
  return { figures: { moves }, bars: barsOf(moves), table: pageOf(topologies, moves) };
}

async function movesIn(
  lab: Lab,
  topology: string,
  count: number,
  { log, signal }: BenchOptions,
): Promise<readonly SiteMove[]> {
  const state = mkdtempSync(join(tmpdir(), "tl-sites-"));
  const { address = "", address6 } = lab.plan.vms.find(({ name }) => name === vm) ?? {};
  const moves: SiteMove[] = [];
  const migrate = async (target: string): Promise<MoveReport> => {
    const command = ["migrate", vm, "--to", target, "--json", "--lab", lab.name, "--state", state];
    return JSON.parse((await runCommand([launcher, ...command], signal)).stdout) as MoveReport;
  };
  let at = (await lab.status()).vms.find(({ name }) => name === vm)?.host;
  try {
    while (moves.length < count) {
      const target = at === "h1" ? "h2" : "h1";
      const { report, ipv6 } = await watched(lab, address6, signal, async () => await migrate(target));
      at = target;
      await lab.sendFromClient({ kind: "ping", to: address, count: 5 });
      const before = await lab.framesBetweenSites();
      const { received } = await lab.sendFromClient({ kind: "ping", to: address, count: pings });
      const frames = (await lab.framesBetweenSites()) - before;
      const move = { ...seenOf(report, topology, frames, received), ...(ipv6 === undefined ? {} : { ipv6 }) };
      moves.push(move);
      const silences = [move, ...(ipv6 === undefined ? [] : [ipv6])].map(
        ({ silenceMs, sessionKept }) => `${silenceMs} ms${sessionKept ? "" : " (SESSION LOST)"}`,
      );
      const number = `${topology}, ${moves.length} of ${count}`;
      log(`${number}: to ${target}, silence ${silences.join(" and ")}, ${frames} frames between sites`);
    }
  } finally {
    rmSync(state, { recursive: true, force: true });
  }
  return moves;
}

/** Runs the migration with an additional IPv6 session. The migrate command itself watches the IPv4 session. */
async function watched(
  lab: Lab,
  address6: string | undefined,
  signal: AbortSignal,
  move: () => Promise<MoveReport>,
): Promise<{ readonly report: MoveReport; readonly ipv6?: NonNullable<SiteMove["ipv6"]> }> {
  if (address6 === undefined) return { report: await move() };
  const world = realWorld(lab.inventory());
  const [client] = world.probes();
  if (client === undefined) throw new Error(`the lab ${lab.name} has no client`);
  const watch = await client.watch({ address: address6, echoPort, macs: [] }, signal);
  watch.resetGap();
  const moved = await Promise.allSettled([move()]);
  const { sessionSurvived, longestGapMs } = await watch.stop();
  await world.close();
  const [result] = moved;
  if (result.status === "rejected") throw result.reason;
  return { report: result.value, ipv6: { sessionKept: sessionSurvived, silenceMs: Math.round(longestGapMs) } };
}

const launcher = fileURLToPath(new URL("../../../../trunkline", import.meta.url));

function seenOf(report: MoveReport, topology: string, framesBetweenSites: number, answered: number): SiteMove {
  const routes = report.evidence.filter(({ rule }) => rule === "evpn-host-route");
  const isInFabric = report.evidence.some(({ rule }) => rule.startsWith("evpn-"));
  return {
    topology,
    target: report.target,
    sessionKept: report.measured?.tcpSessionSurvived === true,
    silenceMs: Math.round(report.measured?.clientGapMs ?? Number.NaN),
    ...(isInFabric ? { routeFollowed: routes.length > 0 && routes.every(({ severity }) => severity === "pass") } : {}),
    framesBetweenSites,
    answered,
  };
}

function barsOf(moves: readonly SiteMove[]): readonly Bar[] {
  const inFabric = moves.filter(({ topology }) => topology === evpn);
  const followed = inFabric.filter(({ routeFollowed }) => routeFollowed === true).length;
  const worst = Math.max(0, ...inFabric.map(({ framesBetweenSites: frames }) => frames));
  const sessions = moves.flatMap((move) => [move, ...(move.ipv6 === undefined ? [] : [move.ipv6])]);
  return [
    atMost("sessions lost", sessions.filter(({ sessionKept }) => !sessionKept).length, "sessions", 0),
    ...(inFabric.length === 0
      ? []
      : [
          atLeast("moves in the fabric whose route followed", followed, "moves", inFabric.length),
          atMost("frames between the sites of the fabric for 100 packets, at most", worst, "frames", 20),
        ]),
  ];
}

function pageOf(topologies: readonly string[], moves: readonly SiteMove[]): string {
  const rows = topologies.map((topology) => {
    const own = moves.filter((move) => move.topology === topology);
    const byIpv6 = own.flatMap(({ ipv6 }) => ipv6 ?? []);
    const framesAt = (host: string): string => {
      const counts = own.filter(({ target }) => target === host).map(({ framesBetweenSites: frames }) => frames);
      return counts.length === 0 ? "–" : String(quantile(counts, 0.5));
    };
    const routed = own.filter(({ routeFollowed }) => routeFollowed !== undefined);
    return [
      topology,
      String(own.length),
      ...[own, byIpv6].map((sessions) =>
        sessions.length === 0 ? "–" : String(sessions.filter(({ sessionKept }) => sessionKept).length),
      ),
      routed.length === 0 ? "–" : `${routed.filter(({ routeFollowed }) => routeFollowed === true).length}`,
      ...[own, byIpv6].map(silenceOf),
      framesAt("h1"),
      framesAt("h2"),
    ];
  });
  const head = [
    "topology",
    "moves",
    "sessions kept",
    "by IPv6",
    "routes followed",
    "silence: median, worst",
    "by IPv6",
  ];
  return tableOf([[...head, "frames between sites, VM in dc1", "in dc2"], ...rows]);
}

function silenceOf(sessions: readonly { readonly silenceMs: number }[]): string {
  const all = sessions.map(({ silenceMs }) => silenceMs);
  return all.length === 0 ? "–" : `${quantile(all, 0.5)}, ${Math.max(...all)} ms`;
}
