import type { Automation, HostName, ResourcePool, Rule } from "@trunkline/model";
import type { HostState } from "@trunkline/scheduler";

/** Settings by operators. Each function returns the same object until the setting changes. */
export interface OperatorIntents {
  readonly automation: () => Automation;
  readonly rules: { readonly all: () => readonly Rule[] };
  readonly pools: { readonly all: () => readonly ResourcePool[] };
  readonly stateOf: (host: HostName) => HostState;
}
