import type { Severity } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";

/** A check, the situation, the changed facts, and the worst severity that the check reports. */
export type CheckCase = readonly [rule: string, when: string, change: Partial<MoveFacts>, worst: Severity | "silent"];
