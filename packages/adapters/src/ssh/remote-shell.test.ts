import { expect, it } from "vitest";
import { RemoteShell } from "./remote-shell.ts";

/** Stands in for an ssh that reports a refused channel after each line of the error output. */
const noisySsh = String.raw`sh -c "$0" 2> >(while read -r line; do
  printf '%s\nchannel 2: open failed: connect failed: open failed\r\n' "$line"
done >&2)`;

it("messages of ssh neither hide the end of a command nor become its error output", async () => {
  const shell = new RemoteShell("bash", ["-c", noisySsh]);
  try {
    await shell.ready;
    const { status, stdout, stderr } = await shell.run(["sh", "-c", "echo out; echo error >&2; exit 3"]);
    expect([status, stdout, stderr.trim()]).toEqual([3, "out\n", "error"]);
  } finally {
    shell.retire();
  }
});
