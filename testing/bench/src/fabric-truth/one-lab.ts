/**
 * Tests one topology: creates the lab, moves the VMs through all placements, and compares each endpoint pair with the
 * prediction.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { flowPath, indexFabric, linkId } from "@trunkline/fabric";
import type { Fabric, FabricIndex } from "@trunkline/fabric";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { runCommand } from "../command.ts";
import { pairsOf, placementsOf } from "./cases.ts";
import type { Pair, Placement } from "./cases.ts";
import { electionsOf } from "./elections.ts";
import type { ElectionCase } from "./elections.ts";
import { compare, expectationOf } from "./expectation.ts";
import type { CountedVlan, PathVerdict } from "./expectation.ts";
import { findNetwork } from "./found-network.ts";
import { backgroundOf, measurePairs } from "./measure.ts";
import type { Measured, Scope } from "./measure.ts";

export interface TruthCase extends PathVerdict {
  readonly topology: string;
  readonly placement: string;
  readonly pair: string;
  readonly isOpen: boolean;
  readonly sent: number;
  readonly received: number;
}

export interface TruthOptions {
  readonly topology: string;
  readonly isFound: boolean;
  readonly count: number;
  readonly intervalMs: number;
  /** Must be long enough that a single hello message hardly changes the rate. */
  readonly backgroundMs: number;
  readonly tolerance: number;
  readonly placements: readonly [number, number];
  readonly pairsAtMost: number;
  readonly log: (line: string) => void;
  readonly signal: AbortSignal;
}

export interface TruthOfLab {
  readonly cases: readonly TruthCase[];
  readonly elections: readonly ElectionCase[];
}

type FabricWith = (placement: Placement) => Promise<Fabric>;

export async function truthOf(options: TruthOptions): Promise<TruthOfLab> {
  const { topology, log, signal } = options;
  const name = `ft${process.pid}`;
  const state = mkdtempSync(join(tmpdir(), "tl-truth-"));
  try {
    await labUp({ name, topology, hasAgents: options.isFound, signal, log });
    const lab = openLab(name, { signal });
    const found = options.isFound ? await findNetwork(lab, state, signal) : undefined;
    try {
      const fabricWith: FabricWith = async (placement) => await (found?.fabric(placement) ?? lab.fabric());
      const cases: TruthCase[] = [];
      const [first, last] = options.placements;
      let now: Placement = new Map(lab.plan.vms.map(({ name: vm, host }) => [vm, host]));
      for (const placement of placementsOf(lab.plan).slice(first - 1, last)) {
        for (const [vm, target] of placement)
          if (now.get(vm) !== target) await moveTo(lab, { vm, target }, state, signal);
        now = placement;
        cases.push(...(await casesOf(lab, placement, await fabricWith(placement), options)));
      }
      // Elections are only tested in the run that includes the first placement.
      return { cases, elections: first > 1 ? [] : await electionsOf(lab, await fabricWith(new Map()), options) };
    } finally {
      await found?.close();
    }
  } finally {
    await labDown({ name });
    rmSync(state, { recursive: true, force: true });
  }
}

async function casesOf(
  lab: Lab,
  placement: Placement,
  fabric: Fabric,
  options: TruthOptions,
): Promise<readonly TruthCase[]> {
  const { topology, pairsAtMost, log, signal } = options;
  const index = indexFabric(fabric);
  const scope = scopeOf(lab, fabric);
  const background = await backgroundOf(lab, scope, options.backgroundMs, signal);
  const where = [...placement].map(([vm, host]) => `${vm} on ${host}`).join(", ");
  log(`${topology}: ${where}`);
  const cases: TruthCase[] = [];
  const pairs = pairsOf(lab.plan).slice(0, pairsAtMost);
  for await (const [pair, measured] of measurePairs(lab, pairs, { ...options, scope, background })) {
    const found = {
      topology,
      placement: where,
      pair: `${pair.from.name} to ${pair.to.name}`,
      ...compareWithPrediction(index, pair, measured, options),
    };
    if (!found.agrees) log(`  ${found.pair}: ${found.differing.join("; ")}`);
    cases.push(found);
  }
  return cases;
}

type Judged = Omit<TruthCase, "topology" | "placement" | "pair">;

function compareWithPrediction(
  index: FabricIndex,
  { from, to }: Pair,
  { sent, received, frames }: Measured,
  { count, tolerance }: TruthOptions,
): Judged {
  const path = flowPath(index, { name: "measured", from: from.name, to: to.name, rateBps: 0 });
  const expectation = expectationOf(path, count, countedVlanIn(index));
  const figures = { sent, received, isOpen: false };
  switch (expectation.kind) {
    case "none":
      return { ...figures, agrees: false, worstRatio: 1, differing: [`nothing was predicted: ${expectation.why}`] };
    case "lost": {
      const agrees = received === 0;
      const differing = agrees ? [] : [`${received} answers came, none was predicted: ${expectation.why}`];
      return { ...figures, agrees, worstRatio: received / count, differing };
    }
    case "arrives": {
      const verdict = compare(expectation.alternatives, frames, count, tolerance);
      const lost = received < count * (1 - tolerance) ? [`${received} of ${sent} were answered`] : [];
      const isOpen = expectation.alternatives.length > 1;
      return {
        ...figures,
        isOpen,
        ...verdict,
        agrees: verdict.agrees && lost.length === 0,
        differing: [...verdict.differing, ...lost],
      };
    }
  }
}

/** Leaf switches encapsulate tenant frames, so all VLANs count as the VLAN of the link. */
const countedVlanIn =
  (index: FabricIndex): CountedVlan =>
  (name, vlan) => {
    const link = index.fabric.links.find((one) => linkId(one) === name);
    const [a, b] = [link?.a, link?.b].map((end) => (end === undefined ? undefined : index.port(end)));
    return a?.isRouted === true && b?.isRouted === true && a.vlans.kind === "access" ? a.vlans.tag : vlan;
  };

function scopeOf(lab: Lab, fabric: Fabric): Scope {
  const tenants = [...lab.plan.vms, ...lab.plan.clients].map(({ segment }) => segment.vlanId);
  const transits = fabric.devices.flatMap((device) => (device.interfaces ?? []).map(({ segment }) => segment));
  const vlans = fabric.segments.filter(({ name }) => transits.includes(name)).map(({ vlan }) => vlan);
  return { links: new Set(fabric.links.map(linkId)), vlans: new Set([...tenants, ...vlans]) };
}

/** Migrates the VM with Trunkline. If the topology announces host routes, updates the route of the VM. */
async function moveTo(
  lab: Lab,
  { vm, target }: { vm: string; target: string },
  state: string,
  signal: AbortSignal,
): Promise<void> {
  const command = ["migrate", vm, "--to", target, "--json", "--lab", lab.name, "--state", state];
  await runCommand([launcher, ...command], signal);
  if ((await lab.fabric()).hostRoutes.some((policy) => policy.mode !== "prefix")) await lab.setHostRoute(vm, target);
}

const launcher = fileURLToPath(new URL("../../../../trunkline", import.meta.url));
