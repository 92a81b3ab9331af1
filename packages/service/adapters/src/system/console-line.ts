import { spawn } from "node:child_process";
import { Duplex } from "node:stream";
import type { VmConsoleLine } from "@trunkline/ports";
import { messageOf } from "@trunkline/model";

export function consoleLine(stream: Duplex, release: () => void = () => undefined): VmConsoleLine {
  let why = "the VM's console was closed";
  // Prevents an uncaught error if the caller does not listen.
  stream.on("error", (error) => {
    why = messageOf(error);
  });
  stream.once("close", release);
  return {
    listen: (onBytes, onEnd) => {
      if (stream.destroyed) {
        onEnd(why);
        return;
      }
      stream.on("data", (bytes: Buffer) => onBytes(bytes));
      stream.once("end", () => stream.destroy());
      stream.once("close", () => onEnd(why));
    },
    send: async (bytes) => {
      if (stream.destroyed || stream.write(bytes)) return;
      await new Promise<void>((resolve) => {
        const done = (): void => {
          stream.off("drain", done).off("close", done);
          resolve();
        };
        stream.once("drain", done).once("close", done);
      });
    },
    close: () => {
      stream.destroy();
    },
  };
}

export function programStream([program = "", ...args]: readonly string[]): Duplex {
  const child = spawn(program, args, { stdio: ["pipe", "pipe", "pipe"] });
  let complaint = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    complaint = (complaint + text).slice(-stderrCharacters);
  });
  // Node also accepts a pair of its own streams, but its types list only web streams.
  const stream = Duplex.from({ writable: child.stdin, readable: child.stdout } as never);
  child.once("error", (error) => stream.destroy(error));
  child.once("close", (status) => {
    if (status === 0 || stream.destroyed) stream.destroy();
    else
      stream.destroy(new Error(complaint.trim() === "" ? `${program} ended with status ${status}` : complaint.trim()));
  });
  stream.once("close", () => child.kill());
  return stream;
}

const stderrCharacters = 2_000;
