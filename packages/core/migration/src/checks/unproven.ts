/** Refuses what is unknown wherever an error would destroy data. The table of rules says where. */
import { propertiesOf } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";

export const blockUnproven = (checks: readonly CheckResult[]): readonly CheckResult[] =>
  checks.map((check) => {
    const { unknown, block } = propertiesOf(check.rule);
    if (check.severity !== "unknown" || unknown !== "blocks") return check;
    const accept = block === "binding" ? [] : [`If you have a proof, add --accept ${check.rule}`];
    const fix = [...(check.fix === undefined ? [] : [check.fix]), ...accept].join(". ");
    return {
      ...check,
      severity: "block",
      message: `${check.message}. An error could destroy data`,
      fix: fix || undefined,
    };
  });
