import { commandLine, countText, effectText, moveCostText, planCostText, tableLines } from "@trunkline/model";
import type { BalancePlan, FirstPlace, HostObservation, HostPressure, VmTarget, VmTargets } from "@trunkline/model";
import { percent } from "./units.ts";
import type { Lines } from "./lines.ts";

export function balanceText(plan: BalancePlan, verbose = false): Lines {
  const { score, terms, network, hosts, moves, held, leftAlone = [], threshold, movesByThreshold } = plan;
  if (hosts.length === 0) return "there are no hosts to balance";
  const hasMoves = moves.length > 0;
  const change = (before: number, after: number): string =>
    hasMoves ? `${points(before)}, afterwards ${points(after)}` : points(before);
  const details = [
    `  balance score, of 100: ${change(score.before, score.after)}`,
    `  best possible score: ${points(score.bound)}`,
    ...terms.map(({ name, before, after }) => `  points lost to ${name}: ${change(before, after)}`),
    ...(network === undefined ? [] : [`  points lost to traffic: ${change(network.before, network.after)}`]),
    `  migrations at the thresholds 1 to 5: ${movesByThreshold.join(", ")}`,
  ];
  const price = planCostText(plan);
  const count = hasMoves ? countText(moves.length, "migration") : "no migration";
  return [
    `${count} recommended at threshold ${threshold}${price === undefined ? "" : `; ${price}`}`,
    ...(plan.isIncomplete === true
      ? ["  busy guests are still being measured, so the plan may change: run the command again in a minute"]
      : []),
    ...movesText(plan, verbose),
    ...outcomesText(plan),
    ...held.map(({ host, why }) => `  skipped  ${host}: ${why}`),
    ...leftAlone.map(({ vms, why }) => `  left     ${countText(vms, "VM")} in place: ${why}`),
    ...(verbose ? details : []),
    "",
    tableLines(hosts, hasMoves ? hostColumns : hostColumns.filter(({ title }) => title !== "AFTER"), verbose),
  ];
}

export function movesText({ moves }: BalancePlan, verbose = false): readonly string[] {
  return moves.flatMap((move) => {
    const { name, source, target, gain, cost, mends, level, reason, effect } = move;
    return [
      `  ${name} from ${source} to ${target}${mends.map((rule) => `, for rule ${rule}`).join("")}: ${moveCostText(move)}`,
      `      ${reason}`,
      ...(effect === undefined ? [] : [`      ${effectText(effect)}`]),
      ...(verbose
        ? [`      gains ${points(gain)} points and costs ${points(cost)}; recommended from threshold ${level}`]
        : []),
    ];
  });
}

export function outcomesText({ rules }: BalancePlan): readonly string[] {
  return rules
    .filter(({ state }) => state !== "kept")
    .flatMap(({ name, state, why }) => [`  ${state.padEnd(8)} rule ${name}`, ...why.map((text) => `      ${text}`)]);
}

export function targetsText({ name, host, here, why, targets }: VmTargets, verbose = false): Lines {
  return [
    `${name} runs on ${host}: ${verbose ? `score ${points(here.score)}, ` : ""}CPU ${percent(here.cpuRatio)}, memory ${percent(here.memoryRatio)}`,
    ...why.map((sentence) => `  ${sentence}`),
    "",
    tableLines(targets, targetColumns, verbose),
  ];
}

export function firstPlaceText(
  { best, hosts, closed }: FirstPlace,
  observed: readonly Pick<HostObservation, "name" | "uri">[],
): Lines {
  const uri = observed.find(({ name }) => name === best)?.uri;
  const lines = closed.map(({ host, why }) => `  not on ${host}: ${why}`);
  if (best === null) return ["no host can take the VM", ...lines];
  return [
    `best host: ${best}; start the VM with: ${commandLine`virsh -c ${uri ?? "URI"} start`} …`,
    "",
    tableLines(hosts, placeColumns),
    ...lines,
  ];
}

const placeColumns = [
  { title: "HOST", value: ({ host }: FirstPlace["hosts"][number]) => host },
  { title: "CPU", value: ({ cpuRatio }: FirstPlace["hosts"][number]) => percent(cpuRatio), isNumber: true },
  { title: "MEMORY", value: ({ memoryRatio }: FirstPlace["hosts"][number]) => percent(memoryRatio), isNumber: true },
] as const;

const targetColumns = [
  { title: "TARGET", value: ({ host }: VmTarget) => host },
  {
    title: "GAIN",
    value: ({ gain }: VmTarget) => (gain === null ? "–" : points(gain)),
    isNumber: true,
    isDetail: true,
  },
  { title: "CPU", value: ({ after }: VmTarget) => (after === null ? "–" : percent(after.cpuRatio)), isNumber: true },
  {
    title: "MEMORY",
    value: ({ after }: VmTarget) => (after === null ? "–" : percent(after.memoryRatio)),
    isNumber: true,
  },
  {
    title: "SCORE",
    value: ({ after }: VmTarget) => (after === null ? "–" : points(after.score)),
    isNumber: true,
    isDetail: true,
  },
  { title: "", value: ({ obstacle }: VmTarget) => obstacle ?? "" },
] as const;

const hostColumns = [
  { title: "HOST", value: ({ host }: HostPressure) => host },
  { title: "CPU", value: ({ before }: HostPressure) => percent(before.cpuRatio), isNumber: true },
  { title: "AFTER", value: ({ after }: HostPressure) => percent(after.cpuRatio), isNumber: true },
  { title: "MEMORY", value: ({ before }: HostPressure) => percent(before.memoryRatio), isNumber: true },
  { title: "AFTER", value: ({ after }: HostPressure) => percent(after.memoryRatio), isNumber: true },
  { title: "SCORE", value: ({ before }: HostPressure) => points(before.score), isNumber: true, isDetail: true },
  { title: "AFTER", value: ({ after }: HostPressure) => points(after.score), isNumber: true, isDetail: true },
  { title: "", value: ({ closed, slowDisks }: HostPressure) => closed ?? slowDisks ?? "" },
] as const;

/** Adding zero turns a negative zero into zero. */
const points = (value: number): string => (Math.round(value * 10) / 10 + 0).toFixed(1);
