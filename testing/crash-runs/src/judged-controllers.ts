/** Runs one controller after another, and tells the judge their alarms and what the hosts have reported to them. */
import { Service } from "@trunkline/controller";
import { TrunklineError, messageOf } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { changesIn, storeOfProcess } from "@trunkline/simulator";
import type { CallName, SimulatedProcess } from "@trunkline/simulator";
import type { OpenStore } from "@trunkline/store";
import { limits } from "./limits.ts";
import type { OutsiderJudge } from "./outsider-judge.ts";
import type { OutsiderScenario } from "./outsider-scenario.ts";
import type { Stage } from "./run-log.ts";

const alarmPollMs = 10_000;
/** Calls of the controller at which it may be killed, like at its records. */
const killingCalls: ReadonlySet<CallName> = new Set([
  "define",
  "undefine",
  "start-vm",
  "destroy",
  "power-off",
  "finish",
]);

interface Controller {
  readonly process: SimulatedProcess;
  readonly service: Service;
  readonly death: Promise<undefined>;
  readonly die: () => void;
  isOpen: boolean;
}

interface Parts extends Pick<OutsiderScenario, "automation"> {
  readonly store: OpenStore;
  readonly judge: OutsiderJudge;
}

export class JudgedControllers {
  /** The controller is killed after this number of further records and calls. */
  stepsToLive = Infinity;
  readonly #stage: Stage;
  readonly #judge: OutsiderJudge;
  readonly #automation: Parts["automation"];
  readonly #newFailureOf = changesIn("failure");
  #store: OpenStore;
  #controller: Controller | undefined;
  #nextControllerMs = 0;
  #isOver = false;
  #alarmsText = "";

  constructor(stage: Stage, { store, judge, automation }: Parts) {
    const { cluster } = stage;
    this.#stage = stage;
    this.#store = store;
    this.#judge = judge;
    this.#automation = automation;
    const { fates } = this.#judge;
    cluster.hooks.onEvent = ({ process, host, event }) => {
      if (process === this.#controller?.process.name && event.kind === "stopped")
        fates.reportedStop(cluster.host(host), event.vm);
    };
    cluster.hooks.onCall = ({ process, name, host, when }) => {
      if (process !== this.#controller?.process.name) return;
      if (name === "survey" && when === "after") fates.surveyed(cluster.host(host));
      if (killingCalls.has(name)) this.#step();
    };
  }

  /** Replaces killed controllers until `stop`. */
  async run(): Promise<void> {
    await Promise.all([this.#supervise(), this.#pollAlarms()]);
  }

  stop(): void {
    this.#isOver = true;
    this.kill(0);
  }

  /** Sends an operator's request to the controller, if one runs. */
  async ask(
    what: string,
    subject: string,
    request: (service: Service) => Promise<unknown>,
  ): Promise<"done" | "refused" | "unanswered"> {
    const controller = this.#controller;
    if (controller?.isOpen !== true) return "unanswered";
    this.#stage.run.event(what, subject);
    const askedMs = this.#stage.clock.nowMs();
    try {
      return (
        (await Promise.race([request(controller.service).then(() => "done" as const), controller.death])) ??
        "unanswered"
      );
    } catch (error) {
      this.#stage.run.event(`${what} refused`, refusalOf(error));
      const [, host] = /(\w+) is unreachable/.exec(messageOf(error)) ?? [];
      if (host !== undefined) this.#judge.judgeUnreachable(host, askedMs, messageOf(error));
      return "refused";
    }
  }

  async #supervise(): Promise<void> {
    while (!this.#isOver) {
      if (this.#controller === undefined && this.#stage.clock.nowMs() >= this.#nextControllerMs)
        this.#startController();
      this.#judge.update();
      await this.#pass(1_000);
    }
  }

  async #pollAlarms(): Promise<void> {
    const { clock, run } = this.#stage;
    while (!this.#isOver) {
      const [controller, askedMs] = [this.#controller, clock.nowMs()];
      const list = controller?.isOpen === true ? controller.service.alarms.list(never()) : undefined;
      const alarms = await Promise.race([list, controller?.death]).catch((error: unknown) =>
        run.violate("unsettled", `the alarms cannot be listed: ${messageOf(error)}`),
      );
      if (alarms !== undefined) {
        const critical = alarms.filter(({ severity }) => severity === "critical");
        const text = critical.map(({ kind, vms = [] }) => `${kind}(${vms.join(" ")})`).join(" ");
        if (text !== this.#alarmsText) run.log(`critical alarms: ${text || "none"}`);
        this.#alarmsText = text;
        this.#judge.update();
        this.#judge.judgeAlarms(alarms, askedMs);
      }
      await this.#pass(alarmPollMs);
    }
  }

  #startController(): void {
    const { cluster, run, onSuccessor } = this.#stage;
    this.#store = this.#store.successor();
    onSuccessor(this.#store);
    run.lives += 1;
    run.log("a controller starts");
    const process = cluster.connect(`controller-${run.lives}`);
    const recorded = (text: string | undefined): void => {
      if (text !== undefined) run.log(text);
      this.#step();
    };
    const service = new Service({
      world: process.world,
      store: storeOfProcess(this.#store, process, {
        putHostRecord: (record) => {
          const failure = this.#newFailureOf(record);
          recorded(failure && `${failure.host} is ${failure.phase}: ${failure.why ?? "-"}`);
        },
        putRestart: ({ name, from, phase, why }) => recorded(`${name} from ${from} is ${phase}: ${why ?? "-"}`),
      }),
      as: "service",
      observeIntervalMs: limits.simulatedObserveMs,
      maxMoves: limits.simulatedMoves,
      failover: { automation: this.#automation, firstVms: [], startAfter: [], monitoredVms: [] },
      log: silentLog,
    });
    const life = new AbortController();
    const death = new Promise<undefined>((resolve) => life.signal.addEventListener("abort", () => resolve(undefined)));
    const controller: Controller = { process, service, death, die: () => life.abort(), isOpen: false };
    this.#controller = controller;
    this.#judge.controllerStarted();
    service.start().then(
      () => Object.assign(controller, { isOpen: true }),
      (error: unknown) => process.isAlive && run.violate("unsettled", `a controller failed: ${messageOf(error)}`),
    );
  }

  #step(): void {
    this.stepsToLive -= 1;
    if (this.stepsToLive === 0) this.kill(this.#stage.random.next() ** 2 * 30_000);
  }

  /** @param forMs time until the next controller starts. */
  kill(forMs: number): void {
    this.#nextControllerMs = this.#stage.clock.nowMs() + forMs;
    if (this.#controller === undefined) return;
    this.#stage.run.log("the controller is killed");
    this.#controller.process.kill();
    this.#controller.die();
    this.#controller = undefined;
    this.#judge.controllerDied();
  }

  /** Waits until one controller has run for this time. */
  async runFor(ms: number): Promise<void> {
    for (;;) {
      const controller = this.#controller;
      await this.#pass(controller === undefined ? 1_000 : ms);
      if (controller !== undefined && controller === this.#controller) return;
    }
  }

  async #pass(ms: number): Promise<void> {
    await this.#stage.clock.sleep(ms, never());
  }
}

/** @throws an error that is a defect, not a refusal. */
export function refusalOf(error: unknown): string {
  if (error instanceof TrunklineError && error.code !== "internal.defect") return error.message;
  throw error;
}

const never = (): AbortSignal => new AbortController().signal;
