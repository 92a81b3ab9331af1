import type { SwitchStatus } from "@trunkline/model";
import { StateLabel } from "../controls/state-label.tsx";

export interface SwitchStateProps {
  /** Undefined: the switch was not added with a login. */
  readonly added: Pick<SwitchStatus, "state" | "why"> | undefined;
  /** Why the last reading of the fabric failed for this switch. */
  readonly silence: string | undefined;
}

export function SwitchState({ added, silence }: SwitchStateProps) {
  if (added?.state === "silent" || (added === undefined && silence !== undefined))
    return (
      <StateLabel status="danger" title={added?.why ?? silence}>
        Unreachable
      </StateLabel>
    );
  if (added === undefined) return <StateLabel>From the fabric</StateLabel>;
  return added.state === "answers" ? (
    <StateLabel status="success">Connected</StateLabel>
  ) : (
    <StateLabel>Not read yet</StateLabel>
  );
}
