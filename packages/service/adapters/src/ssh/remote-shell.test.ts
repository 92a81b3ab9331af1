import { expect, it } from "vitest";
import { sharedLimits } from "@trunkline/ports";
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

it.each([
  ["prints nothing", ""],
  ["sets the terminal's title", String.raw`printf '\033]0;kvm1\007';`],
  ["prints an error without a line break", "printf sorry >&2;"],
])("a shell runs commands after a login that %s", async (_what, login) => {
  const shell = new RemoteShell("sh", ["-c", `${login} sh -c "$0"`]);
  try {
    await shell.ready;
    expect(await shell.run(["echo", "out"])).toEqual({ status: 0, stdout: "out\n", stderr: "" });
  } finally {
    shell.retire();
  }
});

it("a long output arrives completely or not at all, and the shell stays usable", async () => {
  const shell = new RemoteShell("sh", ["-c"]);
  const print = async (bytes: number) => (await shell.run(["head", "-c", String(bytes), "/dev/zero"])).stdout.length;
  try {
    await shell.ready;
    await expect(print(sharedLimits.hostOutputBytes + 1)).rejects.toThrow("the output has more than");
    expect(await print(5_000_000)).toBe(5_000_000);
  } finally {
    shell.retire();
  }
});
