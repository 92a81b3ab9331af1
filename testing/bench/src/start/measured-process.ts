/** Measures the duration, CPU time and memory of a program, including its child processes. */
import { execFile } from "node:child_process";
import { arch } from "node:process";
import { promisify } from "node:util";
import { TrunklineError } from "@trunkline/model";
import { limits } from "../limits.ts";

export interface Taken {
  readonly wallMs: number;
  readonly processorMs: number;
  readonly memoryMiB: number;
}

/** System call numbers of wait4 (asm/unistd_64.h and asm-generic/unistd.h). */
const wait4: Readonly<Record<string, number>> = { x64: 61, arm64: 260 };

/**
 * Node.js only reports the resource usage of all child processes together. This Perl script calls wait4(2) for a single
 * one. Struct rusage starts with two times (seconds and microseconds), followed by the memory in KiB.
 */
const script = `
use Time::HiRes "time";
my $call = shift; my $begun = time; my $pid = fork // die;
if (!$pid) { open STDOUT, ">", "/dev/null"; exec @ARGV or die }
my $status = pack "i", 0; my $usage = "\\0" x 144;
syscall($call, $pid, $status, 0, $usage) == $pid or die;
my ($s, $us, $ks, $kus, $kib) = unpack "q5", $usage;
printf "%d %f %f %d", unpack("i", $status), time - $begun, $s + $ks + ($us + $kus) / 1e6, $kib;`;

export async function measured(command: readonly string[], signal: AbortSignal): Promise<Taken> {
  const call = wait4[arch];
  if (call === undefined)
    throw new TrunklineError("lab.failed", `this benchmark does not support the processor architecture ${arch}`);
  const options = { signal, timeout: limits.commandMs, maxBuffer: limits.commandOutputBytes };
  const { stdout, stderr } = await promisify(execFile)("perl", ["-e", script, String(call), ...command], options);
  const [status, wallS = Number.NaN, processorS = Number.NaN, memoryKiB = Number.NaN] = stdout.split(" ").map(Number);
  if (status !== 0)
    throw new TrunklineError("lab.failed", `\`${command.join(" ")}\` failed: ${stderr.slice(-limits.excerptChars)}`, {
      hint: "Run the command by hand to see more.",
    });
  return { wallMs: wallS * 1_000, processorMs: processorS * 1_000, memoryMiB: memoryKiB / 1_024 };
}
