import type { DiskMovePreview, DiskMoveReport } from "@trunkline/model";
import { duration, factLines, rate, size } from "./units.ts";
import { colours } from "./colours.ts";
import type { Lines } from "./lines.ts";

type Report = DiskMoveReport | DiskMovePreview;

/** The first line of a dry run. */
export function diskMoveVerdict({ vm, disk, to, outcome }: DiskMovePreview): string {
  const can = outcome === "ready" ? "can" : colours.red("cannot");
  return `${vm} ${disk} ${can} move to ${to.pool ?? to.path}; nothing was changed`;
}

export function diskMovePlanText({ from, to, predicted, room, links }: Report): Lines {
  const images = [
    ["From", from.path],
    ["To", to.path],
  ] as const;
  if (predicted === null) return factLines(images);
  const { bytes, totalMs, range, limitedBy, pauseMs } = predicted;
  const format = from.format === to.format ? to.format : `${from.format} to ${to.format}`;
  return factLines([
    ...images,
    ["Allocated", `${size(bytes)}${room === null ? "" : ` of ${size(room.fullBytes)}`}, ${format}`],
    ["Duration", `${duration(totalMs)} (${duration(range.low)} to ${duration(range.high)}), limited by ${limitedBy}`],
    ["Guest paused", pauseMs === 0 ? undefined : duration(pauseMs)],
    ...(room === null
      ? []
      : ([
          ["Space needed", `${size(room.neededBytes)} now, ${size(room.fullBytes)} at most`],
          ["Space free", `${size(room.availableBytes)}; other disks may grow by ${size(room.promisedBytes)}`],
        ] as const)),
    ...links.map(({ from: start, to: end, bps, capacityBps }) => {
      const capacity = capacityBps === null ? "" : ` of ${rate(capacityBps)}`;
      return ["Link", `${start} to ${end}: ${rate(bps)}${capacity}`] as const;
    }),
    ["Old image", oldImageText],
  ]);
}

const oldImageText = "stays until you delete it: trunkline disk leftovers";

export function diskMoveReportText(report: DiskMoveReport): Lines {
  const { vm, disk, from, to, uses, outcome, failure, measured, predicted } = report;
  const name = colours.bold(`${vm} ${disk}`);
  const where = uses === null ? "it is unknown which image the VM uses" : `the VM uses ${uses}`;
  const headlines = {
    completed: `${name} ${colours.green("moved")} from ${from.path} to ${to.path}`,
    failed: `the move of ${name} ${colours.red("failed")}; ${where}`,
    cancelled: `the move of ${name} was cancelled; ${where}`,
    refused: `${name} was ${colours.yellow("not moved")}: nothing was changed, ${where}`,
  };
  const expected = predicted === null ? "" : ` (predicted ${duration(predicted.totalMs)})`;
  const figures = factLines([
    ["Duration", measured === null ? undefined : `${duration(measured.moveMs)}${expected}`],
    ["Guest paused", measured?.pauseMs === undefined ? undefined : duration(measured.pauseMs)],
    ["Old image", oldImageText],
  ]);
  return [
    headlines[outcome],
    ...(failure === null ? [] : [`  ${failure.message}`]),
    ...(outcome === "completed" ? figures : []),
  ];
}
