/** Checks whether a host can start a VM of a failed host. The restart queue and its dry run use the same checks. */
import { messageOf, propertiesOf } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import { NewerImageSearch } from "../definitions/newer-images.ts";
import { blocksOn, blocksText } from "../moves/planned-verdict.ts";
import type { Verdicts } from "../moves/planned-verdict.ts";
import { observationOf } from "./last-seen.ts";
import { isHome, whyNotRestart } from "./start-elsewhere.ts";
import type { RestartQuestion, VmRestartsOptions } from "./start-elsewhere.ts";

export type RestartChecksOptions = Pick<
  VmRestartsOptions,
  "world" | "store" | "seen" | "snapshot" | "startVerdicts" | "guard"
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
    this.#options = options;
    this.#verdicts = options.startVerdicts("restart");
    this.#search = new NewerImageSearch(options.world);
  }

  /** Never rejects. @returns null if the target can start the VM. */
  async whyNot(question: RestartQuestion, signal: AbortSignal): Promise<string | null> {
    const { world, seen } = this.#options;
    const { vm, from, target } = question;
    try {
      const why = await whyNotRestart(this.#options, question, this.#search, signal);
      const known = seen.get(vm);
      if (why !== null || known === undefined || isHome(this.#options, question)) return why;
      const lost = { ...observationOf(known, world.clock.timestamp()), host: from, power: "running" } as const;
      const blocks = await blocksOn(this.#verdicts, { vm: lost, target }, signal);
      return blocksText(blocks.filter((check) => !isCheckedByPlacement(check)));
    } catch (error) {
      return `could not check whether ${target} has the VM's disks: ${messageOf(error)}`;
    }
  }
}
