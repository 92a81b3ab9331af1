import { expect, test } from "vitest";
import { EchoProcess } from "./probe-process.ts";

test("reads the last figures even if they arrive after the client has exited", async () => {
  const script = `echo '{"kind":"figures","silentMs":17}'; read -r _; { sleep 0.2; echo '{"kind":"end","silentMs":0}'; } &`;
  const probe = new EchoProcess(["sh", "-c", script], "127.0.0.1", 7, "client");
  expect(await probe.stop()).toMatchObject({ silentMs: 0 });
});
