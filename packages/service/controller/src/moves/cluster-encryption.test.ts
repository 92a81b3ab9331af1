import { hostName } from "@trunkline/model";
import type { EncryptionPolicy, MoveReport, StreamSecurity } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, test } from "vitest";
import { Service } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";
import { defaultMoveOptions } from "./planned-verdict.ts";

const never = new AbortController().signal;

interface Stage {
  readonly migration: { tls: EncryptionPolicy };
  readonly migrate: (target: string, tls?: StreamSecurity) => Promise<MoveReport | null>;
  /** Tests the hosts, and returns the reasons of the alarms about them. */
  readonly alarms: () => Promise<readonly string[]>;
}

async function onStage(lacksRelay: boolean, play: (stage: Stage) => Promise<void>): Promise<void> {
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const names = ["h1", "h2"];
  const hosts = plainHosts(names).map((host) => ({ ...host, lacksRelay: lacksRelay && host.name === "h2" }));
  const vms = [{ name: "web", host: "h1", memoryMiB: 256 }];
  const { world } = new SimulatedCluster({ hosts, vms, ...oneSwitch(names, 1e10), seed: 1, clock }).connect(
    "controller",
  );
  const migration: Stage["migration"] = { tls: "on" };
  const options = { as: "service", observeIntervalMs: 10_000, maxMoves: 16, log: silentLog } as const;
  const service = new Service({ world, store, migration, ...options });
  const migrate: Stage["migrate"] = async (target, tls) => {
    const spec = { ...defaultMoveOptions, tls, vm: "web", target: hostName(target) };
    const { request } = await service.moves.request(spec, "ann");
    await clock.sleep(60_000, never);
    return (await service.moves.find(request.id)).report;
  };
  const alarms: Stage["alarms"] = async () => {
    await service.readiness.test(never);
    await clock.sleep(60_000, never);
    return (await service.alarms.list(never)).filter(({ kind }) => kind === "host-not-ready").map(({ why }) => why);
  };
  const run = async (): Promise<void> => {
    await service.start();
    await play({ migration, migrate, alarms }).finally(async () => await service.stop(AbortSignal.abort()));
  };
  await clock.run(run());
  await store.close();
}

test("migrations are encrypted by default, and can be clear only while no setting requires encryption", async () => {
  await onStage(false, async ({ migration, migrate, alarms }) => {
    const ways = [await migrate("h2"), await migrate("h1", "off")];
    migration.tls = "off";
    ways.push(await migrate("h2"));
    migration.tls = "required";
    ways.push(await migrate("h1", "off"));
    expect(ways.map((report) => report?.measured?.encryption)).toEqual(["relay", "none", "none", "relay"]);
    expect(await alarms()).toEqual([]);
  });
});

test("a host that cannot encrypt has an alarm beforehand, and gets a VM only on request", async () => {
  await onStage(true, async ({ migration, migrate, alarms }) => {
    const cause = /cannot be encrypted: h2 cannot run the relay: python3 is missing.*--tls off/;
    expect(await alarms()).toEqual([expect.stringMatching(cause)]);
    const refused = await migrate("h2");
    const block = refused?.checks.find(({ severity }) => severity === "block");
    expect([refused?.outcome, `${block?.message} ${block?.fix}`]).toEqual(["refused", expect.stringMatching(cause)]);
    const ways = [await migrate("h2", "off"), await migrate("h1", "certificates")];
    expect(ways.map((report) => report?.measured?.encryption)).toEqual(["none", "qemu"]);
    migration.tls = "off";
    expect(await alarms()).toEqual([]);
  });
});
