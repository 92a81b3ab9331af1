import type { Automation } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import type { ClusterEventWriter } from "./cluster-event-writer.ts";
import type { AutomationPlane } from "../plane/control-plane.ts";
import type { CurrentIntents } from "./current-intents.ts";

/** Pauses and resumes all moves that no operator has requested. */
export class AutomationSwitch implements AutomationPlane {
  readonly #intents: CurrentIntents;
  readonly #eventWriter: ClusterEventWriter;
  readonly #clock: Clock;

  constructor(intents: CurrentIntents, eventWriter: ClusterEventWriter, clock: Clock) {
    this.#intents = intents;
    this.#eventWriter = eventWriter;
    this.#clock = clock;
  }

  current(): Automation {
    return this.#intents.automation();
  }

  async pause(reason: string, actor: string): Promise<Automation> {
    return await this.#put({ paused: true, since: this.#clock.timestamp(), by: actor, reason }, actor);
  }

  async resume(actor: string): Promise<Automation> {
    return await this.#put({ paused: false }, actor);
  }

  async #put(automation: Automation, by: string): Promise<Automation> {
    await this.#intents.putAutomation(automation);
    await this.#eventWriter.add([{ kind: "automation", automation, by }]);
    return automation;
  }
}
