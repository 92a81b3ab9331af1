import { expect, test } from "vitest";
import type { HostShell } from "../../shell/host-shell.ts";
import { cockpitPortOf } from "./cockpit.ts";

test.each([
  ["Listen=[::]:9090 (Stream)\nActiveState=active\n", 9090],
  ["Listen=127.0.0.1:9090 (Stream)\nListen=10.0.0.1:443 (Stream)\nActiveState=active\n", 443],
  ["Listen=127.0.0.1:9090 (Stream)\nActiveState=active\n", null],
  ["Listen=[::]:9090 (Stream)\nActiveState=inactive\n", null],
  ["", null],
])("%j means the port %s", async (stdout, value) => {
  const shell: HostShell = { run: async () => ({ status: 0, stdout, stderr: "" }) };
  expect(await cockpitPortOf(shell, new AbortController().signal)).toEqual({ known: true, value });
});
