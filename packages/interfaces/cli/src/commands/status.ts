import type { Command } from "commander";
import type { Client } from "@trunkline/api";
import { connectedText, countText, nextStep, problemsIn, problemsText } from "@trunkline/model";
import type { ClusterProblem } from "@trunkline/model";
import { freshSnapshot } from "../access/fresh-snapshot.ts";
import { withClient } from "../access/open-client.ts";
import { requestTimeout } from "../access/request-timeout.ts";
import type { GlobalOptions } from "../context.ts";
import { colours } from "../output/colours.ts";
import { paragraphs } from "../output/lines.ts";
import type { Lines } from "../output/lines.ts";
import { printJson, printText } from "../output/print.ts";
import { ageLines } from "../output/units.ts";
import { healthLine, nextStepLines } from "../output/verdict-text.ts";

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
        const problems = problemsText(status.problems, status.verdicts);
        const summary = `${problems}; ${connectedText(hosts)}; ${countText(running, "VM")} running`;
        if (options.json === true) printJson({ summary, ...status });
        else printText(statusText(summary, status, access.isEmbedded));
      });
    });
}

async function readStatus(client: Client) {
  const call = { signal: requestTimeout("long") };
  const [list, { items: steps }] = await Promise.all([
    client.call("alarms.list", {}, call),
    client.call("automation.checklist", {}, call),
  ]);
  const problems = problemsIn(list);
  return {
    problems,
    alarms: list.items,
    trombones: problems.filter(({ kind, isAlarm }) => kind === "trombone" && !isAlarm),
    busyLinks: problems.filter(({ kind }) => kind === "busy-link"),
    verdicts: list.verdicts ?? [],
    networkReadAt: list.networkReadAt,
    nextStep: nextStep(steps) ?? null,
  };
}

type Status = Awaited<ReturnType<typeof readStatus>>;

const marks = { critical: colours.red("critical"), warning: colours.yellow("warning "), info: "note    " } as const;

function problemLines({ severity, title, why, action: { fix, command } }: ClusterProblem): Lines {
  const step = fix === undefined ? (command ?? []) : `Fix: ${fix}`;
  return [`  ${marks[severity]}  ${title}`, [why, step].flat().map((line) => `            ${line}`)];
}

function statusText(summary: string, status: Status, isEmbedded: boolean): Lines {
  const { problems, verdicts, networkReadAt, nextStep: step } = status;
  return paragraphs([
    [colours.bold(summary), problems.map(problemLines)],
    [verdicts.map(healthLine), ageLines("The network", networkReadAt)],
    [
      isEmbedded ? "No controller runs. Settings and automation need one: trunkline serve --detach" : [],
      problems.some(({ severity }) => severity === "critical") ? [] : nextStepLines(step ?? undefined),
    ],
  ]);
}
