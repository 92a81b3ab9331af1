import type { Command } from "commander";
import type { Client } from "@trunkline/api";
import { connectedText, countText, nextStep, problemsIn, problemsText, isTaskOpen, pauseText } from "@trunkline/model";
import type { ClusterProblem } from "@trunkline/model";
import { freshSnapshot } from "../access/fresh-snapshot.ts";
import { withClient } from "../access/open-client.ts";
import { requestTimeout } from "../access/request-timeout.ts";
import type { GlobalOptions } from "../context.ts";
import { colours } from "../output/colours.ts";
import { paragraphs } from "../output/lines.ts";
import type { Lines } from "../output/lines.ts";
import { exitCode, printJson, printText } from "../output/print.ts";
import { ageLines } from "../output/units.ts";
import { healthLine, nextStepLines } from "../output/verdict-text.ts";

export function addStatusCommand(program: Command): void {
  program
    .command("status")
    .description("show problems, running work and the next setup step; fails if a problem is critical")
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
        if (status.problems.some(({ severity }) => severity === "critical")) process.exitCode = exitCode.failed;
      });
    });
}

async function readStatus(client: Client) {
  const call = { signal: requestTimeout("long") };
  const [list, { items: steps }, tasks, automation] = await Promise.all([
    client.call("alarms.list", {}, call),
    client.call("automation.checklist", {}, call),
    client.call("tasks.list", { query: { kind: "task", limit: 1 } }, call),
    client.call("automation.show", {}, call),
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
    // The first page always begins with all open tasks.
    tasks: tasks.items.filter((task) => isTaskOpen(task) && task.parent === undefined),
    automation,
  };
}

type Status = Awaited<ReturnType<typeof readStatus>>;

const marks = { critical: colours.red("critical"), warning: colours.yellow("warning "), info: "note    " } as const;

function problemLines({ severity, title, why, action: { fix, command } }: ClusterProblem): Lines {
  const step = fix === undefined ? (command ?? []) : `Fix: ${fix}`;
  return [`  ${marks[severity]}  ${title}`, [why, step].flat().map((line) => `            ${line}`)];
}

const shownTasks = 10;

function workLines({ tasks, automation }: Status): Lines {
  const more = tasks.length - shownTasks;
  return [
    automation.paused ? colours.yellow(pauseText(automation)) : [],
    tasks
      .slice(0, shownTasks)
      .map(({ title, object, result }) => `${title}${object ? ` ${object.name}` : ""}: ${result}`),
    more > 0 ? `${countText(more, "more task")}: trunkline task list` : [],
  ];
}

function statusText(summary: string, status: Status, isEmbedded: boolean): Lines {
  const { problems, verdicts, networkReadAt, nextStep: step } = status;
  return paragraphs([
    [colours.bold(summary), problems.map(problemLines)],
    workLines(status),
    [verdicts.map(healthLine), ageLines("The network", networkReadAt)],
    [
      isEmbedded ? "No controller runs. Settings and automation need one: trunkline serve --detach" : [],
      problems.some(({ severity }) => severity === "critical") ? [] : nextStepLines(step ?? undefined),
    ],
  ]);
}
