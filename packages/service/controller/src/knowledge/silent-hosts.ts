/**
 * Ends the questions to a host as soon as the survey finds it unreachable, so that no plan or view waits for one timeout
 * after another. Migrations and fencing do not use this, because they must find out for themselves.
 */
import { setMaxListeners } from "node:events";
import { TrunklineError, remembered } from "@trunkline/model";
import type { HostName, HostReach } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { controllerLimits } from "../limits.ts";
import { replaced } from "../metrics/measured-ports.ts";

export class SilentHosts {
  readonly #silences = new Map<string, AbortController>();

  /** Is aborted while the host is unreachable. */
  signalOf(host: string): AbortSignal {
    return remembered(this.#silences, host, () => {
      const silence = new AbortController();
      setMaxListeners(controllerLimits.concurrentQuestions, silence.signal);
      return silence;
    }).signal;
  }

  note(host: HostName, reach: HostReach | undefined): void {
    if (this.signalOf(host).aborted) this.#silences.delete(host);
    if (reach?.kind !== "unreachable") return;
    this.signalOf(host);
    this.#silences.get(host)?.abort(new TrunklineError("host.unreachable", `${host} does not answer: ${reach.why}`));
  }
}

type SurveyedWorld = World & { readonly knowledge: { readonly silent: SilentHosts } };

const portNames = ["hypervisor", "files", "storage", "firmware", "network", "packets", "processes", "system"] as const;

const wrapped = new WeakMap<World, World>();

/** Returns the world for plans and views. A question to a silent host ends as if its own time limit had passed. */
export function untilSilent<Ports extends SurveyedWorld>(world: Ports): Ports {
  const known = wrapped.get(world);
  if (known !== undefined) return known as Ports;
  const ports = new WeakMap<object, object>();
  const ending = <Port extends object>(port: Port, host: string): Port => {
    const outer = ports.get(port) ?? withSilence(port, () => world.knowledge.silent.signalOf(host));
    ports.set(port, outer);
    return outer as Port;
  };
  const ofHosts = portNames.map((name) => [
    name,
    (host: HostName): object | undefined => {
      const port = world[name](host);
      return port && ending(port, host);
    },
  ]);
  const outer = replaced<World>(world, {
    ...(Object.fromEntries(ofHosts) as Partial<World>),
    virtualSwitches: () => world.virtualSwitches().map((device) => ending(device, device.name)),
  });
  wrapped.set(world, outer).set(outer, outer);
  return outer as Ports;
}

function withSilence<Port extends object>(port: Port, silenceNow: () => AbortSignal): Port {
  const ask = (method: (...values: unknown[]) => unknown, values: unknown[]): unknown => {
    const at = values.findIndex((value) => value instanceof AbortSignal);
    if (at < 0) return method.apply(port, values);
    const [silence, own] = [silenceNow(), new AbortController()];
    const end = (): void => own.abort(silence.reason);
    if (silence.aborted) end();
    silence.addEventListener("abort", end, { once: true });
    const signal = AbortSignal.any([values[at] as AbortSignal, own.signal]);
    setMaxListeners(controllerLimits.concurrentQuestions, signal);
    return Promise.resolve(method.apply(port, values.with(at, signal))).finally(() => {
      silence.removeEventListener("abort", end);
    });
  };
  return new Proxy(port, {
    get: (_, key): unknown => {
      const member: unknown = Reflect.get(port, key, port);
      return typeof member === "function"
        ? (...values: unknown[]) => ask(member as (...values: unknown[]) => unknown, values)
        : member;
    },
  });
}
