/**
 * Demonstrates traffic tromboning with real packets. Two VMs move to the other data centre while their gateway stays,
 * so their traffic crosses the link between the sites twice. Filters for gateway hellos and the virtual MAC then give
 * each site its own gateway. In an EVPN fabric, every leaf is the gateway and the problem does not occur.
 * Each step is predicted from the lab's fabric, then measured by counting frames on the link between the sites.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { flowPath, indexFabric, linkId } from "@trunkline/fabric";
import type { Fabric, Path } from "@trunkline/fabric";
import { openLab } from "@trunkline/lab";
import type { FilterPlan, Lab } from "@trunkline/lab";
import { TrunklineError, commandLine, hostName } from "@trunkline/model";
import { withClient } from "../../access/open-client.ts";
import type { GlobalOptions } from "../../context.ts";
import { requestAndFollow } from "../../follow/follow-move.ts";
import { note, printText } from "../../output/print.ts";
import { progressPrinter } from "../../output/progress.ts";
import type { Lines } from "../../output/lines.ts";

export interface TromboneStep {
  readonly step: "before" | "after" | "mended" | "evpn";
  readonly packets: number;
  readonly answered: number;
  /** Frames of the requests and answers on the link between the sites, in both directions. */
  readonly predictedFrames: number;
  readonly measuredFrames: number;
  readonly there: readonly string[];
  readonly back: readonly string[];
  readonly agrees: boolean;
}

const demoSetup = { topology: "two-dc-stretched", from: "web1", to: "db1", target: "h2" } as const;
const packets = 100;
const intervalMs = 10;
/** Allowed share of other frames, such as gateway hellos. */
const tolerance = 0.05;
/**
 * Maximum time for a second router to become active. Routers detect a failure after about three hellos (RFC 9568, 6.1).
 */
const takeOverMs = 30_000;
const pauseMs = 500;

export const tromboneTopology = demoSetup.topology;
export const evpnTopology = "two-dc-evpn";

type LabCommandOptions = GlobalOptions & { readonly lab: string };
type AnnounceStep = (step: TromboneStep["step"], title: string) => Promise<void>;

function stepAnnouncer(
  { json }: GlobalOptions,
  lab: Lab,
): { readonly steps: readonly TromboneStep[]; readonly announceStep: AnnounceStep } {
  const steps: TromboneStep[] = [];
  const announceStep: AnnounceStep = async (step, title) => {
    const found = await measure(lab, step);
    steps.push(found);
    if (json !== true) printText(textOf(title, found));
  };
  return { steps, announceStep };
}

export async function runTrombone(options: LabCommandOptions, signal: AbortSignal): Promise<readonly TromboneStep[]> {
  const lab = openLab(options.lab, { signal });
  const { steps, announceStep } = stepAnnouncer(options, lab);

  await announceStep("before", `${demoSetup.from} and ${demoSetup.to} are both in the first data centre`);
  for (const vm of [demoSetup.from, demoSetup.to]) await moveThere(options, vm);
  await announceStep("after", "both VMs have migrated to the second data centre, but their gateway has not");

  const crossing = await interconnectOf(lab);
  const drops: FilterPlan["drops"] = ["hello", "virtualMac", "gatewayArp"];
  const { a } = crossing;
  await lab.setFilters(a.device, a.port, { drops });
  note(`${linkId(crossing)} now blocks gateway hellos, the virtual MAC address and ARP of gateways`);
  try {
    await bothActive(lab, signal);
    await announceStep("mended", "each site has its own gateway");
  } finally {
    await lab.setFilters(a.device, a.port, undefined);
  }
  return steps;
}

export async function runEvpn(options: LabCommandOptions, signal: AbortSignal): Promise<readonly TromboneStep[]> {
  const { steps, announceStep } = stepAnnouncer(options, openLab(options.lab, { signal }));
  for (const vm of [demoSetup.from, demoSetup.to]) await moveThere(options, vm);
  await announceStep("evpn", "the same VMs have migrated in an EVPN fabric, where every leaf switch is their gateway");
  return steps;
}

async function moveThere(options: GlobalOptions, vm: string): Promise<void> {
  note("");
  const printer = progressPrinter({ verbose: options.verbose === true });
  const never = new AbortController().signal;
  const report = await withClient(
    options,
    { acts: true },
    async ({ client }) => await requestAndFollow(client, { vm, target: hostName(demoSetup.target) }, printer, never),
  );
  printer.end();
  if (report.outcome === "completed") return;
  throw new TrunklineError("move.failed", `${vm} did not migrate: ${report.failure?.message ?? report.outcome}`);
}

async function interconnectOf(lab: Lab): Promise<Fabric["links"][number]> {
  const { links, devices } = await lab.fabric();
  const siteOf = ({ device }: Fabric["links"][number]["a"]): string | undefined =>
    devices.find(({ name }) => name === device)?.site;
  const link = links.find(({ a, b }) => [a, b].every((end) => siteOf(end) !== undefined) && siteOf(a) !== siteOf(b));
  if (link !== undefined) return link;
  throw new TrunklineError("lab.failed", `the lab ${lab.name} has no link between sites`, {
    hint: `Build it with: ${commandLine`trunkline lab up ${demoSetup.topology} --lab ${lab.name}`}`,
  });
}

async function measure(lab: Lab, step: TromboneStep["step"]): Promise<TromboneStep> {
  const fabric = await lab.fabric();
  const assumed = step === "mended" ? withFilters(fabric) : fabric;
  const path = flowPath(indexFabric(assumed), { name: "talk", from: demoSetup.from, to: demoSetup.to, rateBps: 0 });
  const between = linkId(await interconnectOf(lab));
  const crossings = [path.forward, path.reverse].flatMap(linksOf).filter((link) => link === between).length;
  const to = lab.plan.vms.find(({ name }) => name === demoSetup.to)?.address ?? "";
  const traffic = { kind: "ping", to, intervalMs } as const;
  // Fill ARP caches and MAC tables before counting.
  await lab.sendFromVm(demoSetup.from, { ...traffic, count: 5 });
  const first = await lab.framesBetweenSites();
  const counted = await lab.sendFromVm(demoSetup.from, { ...traffic, count: packets });
  const measuredFrames = (await lab.framesBetweenSites()) - first;
  const predictedFrames = crossings * packets;
  const answered = counted?.received ?? 0;
  return {
    step,
    packets,
    answered,
    predictedFrames,
    measuredFrames,
    there: devicesOf(path.forward),
    back: devicesOf(path.reverse),
    agrees:
      Math.abs(measuredFrames - predictedFrames) <= 4 * tolerance * packets && answered > packets * (1 - tolerance),
  };
}

/** Adds the filters of this demonstration, which the lab's document does not contain. */
const withFilters = (fabric: Fabric): Fabric => ({
  ...fabric,
  links: fabric.links.map((link) =>
    link.kind === "dci" ? { ...link, filters: { hello: "yes", virtualMac: "yes", gatewayArp: "yes" } } : link,
  ),
});

const linksOf = (flowPath: Path): readonly string[] =>
  "legs" in flowPath ? flowPath.legs.flatMap((leg) => leg.crossings.map(({ link }) => link)) : [];

function devicesOf(flowPath: Path): readonly string[] {
  if (!("legs" in flowPath)) return [];
  const crossings = flowPath.legs.flatMap((leg) => leg.crossings);
  return [...crossings.slice(0, 1).map(({ from }) => from), ...crossings.map(({ to }) => to)];
}

async function bothActive(lab: Lab, signal: AbortSignal): Promise<void> {
  const gateways = (await lab.fabric()).gateways.filter(({ members }) => members.length > 1);
  const deadline = performance.now() + takeOverMs;
  for (const { name, members } of gateways)
    while ((await lab.activeGateways(name)).length < members.length) {
      if (performance.now() > deadline)
        throw new TrunklineError("lab.failed", `the second router of ${name} did not become active`);
      await sleep(pauseMs, undefined, { signal });
    }
}

function textOf(title: string, found: TromboneStep): Lines {
  const verdict = found.agrees ? "as predicted" : "NOT as predicted";
  return [
    ["", title],
    `  outbound   ${found.there.join(" > ")}`,
    `  inbound    ${found.back.join(" > ")}`,
    `  predicted  ${found.predictedFrames} frames between the sites for ${found.packets} packets and their replies`,
    `  counted    ${found.measuredFrames}: ${verdict}; ${found.answered} of ${found.packets} packets were answered`,
  ];
}
