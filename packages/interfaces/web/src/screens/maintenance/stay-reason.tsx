import type { EvacuatedVm } from "@trunkline/model";

/** Reason why a VM cannot leave, and what a person can do. The command line prints the same texts. */
export function StayReason({ why, options = [] }: Pick<EvacuatedVm, "why" | "options">) {
  return (
    <>
      {why}
      {options.length > 0 && (
        <ul aria-label="Options">
          {options.map(({ text }) => (
            <li key={text}>{text}</li>
          ))}
        </ul>
      )}
    </>
  );
}
