/**
 * The power of a host: its management controllers, and the time to boot and to shut down. Turning a host off ends its
 * VMs, which is a violation unless there is an `excuse`.
 */
import type { PowerMethod } from "@trunkline/model";
import { pace } from "../limits.ts";
import type { Host } from "./host.ts";

/** `no-start`: the host has power but never boots. `dies`: it boots, and fails a moment later. */
export type WakeFault = "no-start" | "dies";

export class PowerSupply {
  readonly host: Host;
  readonly silent = new Set<PowerMethod>();
  /** All power controls report "off" in any state, and accept orders without executing them. */
  reportsOff = false;
  /** Why cutting the power while VMs run is no violation; undefined: it is one. */
  excuse: string | undefined;
  readonly wakeFaults: WakeFault[] = [];
  readonly switched = { off: 0, on: 0 };
  /** Called before a power order turns the host off. `excuse` says why this is no violation. */
  onOff: ((excuse: string | undefined) => void) | undefined;
  /** Called before a reboot turns the host off. */
  onRestart: (() => void) | undefined;
  readonly #bootMs: number;
  #isPowered = true;
  #order = 0;

  constructor(host: Host, bootMs: number = pace.bootMs) {
    this.host = host;
    this.#bootMs = bootMs;
  }

  get isOn(): boolean {
    return this.#isPowered && (this.host.power === "on" || this.#isStarting);
  }

  #isStarting = false;

  turnOff(how: "shut-down" | "cut"): void {
    if (!this.isOn || this.reportsOff) return;
    const order = this.#nextOrder();
    // Keep the excuse from the time of the order, because the state may change before the order takes effect.
    const { excuse } = this;
    this.host.shared.timers.after(how === "cut" ? pace.cutMs : pace.shutDownMs, () => {
      if (order !== this.#order) return;
      this.onOff?.(excuse ?? this.excuse);
      this.#isPowered = false;
      this.#isStarting = false;
      this.switched.off += 1;
      this.host.turnOff("off", excuse ?? this.excuse);
    });
  }

  restart(): void {
    if (!this.isOn) return;
    const order = this.#nextOrder();
    this.host.shared.timers.after(pace.shutDownMs, () => {
      if (order !== this.#order) return;
      this.onRestart?.();
      this.onOff?.(this.excuse);
      this.#isPowered = false;
      this.host.turnOff("off", this.excuse);
      this.turnOn();
    });
  }

  turnOn(): void {
    if (this.isOn) return;
    const order = this.#nextOrder();
    this.#isPowered = true;
    this.#isStarting = true;
    this.switched.on += 1;
    const fault = this.wakeFaults.shift();
    this.host.shared.timers.after(this.#bootMs, () => {
      if (order !== this.#order || fault === "no-start") return;
      this.#isStarting = false;
      this.host.turnOn();
      if (fault !== "dies") return;
      this.host.shared.timers.after(pace.cutMs, () => {
        this.#isPowered = false;
        this.host.turnOff("off", `${this.host.name} failed during its wake-up`);
      });
    });
  }

  #nextOrder(): number {
    this.#order += 1;
    return this.#order;
  }
}
