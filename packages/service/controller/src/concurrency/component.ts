import { setMaxListeners } from "node:events";
import { messageOf } from "@trunkline/model";
import type { ServiceLog } from "@trunkline/ports";
import { controllerLimits } from "../limits.ts";

/** `reader` cannot write the store. `command` runs one request. `service` is the leading `trunkline serve`. */
export type ProcessRole = "reader" | "command" | "service";

const roles: readonly ProcessRole[] = ["reader", "command", "service"];

/** A part of the controller that works in the background. `components.ts` lists all of them. */
export interface Component {
  readonly name: string;
  /** The component starts in processes with this role or a higher one. */
  readonly startsIn?: ProcessRole;
  /** @param stopped aborts right before `stop` is called. */
  readonly start?: (stopped: AbortSignal) => void | Promise<void>;
  /**
   * Is also called if the component has not started, because a request can give it work.
   * @param timeout aborts when running work can no longer be awaited.
   */
  readonly stop?: (timeout: AbortSignal) => void | Promise<void>;
}

export class Lifecycle {
  readonly #entries: readonly { readonly component: Component; readonly stopped: AbortController }[];
  readonly #log: ServiceLog;

  constructor(components: readonly Component[], log: ServiceLog) {
    this.#entries = components.map((component) => ({ component, stopped: new AbortController() }));
    this.#log = log;
  }

  async start(role: ProcessRole): Promise<void> {
    for (const { component, stopped } of this.#entries) {
      const { startsIn = "service", start } = component;
      if (stopped.signal.aborted) return;
      if (start === undefined || roles.indexOf(role) < roles.indexOf(startsIn)) continue;
      setMaxListeners(controllerLimits.concurrentQuestions, stopped.signal);
      await start(stopped.signal);
    }
  }

  /** A component that fails to stop does not keep the others running. */
  async stop(timeout: AbortSignal): Promise<void> {
    for (const { component, stopped } of this.#entries.toReversed()) {
      stopped.abort();
      try {
        await component.stop?.(timeout);
      } catch (error) {
        this.#log.warn(`could not stop the component "${component.name}": ${messageOf(error)}`);
      }
    }
  }
}
