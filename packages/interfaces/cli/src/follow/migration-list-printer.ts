import type { StreamMessage } from "@trunkline/api";
import { countText } from "@trunkline/model";
import { ProgressBar, extrapolatedMs } from "../output/progress-bar.ts";
import { copiedRatio } from "../output/progress.ts";
import { phaseText } from "../output/text.ts";

export interface ListedVm {
  readonly name: string;
  readonly target: string | null;
  readonly state: string;
  readonly move: string | null;
  /** Share of the whole work, in any unit. */
  readonly weight: number;
}

export interface ListOptions {
  readonly json: boolean;
  readonly verbose?: boolean;
}

/**
 * Prints the progress of an evacuation or batch: one bar on a terminal, otherwise one line for each VM that has ended.
 * Verbose output adds the phases of each migration.
 */
export class MigrationListPrinter {
  readonly #options: ListOptions;
  readonly #bar: ProgressBar;
  readonly #now: () => number;
  readonly #phases = new Map<string, string>();
  readonly #ratios = new Map<string, number>();
  readonly #printed = new Set<string>();
  #vms: readonly ListedVm[] = [];
  #predictedMs = 0;
  #startedMs: number | undefined;

  constructor(options: ListOptions, bar = new ProgressBar(), now = () => performance.now()) {
    this.#options = options;
    this.#bar = bar;
    this.#now = now;
  }

  update(vms: readonly ListedVm[], predictedMs: number): void {
    if (this.#options.json) return;
    this.#startedMs ??= this.#now();
    this.#vms = vms.filter(({ state }) => state !== "stays");
    this.#predictedMs = predictedMs;
    for (const { name, target, state } of this.#vms.filter(hasEnded)) {
      if (this.#printed.has(name) || this.#bar.isVisible) continue;
      this.#printed.add(name);
      const result = state === "moved" ? `migrated to ${target ?? "another host"}` : "was not migrated";
      this.#bar.line(`  ${name} ${result} (${this.#printed.size} of ${this.#vms.length})`);
    }
    this.#show();
  }

  message(message: StreamMessage): void {
    if (message.kind === "progress" && this.#vms.some(({ move }) => move === message.move)) {
      this.#ratios.set(message.move, copiedRatio(message.progress));
      this.#show();
    }
    if (message.kind !== "event" || this.#options.verbose !== true) return;
    const { event } = message.event;
    if (event.kind !== "move" || !this.#vms.some(({ name }) => name === event.vmName)) return;
    // A phase has several records.
    if (this.#phases.get(event.move) !== event.phase) this.#bar.line(`  ${event.vmName}: ${phaseText(event.phase)}`);
    this.#phases.set(event.move, event.phase);
  }

  readonly remark = (text: string): void => this.#bar.line(text);

  end(): void {
    this.#bar.end();
  }

  #show(): void {
    const vms = this.#vms;
    if (vms.length === 0) return;
    const sum = (share: (vm: ListedVm) => number): number => vms.reduce((all, vm) => all + vm.weight * share(vm), 0);
    const ratio = sum((vm) => (hasEnded(vm) ? 1 : (this.#ratios.get(vm.move ?? "") ?? 0))) / (sum(() => 1) || 1);
    const elapsedMs = this.#now() - (this.#startedMs ?? 0);
    const remainingMs =
      elapsedMs < this.#predictedMs ? this.#predictedMs - elapsedMs : extrapolatedMs(ratio, elapsedMs);
    const running = vms.filter(({ state }) => state === "moving").map(({ name }) => name);
    const done = `${vms.filter(({ state }) => state === "moved").length} of ${countText(vms.length, "VM")} done`;
    const activity = running.length === 0 ? done : `${done}, migrating ${running.join(", ")}`;
    this.#bar.show({ ratio, remainingMs, activity });
  }
}

const hasEnded = ({ state }: ListedVm): boolean => state !== "waiting" && state !== "moving";
