import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { VirtualClock } from "@trunkline/simulator";
import type { HostShell } from "../../../adapters/src/shell/host-shell.ts";
import { localMachine } from "../../../adapters/src/system/local-machine.ts";
import { UpdateHooks } from "./update-hooks.ts";

const never = new AbortController().signal;
const host = hostName("h1");

it("a command gets the host's name, and is asked again after a minute if it says so", async () => {
  const clock = new VirtualClock();
  const calls: string[] = [];
  let status = 75;
  const shell: HostShell = {
    run: async (words) => {
      calls.push(words.join(" "));
      return { status, stdout: "ceph heals\n", stderr: "" };
    },
  };
  const hooks = new UpdateHooks({ clock, localMachine: localMachine(shell) } as unknown as World);
  const ask = async () => await hooks.ask(["ceph-flags", "set"], host, never);
  await clock.run(
    (async () => {
      expect(await ask()).toEqual({ kind: "later", why: "ceph-flags h1: ceph heals" });
      status = 0;
      expect(await ask()).toMatchObject({ kind: "later" });
      await clock.sleep(60_000, never);
      expect(await ask()).toEqual({ kind: "passed" });
      status = 1;
      expect(await ask()).toMatchObject({ kind: "refused" });
    })(),
  );
  expect(calls).toEqual(Array(3).fill("ceph-flags set h1"));
});

it("without a command nothing holds the host back, and a command that cannot be run does", async () => {
  const hooks = new UpdateHooks({ clock: new VirtualClock() } as unknown as World);
  expect(await hooks.ask([], host, never)).toEqual({ kind: "passed" });
  expect(await hooks.ask(["ceph-flags"], host, never)).toMatchObject({ kind: "refused" });
});
