import { energyGapText, countText } from "@trunkline/model";
import type { HostStandby, PowerAction, PowerOverview, StandbyPhase, StandbyPreview } from "@trunkline/model";
import { decimal, duration, factLines, localTime, percent, roughly } from "./units.ts";
import type { Lines } from "./lines.ts";

const phaseTexts: Readonly<Record<StandbyPhase, string>> = {
  awake: "on",
  emptying: "evacuating",
  "turning-off": "entering standby",
  asleep: "in standby",
  waking: "waking up",
  checking: "being checked",
  lost: "not waking up",
};

export const standbyPhaseText = (phase: StandbyPhase): string => phaseTexts[phase];

export function standbyText({ host, phase, since, why, lastExit, automation }: HostStandby): Lines {
  const withReason = (text: string, reason: string | null): string => (reason === null ? text : `${text}: ${reason}`);
  const exit =
    lastExit === null
      ? "never"
      : withReason(`${lastExit.outcome} at ${localTime(lastExit.at)} after ${duration(lastExit.tookMs)}`, lastExit.why);
  return [
    withReason(`${host} is ${phaseTexts[phase]} since ${localTime(since)}`, why),
    ...factLines([
      ["Last wake-up", exit],
      ["Automation", automation ?? undefined],
    ]),
  ];
}

export function previewText({ host, effects, refusal, canForce }: StandbyPreview): Lines {
  const steps = effects.map((effect) => `  ${effect}`);
  if (refusal === null) return steps;
  const force = canForce ? "; --force turns it off anyway, this time only" : "";
  return [...steps, `  ${host} must stay on: ${refusal}${force}`];
}

export function powerText({ plan, energy }: PowerOverview, verbose = false): Lines {
  const { before, after, outlook, actions, automation, assumptions } = plan;
  const change = (text: (state: typeof before) => string): string =>
    actions.length === 0 ? text(before) : `${text(before)}, afterwards ${text(after)}`;
  const [now, soon, later] = [outlook.nowThreads, outlook.soonThreads, outlook.laterThreads].map((one) => decimal(one));
  const kwh = (wattHours: number): string => `${decimal(wattHours / 1_000)} kWh`;
  const details = [
    ...(energy.savedByDay ?? []).map(({ day, savedWh }) => [`Saved on ${day}`, kwh(savedWh)] as const),
    ...(energy.savedByHost ?? []).map(({ host, savedWh }) => [`Saved by ${host}`, kwh(savedWh)] as const),
    ["Balance score", change(({ score }) => score.toFixed(1))],
    ["CPU demand", `${now} threads now, ${soon} soon, ${later} later`],
    ["Forecast", outlook.basis],
  ] as const;
  return [
    actions.length === 0
      ? "no host should enter standby or wake up; see the reasons with: trunkline standby explain"
      : `${countText(actions.length, "change")} recommended`,
    ...actions.flatMap(actionText),
    ...factLines([
      ["Hosts on", change(({ awakeHosts }) => String(awakeHosts))],
      ["Power", change(({ watts }) => `${decimal(watts, 0)} W`) + (assumptions.length === 0 ? "" : " (estimated)")],
      ["CPU demand", change(({ cpuRatio }) => percent(cpuRatio))],
      ["Memory", change(({ memoryRatio }) => percent(memoryRatio))],
      ["Automation", automation],
      ["Energy", `${kwh(energy.usedWh)} used and ${kwh(energy.savedWh)} saved since ${localTime(energy.since)}`],
      ["Gaps", energyGapText(energy)],
      ...(verbose ? [...details, ...assumptions.map((text) => ["Assumption", text] as const)] : []),
    ]),
  ];
}

function actionText({ host, reason, sleepMs, savesJ, costsJ, riskThreadS, vms }: PowerAction): readonly string[] {
  const energy = (joules: number): string => `${decimal(joules / 3_600, 0)} Wh`;
  if (sleepMs === null)
    return [
      `  wake ${host}: costs ${energy(costsJ)}, ${countText(vms, "VM")} would migrate to it`,
      `      ${reason.message}`,
    ];
  return [
    `  put ${host} into standby for ${roughly(sleepMs)}: saves ${energy(savesJ)}, costs ${energy(costsJ)}`,
    `      ${countText(vms, "VM")} would migrate away${riskThreadS < 0.05 ? "" : `; VMs might lack ${decimal(riskThreadS)} s of CPU time until it wakes`}`,
    `      ${reason.message}`,
  ];
}

export function whyText({ plan, hosts }: PowerOverview, only: string | undefined): Lines {
  const held = plan.held.filter(({ host }) => only === undefined || host === only);
  const acted = plan.actions.filter(({ host }) => only === undefined || host === only);
  const known = hosts.filter(({ host }) => host === only);
  return [
    ...acted.flatMap(actionText),
    ...held.map(({ host, phase, reason }) => `${host} stays ${phaseTexts[phase]}: ${reason.message}`),
    ...known.map((standby) => standbyText(standby)),
  ];
}
