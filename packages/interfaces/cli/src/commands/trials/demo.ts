/**
 * Demonstrates migration: vm1 moves back and forth while it serves a TCP client and writes numbered, checksummed
 * records to the SAN. The figures come from the client, the guest, the SAN's backing file, the switches and both
 * hypervisors.
 */
import { setTimeout as pause } from "node:timers/promises";
import type { Client } from "@trunkline/api";
import { openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { TrunklineError, hostName } from "@trunkline/model";
import type { MoveReport, Outcome } from "@trunkline/model";
import { withClient } from "../../access/open-client.ts";
import type { GlobalOptions } from "../../context.ts";
import { requestAndFollow } from "../../follow/follow-move.ts";
import { note, printText } from "../../output/print.ts";
import { progressPrinter } from "../../output/progress.ts";
import { findingLines, reportText } from "../../output/text.ts";
import type { Lines } from "../../output/lines.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import { migrateWithoutVlan } from "./demo-refusal.ts";

export interface DemoMove {
  readonly vm: string;
  readonly source: string;
  readonly target: string;
  readonly outcome: Outcome;
  readonly totalMs: number | null;
  readonly downtimeMs: number | null;
  readonly clientGapMs: number | null;
  readonly bytesSent: number | null;
  readonly rounds: number | null;
  readonly tcpSessionSurvived: boolean;
  readonly tcpBytesLost: number | null;
  readonly diskWritesLost: number;
  readonly sanSessionSurvived: boolean;
  readonly announceFrames: number;
  readonly switchLearnedMs: number | null;
  readonly memoryErrors: number;
  readonly predicted: { readonly totalMs: number; readonly downtimeMs: number } | null;
}

const limits = { counterPollMs: 1_000, counterPolls: 30 } as const;
const vmName = "vm1";

export async function runDemo(
  options: GlobalOptions & { lab: string },
  count: number,
): Promise<{ moves: readonly DemoMove[]; refusal: MoveReport | null; holds: boolean }> {
  const lab = openLab(options.lab);
  return await withClient(options, { acts: true }, async ({ client }) => {
    await linksCounted(client);
    const moves: DemoMove[] = [];
    for (let number = 1; number <= count; number += 1) {
      const move = await moveOnce(lab, client, options, `migration ${number} of ${count}`);
      moves.push(move);
      if (move.outcome !== "completed") break;
    }
    const last = moves.at(-1);
    if (last?.outcome !== "completed") return { moves, refusal: null, holds: false };
    const refusal = await migrateWithoutVlan(client, vmName, hostName(last.source));
    if (options.json !== true) printText(reportText(refusal, options.verbose));
    return { moves, refusal, holds: moves.every(holds) && refusal.outcome === "refused" };
  });
}

/** The load of a link needs two readings of its counters. Without them, the migrations report it as unknown. */
async function linksCounted(client: Client): Promise<void> {
  note("measuring the traffic on the uplinks, for about 15 s");
  for (let poll = 0; poll < limits.counterPolls; poll += 1) {
    const { links = [] } = await client.call("snapshot.show", { query: { fresh: true } }, { signal: requestTimeout() });
    if (links.some(({ measured }) => measured !== undefined)) return;
    await pause(limits.counterPollMs);
  }
}

const holds = (move: DemoMove): boolean =>
  move.outcome === "completed" &&
  move.tcpSessionSurvived &&
  move.tcpBytesLost === 0 &&
  move.diskWritesLost === 0 &&
  move.sanSessionSurvived &&
  move.announceFrames >= 1 &&
  move.memoryErrors === 0;

async function moveOnce(lab: Lab, client: Client, options: GlobalOptions, title: string): Promise<DemoMove> {
  const { vms, hosts } = await lab.status();
  const source = vms.find((vm) => vm.name === vmName)?.host;
  const target = hosts.find((host) => host.name !== source)?.name;
  if (source === undefined || source === null || target === undefined)
    throw new TrunklineError("lab.failed", `the VM ${vmName} does not run on any host of the lab`, {
      hint: "Repair the lab with: trunkline lab up",
    });
  note(["", title]);
  const before = await guestStatus(lab);

  const printer = progressPrinter({ verbose: options.verbose === true });
  const spec = { vm: vmName, target: hostName(target) };
  const never = new AbortController().signal;
  const report = await requestAndFollow(client, spec, printer, never);
  printer.end();

  const after = await guestStatus(lab, true);
  const disk = lab.readDiskRecords(vmName);
  const sessions = await lab.sanSessions(vmName);
  const diskWritesLost = Math.max(0, after.recordsWritten - disk.valid) + disk.corrupt + after.diskVerifyErrors;
  const move = demoMove(report, {
    diskWritesLost,
    memoryErrors: after.memoryErrors,
    sanSessionSurvived: after.writeErrors === 0 && after.recordsWritten > before.recordsWritten && sessions.length > 0,
  });
  if (options.json !== true) {
    printText(reportText(report, options.verbose));
    printText(proofText(move, after.recordsWritten, after.memoryPagesChecked));
  }
  return move;
}

async function guestStatus(lab: Lab, verify = false): Promise<NonNullable<Awaited<ReturnType<Lab["guestStatus"]>>>> {
  const status = await lab.guestStatus(vmName, { verify });
  if (status === undefined)
    throw new TrunklineError("lab.failed", `the guest ${vmName} does not answer its status port`, {
      hint: "Read its console log in the folder of the lab.",
    });
  return status;
}

function demoMove(
  report: MoveReport,
  proven: Pick<DemoMove, "diskWritesLost" | "memoryErrors" | "sanSessionSurvived">,
): DemoMove {
  const { measured, predicted } = report;
  return {
    vm: report.vm,
    source: report.source,
    target: report.target,
    outcome: report.outcome,
    totalMs: measured?.moveMs ?? null,
    downtimeMs: measured?.downtimeMs ?? null,
    clientGapMs: measured?.clientGapMs ?? null,
    bytesSent: measured?.bytesSent ?? null,
    rounds: measured?.rounds ?? null,
    tcpSessionSurvived: measured?.tcpSessionSurvived ?? false,
    tcpBytesLost: measured?.tcpBytesLost ?? null,
    announceFrames: measured?.announceFrames ?? 0,
    switchLearnedMs: measured?.switchLearnedMs ?? null,
    predicted: predicted === null ? null : { totalMs: predicted.totalMs, downtimeMs: predicted.downtimeMs },
    ...proven,
  };
}

function proofText(move: DemoMove, records: number, pages: number): Lines {
  const results = [
    {
      rule: "tcp-session",
      severity: move.tcpSessionSurvived && move.tcpBytesLost === 0 ? "pass" : "block",
      subject: move.vm,
      message: move.tcpSessionSurvived
        ? `the client's session stayed open, ${move.tcpBytesLost ?? "an unknown number of"} bytes lost`
        : "the client's session ended, or was not measured",
    },
    {
      rule: "disk-records",
      severity: move.diskWritesLost === 0 ? "pass" : "block",
      subject: move.vm,
      message: `${records} records synced by the guest, ${move.diskWritesLost} missing or damaged on the SAN`,
    },
    {
      rule: "san-session",
      severity: move.sanSessionSurvived ? "pass" : "block",
      subject: move.vm,
      message: move.sanSessionSurvived
        ? "no write failed, and the guest continued to write"
        : "a write failed, or writing stopped",
    },
    {
      rule: "guest-memory",
      severity: move.memoryErrors === 0 ? "pass" : "block",
      subject: move.vm,
      message: `${pages} pages verified inside the guest, ${move.memoryErrors} wrong`,
    },
  ] as const;
  return results.map(findingLines);
}
