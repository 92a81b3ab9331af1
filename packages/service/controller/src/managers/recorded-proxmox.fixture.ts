/** Runs the real service and adapter on recorded answers of Proxmox VE. */
import { readFileSync } from "node:fs";
import { parseFabricDocument } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { hostName } from "@trunkline/model";
import type { CheckResult, MoveOptions } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, SimulatedManager, VirtualClock, simulatedManagerUrl } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { publicRecording } from "../../../adapters/src/managers/external-files.fixture.ts";
import { proxmoxManager } from "../../../adapters/src/managers/proxmox/manager.ts";
import { proxmoxExchange, replayProxmox } from "../../../adapters/src/managers/proxmox/recording.ts";
import type { ProxmoxExchange } from "../../../adapters/src/managers/proxmox/recording.ts";
import { defaultMoveOptions } from "../moves/planned-verdict.ts";
import { Service } from "../service.ts";

export { hasRecordings } from "../../../adapters/src/managers/external-files.fixture.ts";

export const never: AbortSignal = new AbortController().signal;
export const faultFile = (name: string): string => readFileSync(publicRecording(`proxmox-faults/${name}`), "utf8");

export const recording = (name: string, edit = (text: string): string => text): readonly ProxmoxExchange[] =>
  edit(faultFile(`${name}.jsonl`))
    .trim()
    .split("\n")
    .flatMap((line) => proxmoxExchange.safeParse(JSON.parse(line)).data ?? []);

export const answer = (path: string, data: unknown): ProxmoxExchange => ({
  method: "GET",
  path,
  params: {},
  status: 200,
  reason: "OK",
  body: { data },
});

export const worstOf = (checks: readonly CheckResult[]): string =>
  ["block", "unknown", "warn"].find((worst) => checks.some(({ severity }) => severity === worst)) ?? "pass";

export interface Scene {
  service: Service;
  readonly dryRun: (vm: string, target: string, options?: Partial<MoveOptions>) => Promise<readonly CheckResult[]>;
  /** Starts another controller on the same store, which gets these answers. */
  readonly restart: (exchanges: readonly ProxmoxExchange[]) => Promise<void>;
}

export async function withRecorded<T>(
  first: readonly ProxmoxExchange[],
  play: (scene: Scene) => Promise<T>,
  fabric: Fabric = parseFabricDocument(faultFile("switch.yaml"), "switch.yaml"),
): Promise<T> {
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const process = new SimulatedCluster({ hosts: [], vms: [], fabric, seed: 1, clock }).connect("controller");
  const { registry, connector } = new SimulatedManager({ hosts: [], vms: [] }, clock).connect(process);
  // A recording has no preconditions. These allow every migration.
  const allowed = [1, 2, 3].flatMap((node) =>
    [101, 102, 103].map((vm) => answer(`/nodes/pve${node}/qemu/${vm}/migrate`, { running: 1 })),
  );
  const start = async (exchanges: readonly ProxmoxExchange[]): Promise<Service> => {
    const open: typeof connector.open = (access, login) =>
      proxmoxManager(access, login, () => replayProxmox([...allowed, ...exchanges]), process.world.clock);
    const world = { ...process.world, managers: { registry, connector: { ...connector, open } } };
    const service = new Service({
      world,
      store,
      as: "service",
      observeIntervalMs: 20_000,
      maxMoves: 4,
      log: silentLog,
    });
    await service.start();
    return service;
  };
  const run = async (): Promise<T> => {
    const scene: Scene = {
      service: await start(first),
      dryRun: async (vm, target, options) =>
        (await scene.service.moves.preview({ ...defaultMoveOptions, ...options, vm, target: hostName(target) }, never))
          .checks,
      restart: async (exchanges) => {
        // The loop that stores and prunes the readings runs once.
        await clock.sleep(16_000, never);
        await scene.service.stop(AbortSignal.abort());
        scene.service = await start(exchanges);
      },
    };
    await scene.service.managers.add(
      { url: simulatedManagerUrl, login: { kind: "token", token: "a@pve!b=unused" }, allows: [] },
      "ann",
      never,
    );
    try {
      return await play(scene);
    } finally {
      await scene.service.stop(AbortSignal.abort());
    }
  };
  try {
    return await clock.run(run());
  } finally {
    await store.close();
  }
}
