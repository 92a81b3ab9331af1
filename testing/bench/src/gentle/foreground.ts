/** Competing traffic on an uplink: one iperf3 TCP connection with a fixed target rate, from a host to the SAN. */
import { spawn } from "node:child_process";
import { setTimeout as pause } from "node:timers/promises";
import type { Lab } from "@trunkline/lab";

export interface Foreground {
  rateBps(fromMs: number, toMs: number): number;
}

interface Report {
  readonly intervals?: readonly {
    readonly sum: { readonly start: number; readonly end: number; readonly bytes: number };
  }[];
}

/** Sends for at most `mostS` seconds. Returns a function that stops the traffic and returns its rates. */
export async function startForeground(
  lab: Lab,
  { host, wantedBps, mostS }: { readonly host: string; readonly wantedBps: number; readonly mostS: number },
): Promise<() => Promise<Foreground>> {
  const { san } = lab.plan;
  if (san === undefined) throw new TypeError(`the lab ${lab.name} has no SAN to send to`);
  const enterSan = ["ip", "netns", "exec", san.node.namespace];
  const server = launch([...enterSan, "timeout", String(mostS + spareS), "iperf3", "-s", "-1"]);
  await pause(listenMs);
  const spec = ["-c", san.address, "-b", String(wantedBps), "-t", String(mostS), "-i", "0.5", "-J"];
  const client = launch([...lab.hostCommand(host), "timeout", "-s", "INT", String(mostS + spareS), "iperf3", ...spec]);
  const startedMs = performance.now() + connectMs;
  return async () => {
    client.interrupt();
    const text = await client.output;
    server.interrupt();
    await server.output;
    const { intervals = [] } = JSON.parse(text) as Report;
    if (intervals.length === 0) throw new TypeError(`iperf3 reported no data: ${text.slice(0, 200)}`);
    return {
      rateBps: (fromMs, toMs) => {
        const [from, to] = [(fromMs - startedMs) / 1000, (toMs - startedMs) / 1000];
        const within = intervals.filter(({ sum }) => sum.start >= from && sum.end <= to);
        const seconds = within.reduce((total, { sum }) => total + sum.end - sum.start, 0);
        return (within.reduce((total, { sum }) => total + sum.bytes, 0) * 8) / seconds;
      },
    };
  };
}

function launch(command: readonly string[]): { readonly output: Promise<string>; readonly interrupt: () => void } {
  const [program = "", ...words] = command;
  const child = spawn(program, words, { stdio: ["ignore", "pipe", "ignore"] });
  const pieces: Buffer[] = [];
  child.stdout.on("data", (piece: Buffer) => pieces.push(piece));
  const output = new Promise<string>((resolve, reject) => {
    child.once("error", reject);
    child.once("close", () => {
      resolve(Buffer.concat(pieces).toString());
    });
  });
  output.catch(() => undefined);
  return {
    output,
    interrupt: () => {
      child.kill("SIGINT");
    },
  };
}

const spareS = 10;
const listenMs = 500;
/** Time from the start of iperf3 until its first measured second. */
const connectMs = 150;
