/** Runs an administrator's command before or after the update of a host, for example to set flags of a storage cluster. */
import { messageOf } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import type { HookAnswer } from "@trunkline/scheduler";

const limits = {
  hookAgainMs: 60_000,
} as const;

export class UpdateHooks {
  readonly #world: World;
  /** Commands that have asked to be run again later, by their words. */
  readonly #later = new Map<string, { readonly answer: HookAnswer; readonly untilMs: number }>();

  constructor(world: World) {
    this.#world = world;
  }

  /** @param command empty: there is no command. */
  async ask(command: readonly string[], host: HostName, signal: AbortSignal): Promise<HookAnswer> {
    const { localMachine, clock } = this.#world;
    if (command.length === 0) return { kind: "passed" };
    const of = JSON.stringify([...command, host]);
    const last = this.#later.get(of);
    if (last !== undefined && clock.nowMs() < last.untilMs) return last.answer;
    this.#later.delete(of);
    const [program = ""] = command;
    if (localMachine === undefined) return { kind: "refused", why: `${program} cannot be run here` };
    try {
      const result = await localMachine.runHook(command, host, signal);
      if (result.kind === "passed") return result;
      const why = `${program} ${host}: ${result.why}`;
      if (result.kind === "refused") return { kind: "refused", why };
      this.#later.set(of, { answer: { kind: "later", why }, untilMs: clock.nowMs() + limits.hookAgainMs });
      return { kind: "later", why };
    } catch (error) {
      signal.throwIfAborted();
      return { kind: "refused", why: messageOf(error) };
    }
  }
}
