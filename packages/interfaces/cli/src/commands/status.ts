import type { Command } from "commander";
import type { Client } from "@trunkline/api";
import {
  indexFabric,
  linksOnMap,
  streamsOf,
  trafficProblems,
  withTraffic,
  withTrafficWarning,
} from "@trunkline/fabric";
import { connectedText, countText, incidentsOf, nextStep, problemsText } from "@trunkline/model";
import { freshSnapshot } from "../access/fresh-snapshot.ts";
import { withClient } from "../access/open-client.ts";
import { requestTimeout } from "../access/request-timeout.ts";
import type { GlobalOptions } from "../context.ts";
import { colours } from "../output/colours.ts";
import { paragraphs } from "../output/lines.ts";
import type { Lines } from "../output/lines.ts";
import { printJson, printText } from "../output/print.ts";
import { nextStepLines, verdictLine } from "../output/verdict-text.ts";

export function addStatusCommand(program: Command): void {
  program
    .command("status")
    .description("show the health of the cluster, its problems, and the next setup step")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      await withClient(options, { acts: false }, async (access) => {
        const { hosts, vms } = await freshSnapshot(access);
        const status = await readStatus(access.client);
        const running = vms.filter(({ power, isLastSeen }) => power === "running" && !isLastSeen).length;
        const problems = problemsText(problemsOf(status), status.verdicts);
        const summary = `${problems}; ${connectedText(hosts)}; ${countText(running, "VM")} running`;
        if (options.json === true) printJson({ summary, ...status });
        else printText(statusText(summary, status, access.isEmbedded));
      });
    });
}

async function readStatus(client: Client) {
  const call = { signal: requestTimeout("long") };
  const { fabric } = await client.call("fabric.show", {}, call);
  const { items: alarms, verdicts = [] } = await client.call("alarms.list", {}, call);
  const { items: steps } = await client.call("automation.checklist", {}, call);
  const { items: moves } = await client.call("moves.list", { query: { isOver: false, limit: 100 } }, call);
  const index = indexFabric(withTraffic(fabric));
  const traffic = trafficProblems(index, linksOnMap(index, { streams: streamsOf(moves) }));
  return {
    alarms,
    trombones: traffic.filter(({ kind }) => kind === "trombone"),
    busyLinks: traffic.filter(({ kind }) => kind !== "trombone"),
    verdicts: verdicts.map((one) => (one.subject === "network" ? withTrafficWarning(one, traffic) : one)),
    nextStep: nextStep(steps) ?? null,
  };
}

type Status = Awaited<ReturnType<typeof readStatus>>;

const problemsOf = ({ alarms, trombones, busyLinks }: Status) => [...incidentsOf(alarms), ...trombones, ...busyLinks];

const marks = { critical: colours.red("critical"), warning: colours.yellow("warning ") } as const;

function statusText(summary: string, status: Status, isEmbedded: boolean): Lines {
  const { verdicts, nextStep: step } = status;
  const problems = problemsOf(status);
  return paragraphs([
    [colours.bold(summary), problems.map(({ severity, title, why }) => `  ${marks[severity]}  ${title}: ${why}`)],
    verdicts.map((one) => verdictLine(one.subject, one)),
    [
      isEmbedded ? "No controller runs. Settings and automation need one: trunkline serve --detach" : [],
      problems.some(({ severity }) => severity === "critical") ? [] : nextStepLines(step ?? undefined),
    ],
  ]);
}
