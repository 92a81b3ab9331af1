/** Listens with the real tcpdump in an empty network namespace, with the shell tools of GNU and of BusyBox. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { commandShell } from "../../system/command-shell.ts";
import { captureFrame } from "./capture-frame.ts";
import { describe, expect, onTestFinished, test } from "vitest";

const never = new AbortController().signal;

describe.runIf(process.getuid?.() === 0).each([
  ["GNU", []],
  ["BusyBox", ["sh", "timeout", "cat"]],
])("a host with the tools of %s", (_, applets) => {
  async function listenOn(device: string) {
    const folder = mkdtempSync(join(tmpdir(), "tl-listen-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const busybox = execFileSync("which", ["busybox"], { encoding: "utf8" }).trim();
    for (const applet of applets) symlinkSync(busybox, join(folder, applet));
    const start = 'ip link set lo up && PATH="$0:$PATH" && exec "$@"';
    const shell = commandShell("h1", ["unshare", "--net", "sh", "-c", start, folder]);
    return await captureFrame(
      shell,
      {
        devices: [device],
        direction: "in",
        filter: { senders: { kind: "one", mac: "52:54:00:00:00:01" } },
        seconds: 1,
      },
      never,
    );
  }

  test("reports that no frame arrived", async () => {
    expect(await listenOn("lo")).toEqual({ known: true, value: undefined });
  });

  test("reports a capture that did not start as unknown", async () => {
    expect(await listenOn("eno1")).toMatchObject({ known: false, why: expect.stringContaining("No such device") });
  });
});
