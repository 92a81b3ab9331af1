/** Captures the numbered datagrams of the lab's probe, as a second opinion on its count. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { onTestFinished } from "vitest";

/** tcpdump prints a line with device, direction and ports, then the packet. It ends with nine digits and a newline. */
const datagram = /^(?<device>\S+) +\S+ +IP \S+ > \S+\.(?<port>\d+): UDP, length 10\n[^]*?(?<number>\d{9})\n\n/gm;

export interface Datagram {
  readonly device: string;
  readonly number: number;
  readonly isAnswer: boolean;
}

/** Listens until the end of the test. The returned function lists what has been captured so far. */
export async function captureDatagrams(namespace: string): Promise<() => readonly Datagram[]> {
  const words = ["tcpdump", "--immediate-mode", "-B", "16384", "-s", "128", "-lnqtA", "-i", "any", "udp port 7"];
  const tcpdump = spawn("ip", ["netns", "exec", namespace, ...words]);
  onTestFinished(() => void tcpdump.kill());
  let [printed, said] = ["", ""];
  tcpdump.stdout.on("data", (data: Buffer) => (printed += data.toString()));
  tcpdump.stderr.on("data", (data: Buffer) => (said += data.toString()));
  while (!said.includes("listening on")) await once(tcpdump.stderr, "data");
  return () =>
    [...printed.matchAll(datagram)].map(({ groups = {} }) => ({
      device: groups["device"] ?? "",
      number: Number(groups["number"]),
      isAnswer: groups["port"] !== "7",
    }));
}

/** The numbers without an answer, between the first and the last answered one. */
export function unanswered(datagrams: readonly Datagram[]): readonly number[] {
  const answered = new Set(datagrams.filter(({ isAnswer }) => isAnswer).map(({ number }) => number));
  const [first, last] = [Math.min(...answered), Math.max(...answered)];
  const missing = datagrams.filter(({ number }) => number > first && number < last && !answered.has(number));
  return [...new Set(missing.map(({ number }) => number))];
}
