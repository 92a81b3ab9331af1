/** Groups warnings that differ only in the VM, because an evacuation repeats the same few for every VM. */
import type { CheckResult } from "@trunkline/model";
import { CheckList } from "../controls/check-list.tsx";
import { StateLabel } from "../controls/state-label.tsx";
import { sentence } from "../show/error-text.ts";
import { firstClause, withLinkNames } from "../show/short-text.ts";
import { groupWarnings } from "./group-warnings.ts";
import "./plan-network.css";

const labels = {
  block: ["danger", "Failed"],
  warn: ["warning", "Warning"],
  unknown: ["info", "Unknown"],
  pass: ["success", "Passed"],
} as const;

interface NetworkWarningsProps {
  readonly checks: readonly CheckResult[];
  /** A cause that a tile already states. */
  readonly stated?: string;
}

export function NetworkWarnings({ checks, stated }: NetworkWarningsProps) {
  return (
    <ul className="tl-warnings">
      {groupWarnings(checks).map(({ rule, severity, text, members }) => (
        <li key={`${rule} ${severity}`}>
          <details>
            <summary>
              <StateLabel status={labels[severity][0]}>{labels[severity][1]}</StateLabel>{" "}
              {stated !== undefined && text.startsWith(stated)
                ? "Cause and fix"
                : sentence(withLinkNames(firstClause(text)))}
            </summary>
            <CheckList checks={members} />
          </details>
        </li>
      ))}
    </ul>
  );
}
