/**
 * `switch-over [--pairs N] [--release NAME]`
 *
 * Migrates one guest in turns by virsh, by virsh with Trunkline's first downtime limit, and by Trunkline, uncompressed
 * at 250 Mbit/s between Linux bridges. A client sends a TCP segment and a numbered datagram every 5 ms.
 */
import { DowntimeLadder } from "@trunkline/migration";
import type { MoveReport } from "@trunkline/model";
import { withTopology } from "../bench-lab.ts";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { runCommand } from "../command.ts";
import { quantile } from "../paired.ts";
import { tableOf } from "../table.ts";
import { TestBed } from "../transfer/test-bed.ts";
import type { Timed } from "../transfer/test-bed.ts";
import { topologyOf } from "../transfer/topology.ts";

export const description = "lost packets and client outage of a switch-over, compared with virsh";

const vm = "vm1";
const qemuDowntimeMs = 300;
const methods = ["virsh", "virsh with our limit", "Trunkline"] as const;
type Method = (typeof methods)[number];

interface Run extends Timed {
  readonly method: Method;
  readonly downtimeMs: number;
  /** From the record of Perform's end to the record of the permit. */
  readonly permitMs?: number;
}

export async function run(options: BenchOptions): Promise<BenchResult> {
  const { args, quick, log, signal } = options;
  const runs: Run[] = [];
  await withTopology(options, topologyOf(1, 256, args["release"]), async (lab) => {
    const virshOn = async (host: string, ...words: readonly string[]): Promise<string> =>
      (await runCommand([...lab.machineCommand(host), "virsh", "-c", "qemu:///system", ...words], signal)).stdout;
    await TestBed.with(lab, 250e6, signal, async (bed, service) => {
      const measure = async (method: Method): Promise<Run> => {
        const { source, target } = await bed.placeOf(vm);
        const limitMs = method === "virsh with our limit" ? new DowntimeLadder(qemuDowntimeMs).limitMs : qemuDowntimeMs;
        await virshOn(source, "migrate-setmaxdowntime", vm, String(limitMs));
        const timed = await bed.withClient(async () =>
          method === "Trunkline"
            ? await bed.trunkline(source, ["migrate", vm, "--to", target, "--transport", "plain"])
            : await bed.virsh([vm], []),
        );
        const job = await virshOn(target, "domjobinfo", "--completed", vm).catch(() => "");
        const downtimeMs = Number(/Total downtime: +(\d+)/.exec(job)?.[1]);
        if (method !== "Trunkline") return { ...timed, method, downtimeMs };
        const { moveId, measured } = JSON.parse(timed.stdout) as MoveReport;
        const permitMs = await service.msBetween(moveId, "performed", "permitted");
        return { ...timed, method, downtimeMs: measured?.downtimeMs ?? downtimeMs, permitMs };
      };
      for (let round = Number(args["pairs"] ?? (quick ? 1 : 9)); round > 0; round -= 1)
        for (const method of methods) {
          const one = await measure(method);
          log(
            `${method}: ${one.packetsLost} lost, pause ${one.downtimeMs} ms, outage ${one.outageMs} ms, permit ${one.permitMs} ms`,
          );
          runs.push({ ...one, stdout: "" });
        }
    });
  });
  const all = (method: Method, figure: Exclude<keyof Run, "method" | "stdout">): readonly number[] =>
    runs.filter((one) => one.method === method).map((one) => one[figure] ?? Number.NaN);
  const median = (...which: Parameters<typeof all>): number => quantile(all(...which), 0.5);
  const columns = ["packetsLost", "downtimeMs", "outageMs"] as const;
  return {
    figures: { runs },
    bars: [
      atMost(
        "most datagrams that a migration by Trunkline lost",
        Math.max(...all("Trunkline", "packetsLost")),
        "packets",
        0,
      ),
      atMost("client outage", median("Trunkline", "outageMs") / median("virsh", "outageMs"), "of virsh's", 0.5),
      atMost("the permit's part of the pause", median("Trunkline", "permitMs"), "ms", 10),
    ],
    table: tableOf([
      ["median", "datagrams lost", "pause, ms", "client outage, ms"],
      ...methods.map((method) => [method, ...columns.map((figure) => median(method, figure).toFixed(0))]),
    ]),
  };
}
