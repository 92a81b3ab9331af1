/** The installed software of a host. An installation ends with the host's power, and is forgotten after a boot. */
import type { InstallProgress, WaitingUpdate } from "@trunkline/model";
import { pace } from "../limits.ts";
import type { Host } from "./host.ts";
import type { SimulatedUpdates } from "./spec.ts";

/** `fails`: the package manager fails. `hangs`: it never ends. `old-kernel`: the reboot starts the old kernel. */
export type UpdateFault = "fails" | "hangs" | "old-kernel";

export class HostPackages {
  readonly faults = new Set<UpdateFault>();
  /** Packages that the waiting updates remove. */
  removes: readonly string[] = [];
  /** Damage of the installed packages. */
  problems: readonly string[] = [];
  /** Programs that block a reboot. */
  inhibitors: readonly string[] = [];
  installations = 0;
  installedMs: number | undefined;
  onInstall: (() => void) | undefined;
  readonly #host: Host;
  readonly #updates: SimulatedUpdates;
  readonly #runs = new Map<string, InstallProgress>();
  #waiting: number;
  /** Boot in which a newer kernel was installed. */
  #kernelFrom: string | undefined;

  constructor(host: Host, updates: SimulatedUpdates = {}) {
    this.#host = host;
    this.#updates = updates;
    this.#waiting = updates.packages ?? 0;
  }

  waiting(): readonly WaitingUpdate[] {
    return Array.from({ length: this.#waiting }, (_, at) => ({ name: `package${at + 1}`, from: "1.0", to: "1.1" }));
  }

  rebootReasons(): readonly string[] {
    const isOld =
      this.#kernelFrom !== undefined && (this.#kernelFrom === this.#host.bootId || this.faults.has("old-kernel"));
    return isOld ? ["kernel 6.1.0-41 runs, 6.1.0-42 is installed"] : [];
  }

  begin(run: string): void {
    const key = this.#keyOf(run);
    if (this.#runs.has(key)) return;
    this.onInstall?.();
    this.installations += 1;
    this.#runs.set(key, { kind: "running" });
    const { bootId } = this.#host;
    this.#host.shared.timers.after(this.#updates.installMs ?? pace.installMs, () => {
      if (this.#host.bootId !== bootId || this.#host.power !== "on" || this.faults.has("hangs")) return;
      if (this.faults.has("fails")) {
        this.#runs.set(key, { kind: "failed", why: "the package manager ended with status 100: no space left" });
        return;
      }
      this.#runs.set(key, { kind: "succeeded" });
      if (this.#waiting > 0 && this.#updates.needsReboot !== false) this.#kernelFrom = bootId;
      this.#waiting = 0;
      this.installedMs = this.#host.shared.timers.nowMs();
      this.#host.qemu = this.#updates.qemu ?? this.#host.qemu;
    });
  }

  get isInstalling(): boolean {
    const isOn = this.#host.power === "on";
    return (
      isOn && [...this.#runs].some(([key, { kind }]) => kind === "running" && key.startsWith(`${this.#host.bootId} `))
    );
  }

  progress(run: string): InstallProgress {
    return this.#runs.get(this.#keyOf(run)) ?? { kind: "unknown" };
  }

  #keyOf(run: string): string {
    return `${this.#host.bootId} ${run}`;
  }
}
