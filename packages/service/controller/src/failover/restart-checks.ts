/** Checks whether a host can start a VM of a failed host. The restart queue and its dry run use the same checks. */
import { messageOf, propertiesOf } from "@trunkline/model";
import type { CheckResult, HostName, VmId, VmObservation } from "@trunkline/model";
import { NewerImageSearch } from "../definitions/newer-images.ts";
import { blocksOn, blocksText } from "../moves/planned-verdict.ts";
import type { Verdicts } from "../moves/planned-verdict.ts";
import { observationOf } from "./last-seen.ts";
import { isHome, whyNotRestart } from "./start-elsewhere.ts";
import type { RestartQuestion, VmRestartsOptions } from "./start-elsewhere.ts";
import { untilSilent } from "../knowledge/silent-hosts.ts";

export type RestartChecksOptions = Pick<
  VmRestartsOptions,
  "world" | "store" | "seen" | "snapshot" | "startVerdicts" | "guard" | "intents"
>;

/** Checks that the placement does for all VMs together. */
export const isCheckedByPlacement = ({ rule }: CheckResult): boolean =>
  ["room", "neighbours"].includes(propertiesOf(rule).cause);

/** One object reads the network and the folders of images only once. */
export class RestartChecks {
  readonly #options: RestartChecksOptions;
  readonly #verdicts: Verdicts;
  readonly #search: NewerImageSearch;

  constructor(options: RestartChecksOptions) {
    this.#options = { ...options, world: untilSilent(options.world) };
    this.#verdicts = options.startVerdicts("restart");
    this.#search = new NewerImageSearch(this.#options.world);
  }

  get isUnlikely(): Verdicts["isUnlikely"] {
    return this.#verdicts.isUnlikely;
  }

  /** Puts the VMs into one fabric. Otherwise, the check of each VM builds it again. */
  async prepare(vms: readonly Pick<VmObservation, "id" | "host">[], signal: AbortSignal): Promise<void> {
    await this.#verdicts.describe(
      vms.flatMap(({ id, host }) => this.#lost(id, host) ?? []),
      signal,
    );
  }

  /** Never rejects. @returns null if the target can start the VM. */
  async whyNot(question: RestartQuestion, signal: AbortSignal): Promise<string | null> {
    const { vm, from, target } = question;
    try {
      const why = await whyNotRestart(this.#options, question, this.#search, signal);
      const lost = this.#lost(vm, from);
      if (why !== null || lost === undefined || isHome(this.#options, question)) return why;
      const blocks = await blocksOn(this.#verdicts, { vm: lost, target }, signal);
      return blocksText(blocks.filter((check) => !isCheckedByPlacement(check)));
    } catch (error) {
      return `could not check whether ${target} has the VM's disks: ${messageOf(error)}`;
    }
  }

  #lost(vm: VmId, from: HostName): VmObservation | undefined {
    const { world, seen } = this.#options;
    const known = seen.get(vm);
    return known && { ...observationOf(known, world.clock.timestamp()), host: from, power: "running" };
  }
}
