/**
 * Compares policies on simulated clusters. The program that assembles the controller provides the implementation,
 * because the controller does not depend on the simulator.
 */
import type { PolicyComparison, ReadInputOf } from "@trunkline/api";

export interface PolicyTrials {
  scenarios(): Promise<readonly { readonly name: string; readonly about: string }[]>;
  /**
   * Runs one comparison at a time.
   * @param signal ends the runs.
   * @throws scenario.unknown, request.invalid, request.too-many during another comparison, service.unavailable after a
   * timeout
   */
  compare(scenario: string, spec: ComparisonSpec, signal: AbortSignal): Promise<PolicyComparison>;
}

export type ComparisonSpec = ReadInputOf<"scenarios.compare", "query">;
