/** Compares a controller without a fabric document with the byte counters of the lab's switches. */
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { Batch, LinkHistory, MoveReport, VmTraffic } from "@trunkline/model";
import type { BenchOptions } from "../bench-result.ts";
import { runCommand } from "../command.ts";

export interface Compared {
  readonly ours: number;
  readonly real: number;
}

export interface LabFigures {
  readonly flowBps: Compared;
  readonly changeBps: Compared;
  readonly batchMs: Compared;
}

/** Each stream sends 12 Mbit/s from web1 to db1 for a minute. A guest runs at most four. */
const stream = { kind: "udp", to: "10.83.120.51", port: 9, count: 60_000, bytes: 1_472, intervalMs: 1 } as const;
const limits = { streams: 4, minutes: 20, commandMs: 600_000, settleMs: 45_000, countMs: 30_000 } as const;

export async function inLab({ log, signal }: BenchOptions): Promise<LabFigures> {
  const name = `bench-${process.pid}`;
  const ended = new AbortController();
  try {
    await labUp({ name, topology: "linux-hosts-vrrp", hasAgents: true, log, signal });
    return await measure(openLab(name, { signal: AbortSignal.any([signal, ended.signal]) }), signal);
  } finally {
    ended.abort();
    await labDown({ name, log });
  }
}

async function measure(lab: Lab, signal: AbortSignal): Promise<LabFigures> {
  const run = async (...words: readonly string[]) =>
    await runCommand([...lab.machineCommand("adm"), ...words], signal, limits.commandMs);
  const trunkline = async <Answer>(line: string): Promise<Answer> =>
    JSON.parse((await run("trunkline", ...line.split(" "), "--json")).stdout) as Answer;
  await trunkline("host add root@kvm1 root@kvm2");
  for (const [at, { name, communityFile }] of (await lab.status()).snmp.entries()) {
    await run("sh", "-c", 'umask 077; echo "$0" > /root/community', readFileSync(communityFile, "utf8").trim());
    await trunkline(`switch add ${name} --address 10.83.5.${at + 2} --community-file /root/community`);
  }
  await trunkline("serve --detach --port 0");
  await trunkline("setting set balance.automation manual");
  await sleep(limits.countMs, undefined, { signal });

  const { batch } = await trunkline<{ batch: Batch }>("batch run web1=kvm2 db1=kvm2");
  const { migrations } = await trunkline<LinkHistory>("fabric history sw1/p-sw2");
  const batchMs = {
    ours: batch.predictedMs,
    real: Date.parse(migrations.at(-1)?.endedAt ?? "") - Date.parse(batch.requestedAt),
  };

  await trunkline("setting set network.sampleIntervalMs 11000");
  await trunkline("setting set network.measureTraffic true");
  for (let count = 0; count < limits.streams; count += 1) void keepSending(lab).catch(() => undefined);
  await sleep(limits.settleMs, undefined, { signal });
  const before = await portRates(lab, signal);
  const { traffic } = await trunkline<{ traffic: VmTraffic }>("vm show web1");
  const { network } = await trunkline<MoveReport>("migrate db1 --to kvm1");
  const after = await portRates(lab, signal);
  return {
    flowBps: { ours: traffic.peers.find(({ name }) => name === "db1")?.sentBps ?? Number.NaN, real: before("kvm2-3") },
    changeBps: { ours: network?.effect?.predictedBps ?? Number.NaN, real: after("p-sw1") - before("p-sw1") },
    batchMs,
  };
}

async function keepSending(lab: Lab): Promise<void> {
  for (let minute = 0; minute < limits.minutes; minute += 1) await lab.sendFromVm("web1", stream);
}

/** Returns the rates at the ports of the switches, as the sum of both directions. */
async function portRates(lab: Lab, signal: AbortSignal): Promise<(port: string) => number> {
  const read = async () => ({
    bytes: new Map((await lab.linkCounters()).map(({ b }) => [b.port, b.sent.bytes + b.received.bytes])),
    atMs: performance.now(),
  });
  const before = await read();
  await sleep(limits.countMs, undefined, { signal });
  const after = await read();
  return (port) =>
    (8_000 * ((after.bytes.get(port) ?? Number.NaN) - (before.bytes.get(port) ?? Number.NaN))) /
    (after.atMs - before.atMs);
}
