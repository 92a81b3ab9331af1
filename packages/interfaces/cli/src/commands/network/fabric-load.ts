import type { Command } from "commander";
import { indexFabric, linkLoads, loadOverTime } from "@trunkline/fabric";
import type { Fabric, LinkLoad, LoadTimeline, MoveLoad } from "@trunkline/fabric";
import { TrunklineError, countText, tableLines } from "@trunkline/model";
import type { Snapshot } from "@trunkline/model";
import { freshSnapshot } from "../../access/fresh-snapshot.ts";
import { withClient } from "../../access/open-client.ts";
import { movesOf, openFabric, readText } from "../../fabric/open-fabric.ts";
import type { FabricOptions } from "../../fabric/open-fabric.ts";
import { note, printJson, printText } from "../../output/print.ts";
import { duration, percent, rate } from "../../output/units.ts";
import type { Lines } from "../../output/lines.ts";
import { requestTimeout } from "../../access/request-timeout.ts";

interface LoadOptions extends FabricOptions {
  readonly moves?: string;
  readonly all?: boolean;
  readonly top?: string;
}

export function addFabricLoadCommand(fabric: Command): void {
  fabric
    .command("load")
    .option("--file <document>", "use this fabric document")
    .option(
      "--moves <vm=host,…>",
      "migrations that run at the same time, or a JSON file with [{ endpoint, target, bytes, maxRateBps }]",
    )
    .option("--all", "include links without load")
    .option("--top <n>", "also show the n VMs with the most traffic")
    .description("show the load of each link and direction before, during and after migrations")
    .action(async (_: unknown, command: Command) => {
      await load(command.optsWithGlobals<LoadOptions>());
    });
}

async function load(options: LoadOptions): Promise<void> {
  const fabric = await openFabric(options);
  const index = indexFabric(fabric);
  const asked = loadsOf(options.moves, fabric);
  const isLive = options.file === undefined && options.moves?.includes("=") === true;
  const moves = isLive ? await asPredicted(asked, options) : asked;
  const report = linkLoads(index, { moves });
  const talkers = options.top === undefined ? [] : topTalkers(await snapshotOf(options), options.top);
  const timeline = moves.length === 0 ? null : loadOverTime(index, { moves });
  if (options.json === true) {
    printJson({
      ...report,
      links: report.links.map(linkView),
      timeline,
      ...(options.top !== undefined && { vms: talkers }),
    });
    return;
  }
  const links = options.all === true ? report.links : report.links.filter(isLoaded);
  printText([
    links.length === 0
      ? `the load of all links is unknown: there are no measurements, no flows in the fabric document and ${moves.length === 0 ? "no --moves" : "no move with a known path"}`
      : loadTable(links, { hasMoves: moves.length > 0, verbose: options.verbose === true }),
    ...report.moves.map((move) =>
      move.kind === "unknown"
        ? `${move.endpoint} to ${move.target}: ${move.why}`
        : `${move.endpoint} to ${move.target}: ${rate(move.bps)}${move.kind === "estimate" ? " at most" : ""}, limited by ${limitText(move.limitedBy)}`,
    ),
    ...(timeline === null ? [] : timelineLines(timeline)),
    ...new Set(links.flatMap(({ afterUnknown }) => afterUnknown ?? [])),
    ...uncounted(report.uncountedFlows.before.length),
    ...(options.top === undefined ? [] : [talkerText(talkers)]),
  ]);
}

/** Gives each migration the size and rate of its dry run. Without a prediction, it takes all the room of its links. */
async function asPredicted(moves: readonly MoveLoad[], options: LoadOptions): Promise<readonly MoveLoad[]> {
  return await withClient(options, { acts: false }, async ({ client }) => {
    const predicted: MoveLoad[] = [];
    for (const move of moves) {
      const body = { vm: move.endpoint, target: move.target, dryRun: true };
      const answer = await client
        .call("moves.create", { body }, { signal: requestTimeout("long") })
        .catch((error: unknown) => {
          if (!(error instanceof TrunklineError)) throw error;
          note(`the figures of ${move.endpoint} are upper bounds, because its dry run failed: ${error.message}`);
        });
      const { bytes = 0, totalMs = 0 } = (answer && "outcome" in answer ? answer.predicted : null) ?? {};
      predicted.push(bytes > 0 && totalMs > 0 ? { ...move, bytes, maxRateBps: (bytes * 8_000) / totalMs } : move);
    }
    return predicted;
  });
}

interface Talker {
  readonly vm: string;
  readonly host: string;
  readonly sentBps: number;
  readonly receivedBps: number;
}

async function snapshotOf(options: LoadOptions): Promise<Snapshot> {
  if (options.file === undefined) return await withClient(options, { acts: false }, freshSnapshot);
  throw new TrunklineError("usage.invalid", "a fabric document does not contain the current traffic of VMs", {
    hint: "Leave out --file, or --top.",
  });
}

export function topTalkers({ vms }: Pick<Snapshot, "vms">, top: string): readonly Talker[] {
  const count = Number(top);
  if (!Number.isInteger(count) || count < 1)
    throw new TrunklineError("usage.invalid", `--top needs a number of VMs, not "${top}"`, { hint: "--top 10" });
  return vms
    .flatMap(({ name, host, txBps, rxBps, isLastSeen }): readonly Talker[] =>
      txBps === null || rxBps === null || isLastSeen ? [] : [{ vm: name, host, sentBps: txBps, receivedBps: rxBps }],
    )
    .toSorted((a, b) => b.sentBps + b.receivedBps - (a.sentBps + a.receivedBps) || (a.vm < b.vm ? -1 : 1))
    .slice(0, count);
}

const talkerText = (talkers: readonly Talker[]): Lines =>
  talkers.length === 0
    ? "the traffic of VMs is unknown, because it needs two measurements: use a running controller (trunkline serve)"
    : tableLines(talkers, [
        { title: "VM", value: ({ vm }) => vm },
        { title: "HOST", value: ({ host }) => host },
        { title: "SENDS", value: ({ sentBps }) => rate(sentBps), isNumber: true },
        { title: "RECEIVES", value: ({ receivedBps }) => rate(receivedBps), isNumber: true },
      ]);

const isLoaded = ({ baseBps, afterBps, moves }: LinkLoad): boolean => baseBps > 0 || afterBps > 0 || moves.length > 0;

/** One link in the JSON output. `direction` names the sender first. */
function linkView(load: LinkLoad): Record<string, unknown> {
  const { capacityBps, duringBps } = load;
  return {
    ...load,
    direction: `${load.from}>${load.to}`,
    capacityBps: capacityBps ?? null,
    duringBps: duringBps ?? null,
  };
}

const loadTable = (
  links: readonly LinkLoad[],
  { hasMoves, verbose }: { readonly hasMoves: boolean; readonly verbose: boolean },
): Lines =>
  tableLines(
    links,
    [
      { title: "FROM", value: ({ from }) => from },
      { title: "TO", value: ({ to }) => to },
      { title: "CAPACITY", value: ({ capacityBps }) => rate(capacityBps), isNumber: true },
      {
        title: hasMoves ? "BEFORE" : "LOAD",
        value: ({ baseBps, isBaseUnknown }) => (isBaseUnknown === true ? "unknown" : rate(baseBps)),
        isNumber: true,
      },
      { title: "DURING", value: ({ duringBps }) => rate(duringBps), isNumber: true, isDetail: !hasMoves },
      {
        title: "AFTER",
        value: ({ afterBps, afterUnknown, isBaseUnknown }) =>
          afterUnknown === undefined && isBaseUnknown !== true ? rate(afterBps) : "unknown",
        isNumber: true,
        isDetail: !hasMoves,
      },
      {
        title: hasMoves ? "PEAK" : "USED",
        value: ({ utilisation: { during, after }, isBaseUnknown, moves }) =>
          percent(
            during.known && (isBaseUnknown !== true || moves.length > 0)
              ? Math.max(during.value, after.known ? after.value : 0)
              : undefined,
          ),
        isNumber: true,
      },
      {
        title: "SOURCE",
        value: ({ baseFrom, isBaseUnknown }) => (isBaseUnknown === true ? "–" : baseFrom),
        isDetail: hasMoves,
      },
      { title: "LINK", value: ({ link }) => link, isDetail: !hasParallelLinks(links) },
    ],
    verbose,
  );

const hasParallelLinks = (links: readonly LinkLoad[]): boolean =>
  new Set(links.map(({ from, to }) => `${from}\n${to}`)).size < links.length;

const limitText = (limitedBy: string | { readonly kind: string }): string =>
  typeof limitedBy === "string" ? limitedBy : limitedBy.kind;

const timelineLines = ({ makespanMs, moves }: LoadTimeline): readonly string[] => [
  ...moves.map((move) => {
    switch (move.kind) {
      case "ended":
        return `${move.endpoint}: ends after ${duration(move.endMs)}, ${rate(move.averageBps)} on average`;
      case "never-ends":
        return `${move.endpoint}: would never finish: ${move.why}`;
      case "unknown":
        return `${move.endpoint}: ${move.why}`;
    }
  }),
  `all migrations end after ${duration(makespanMs)}`,
];

const uncounted = (count: number): readonly string[] =>
  count === 0 ? [] : [`all figures are lower bounds, because the path of ${countText(count, "flow")} is unknown`];

function loadsOf(text: string | undefined, fabric: Fabric): readonly MoveLoad[] {
  if (text === undefined) return [];
  if (text.includes("=")) return movesOf(text, fabric);
  let data: unknown;
  try {
    data = JSON.parse(readText(text));
  } catch (error) {
    if (error instanceof TrunklineError) throw error;
    throw new TrunklineError("usage.invalid", `${text} is neither VM=HOST nor a JSON file with migrations`);
  }
  const isMove = (value: unknown): value is MoveLoad =>
    typeof value === "object" && value !== null && "endpoint" in value && "target" in value;
  if (!Array.isArray(data) || !data.every(isMove))
    throw new TrunklineError("usage.invalid", `${text} does not contain a list of { endpoint, target }`);
  movesOf(data.map(({ endpoint, target }) => `${endpoint}=${target}`).join(","), fabric);
  return data;
}
