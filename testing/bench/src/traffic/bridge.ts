/** Samples iperf3 between two network namespaces on a Linux bridge, at rates that emulated guests do not reach. */
import { setTimeout as sleep } from "node:timers/promises";
import { realWorld } from "@trunkline/adapters";
import { bytesPerSampleAt } from "@trunkline/controller";
import { assert, hostName } from "@trunkline/model";
import type { BenchOptions } from "../bench-result.ts";
import { runCommand } from "../command.ts";
import { sum } from "../drs-optimum/small-cluster.ts";
import { alternate, ratios } from "../paired.ts";
import type { Spread } from "../paired.ts";

export interface BridgeFigures {
  /** Of the mean of the samples, against the counter of the bridge's port. */
  readonly errors: readonly { readonly rate: string; readonly errorRatio: number }[];
  /** Highest rate while both NICs are sampled, divided by the rate without sampling. */
  readonly speed: Spread;
  readonly plainBps: number;
}

const space = `tl-traffic${process.pid}`;
const macs = ["52:54:00:00:00:01", "52:54:00:00:00:02"];
const sampleS = 10;

const build = `set -e; ip netns add $0; ip -n $0 link add br0 up type bridge
for n in 1 2; do ip netns add $0-$n
  ip -n $0 link add vnet$n address fe:54:00:00:00:0$n type veth peer eth0 address 52:54:00:00:00:0$n netns $0-$n
  ip -n $0 link set vnet$n master br0 up; ip -n $0-$n address add 10.0.0.$n/24 dev eth0; ip -n $0-$n link set eth0 up
done`;

export async function onBridge({ quick, signal }: BenchOptions): Promise<BridgeFigures> {
  const name = hostName("bridge");
  const hosts = [{ name, uri: "qemu+unix:///system?socket=/nonexistent", shell: ["ip", "netns", "exec", space] }];
  const world = realWorld({ hosts, switches: [], links: [], probes: [], services: [] });
  // The controller chooses the step from the counters too. A short run keeps the step of a whole sample.
  const currentStep = async (): Promise<number> =>
    bytesPerSampleAt(await portBps(signal, async () => await sleep(1_000)), sampleS);
  const sampledBps = async (seconds: number, bytesPerSample: number): Promise<number> => {
    const nics = macs.map((mac, at) => ({ mac, bytesPerSample, hearsHellos: at === 0 }));
    const answer = await world.packets(name)?.sampleTraffic(nics, seconds, signal);
    const [sample] = answer?.known === true ? answer.value : [];
    assert(sample?.known === true, `the sample succeeds: ${JSON.stringify(answer)}`);
    return sum(sample.value.flows, ({ isSent, bps }) => (isSent ? bps : 0));
  };
  try {
    await runCommand(["sh", "-c", build, space], signal);
    const errors = [];
    for (const rate of quick ? ["400M"] : ["50M", "400M", "2G"]) {
      const samples: number[] = [];
      const countedBps = await whileSending(
        rate,
        signal,
        async () =>
          await portBps(signal, async () => {
            for (let round = 0; round < (quick ? 1 : 3); round += 1)
              samples.push(await sampledBps(sampleS, await currentStep()));
          }),
      );
      errors.push({ rate, errorRatio: sum(samples, Number) / samples.length / countedBps - 1 });
    }
    const seconds = quick ? 2 : sampleS;
    const pairs = await whileSending("0", signal, async () => {
      const step = await currentStep();
      return await alternate(
        quick ? 3 : 7,
        async () => await portBps(signal, async () => await sleep(seconds * 1000)),
        async () => await portBps(signal, async () => await sampledBps(seconds, step)),
      );
    });
    return { errors, speed: ratios(pairs, (bps) => bps), plainBps: sum(pairs, ({ a }) => a) / pairs.length };
  } finally {
    await world.close();
    await runCommand(
      ["sh", "-c", "for end in '' -1 -2; do ip netns delete $0$end; done; true", space],
      new AbortController().signal,
    );
  }
}

/** @param rate 0: as fast as possible. */
async function whileSending<T>(rate: string, signal: AbortSignal, work: () => Promise<T>): Promise<T> {
  const stop = new AbortController();
  const longestS = 600;
  const iperf = async (guest: number, ...words: readonly string[]): Promise<unknown> =>
    await runCommand(
      ["ip", "netns", "exec", `${space}-${guest}`, "iperf3", "-i", "0", ...words],
      AbortSignal.any([signal, stop.signal]),
      longestS * 1000,
    ).catch(() => undefined);
  const server = iperf(2, "-s", "-1");
  await sleep(1_000);
  const client = iperf(1, "-c", "10.0.0.2", "-b", rate, "-t", String(longestS));
  await sleep(1_000);
  try {
    return await work();
  } finally {
    stop.abort();
    await Promise.all([server, client, sleep(500)]);
  }
}

async function portBps(signal: AbortSignal, during: () => Promise<unknown>): Promise<number> {
  const read = async () => {
    const { stdout } = await runCommand(
      ["ip", "netns", "exec", space, "cat", "/sys/class/net/vnet1/statistics/rx_bytes", "/proc/uptime"],
      signal,
    );
    const [bytes = 0, seconds = 0] = stdout.split(/\s+/).map(Number);
    return { bytes, seconds };
  };
  const before = await read();
  await during();
  const after = await read();
  return (8 * (after.bytes - before.bytes)) / (after.seconds - before.seconds);
}
