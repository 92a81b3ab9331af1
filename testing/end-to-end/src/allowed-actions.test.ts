/**
 * In each phase of each kind of task, requests agree with the actions that the controller reports. An allowed action
 * changes the cluster, so each one gets a run of its own.
 */
import { operations } from "@trunkline/api";
import { Service } from "@trunkline/controller";
import { TrunklineError } from "@trunkline/model";
import type { ErrorCode, HostName, Refusal, VmId } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, test, assert } from "vitest";
import { everyWork, kindsWithoutWork, phasesOf } from "./testing/task-phases.fixture.ts";
import type { Stage, Work } from "./testing/task-phases.fixture.ts";

const never = new AbortController().signal;
const moveOptions = { driver: "client", mode: "auto", handover: false, priority: 0, allowOffline: true } as const;
const powerActions = ["start", "shutdown", "reboot", "reset", "suspend", "resume", "power-off"] as const;

/** Refusals that need a plan, which the page of the action shows before its button. */
const needsPlan: ReadonlySet<ErrorCode> = new Set(["power.needed", "move.refused", "host.waking"]);

interface Offer {
  readonly name: string;
  readonly refusal: Refusal | null;
  readonly request: () => Promise<unknown>;
}

function found<Item>(item: Item | undefined): Item {
  assert.isDefined(item);
  return item;
}

function offersOf({ controller }: Stage): readonly Offer[] {
  const { activities, vms, moves, hosts } = controller;
  const view = activities.now();
  const ofVm = (id: VmId): readonly Offer[] => {
    const vm = found(view.copyOf(id));
    const { actions } = view.ofVm(vm);
    const migrate = async () => await moves.request({ ...moveOptions, vm: id }, "vera");
    return [
      ...powerActions.map((action) => ({
        name: `${action} ${vm.name}`,
        refusal: actions[action],
        request: async () => await vms.power(id, { action }, "vera", never),
      })),
      { name: `migrate ${vm.name}`, refusal: actions.migrate, request: migrate },
    ];
  };
  const requests = (host: HostName) =>
    [
      ["enter-maintenance", async () => await hosts.enterMaintenance(host, "vera")],
      ["exit-maintenance", async () => await hosts.exitMaintenance(host, "vera")],
      ["standby", async () => await hosts.changePower(host, "standby", "vera")],
      ["wake", async () => await hosts.changePower(host, "wake", "vera")],
    ] as const;
  const ofHosts = view.snapshot.hosts
    .filter(({ name }) => name !== "h2")
    .flatMap((host) => {
      const { actions } = view.ofHost(host).activity;
      return requests(host.name).map(([action, request]) => ({
        name: `${action} ${host.name}`,
        refusal: actions[action],
        request,
      }));
    });
  const first = found(view.snapshot.vms.find(({ name }) => name === "vm1"));
  return [...ofVm(first.id), ...ofHosts];
}

async function play(work: Work, atPhase: (stage: Stage, phase: string) => Promise<"stop" | "continue">): Promise<void> {
  const clock = new VirtualClock();
  const cluster = new SimulatedCluster({ ...work.spec, seed: 1, clock });
  const store = await openStore({ path: ":memory:", clock });
  const failover = { automation: "automatic", firstVms: [], startAfter: [], monitoredVms: [] } as const;
  const { world } = cluster.connect("controller");
  const controller = new Service({
    world,
    store,
    failover,
    as: "service",
    observeIntervalMs: 10_000,
    maxMoves: 4,
    log: silentLog,
  });
  await clock.run(controller.start());
  const stage = { controller, cluster, clock };
  try {
    for await (const phase of phasesOf(stage, work)) if ((await atPhase(stage, phase)) === "stop") break;
  } finally {
    await clock.run(controller.stop(AbortSignal.abort()));
    await store.close();
  }
}

test("each kind of task has its work", () => {
  const kinds = new Set([...everyWork.map(({ kind }) => kind), ...kindsWithoutWork]);
  const { taskKind } = operations["tasks.list"].answers[200].shape.items.element.shape;
  expect([...kinds].toSorted()).toEqual(taskKind.unwrap().options.toSorted());
});

test.each(everyWork)("requests agree with the reported actions during a $name", async (work) => {
  const cases: { readonly phase: string; readonly name: string }[] = [];
  const known = new Set<string>();
  await play(work, async (stage, phase) => {
    for (const { name, refusal } of offersOf(stage)) {
      // One phase is enough for a refusal that stays the same.
      const key = refusal === null ? `${name} ${phase}` : `${name} ${refusal.message}`;
      if (!known.has(key)) cases.push({ phase, name });
      known.add(key);
    }
    return "continue";
  });
  expect(cases).not.toEqual([]);
  const disagreements: string[] = [];
  for (const wanted of cases)
    await play(work, async (stage, phase) => {
      if (phase !== wanted.phase) return "continue";
      const offer = (): Offer => found(offersOf(stage).find(({ name }) => name === wanted.name));
      let { refusal } = offer();
      const failed = (cause: unknown): unknown => {
        // The work continues during the request, so the report at the moment of the refusal counts.
        ({ refusal } = offer());
        return cause;
      };
      const error = await stage.clock.run(
        offer()
          .request()
          .then(() => undefined, failed),
      );
      if (error !== undefined && !(error instanceof TrunklineError)) throw error;
      const isPlanned = refusal === null && error !== undefined && needsPlan.has(error.code);
      const expected = refusal === null || refusal.kind === "needless" ? undefined : refusal.code;
      if (error?.code !== expected && !isPlanned)
        disagreements.push(`${wanted.name} in "${phase}": reported ${expected}, got ${error?.code}: ${error?.message}`);
      return "stop";
    });
  expect(disagreements).toEqual([]);
});
