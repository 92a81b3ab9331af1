import type { WaitingUpdate } from "@trunkline/model";
import { plural } from "../../show/units.ts";

export interface PackagesProps {
  readonly updates: readonly WaitingUpdate[];
  readonly removes?: readonly string[] | undefined;
}

export function Packages({ updates, removes = [] }: PackagesProps) {
  if (updates.length === 0) return "None";
  return (
    <details className="tl-packages">
      <summary>
        {plural(updates.length, "package")}
        {removes.length > 0 && `, ${removes.length} removed`}
      </summary>
      {/* The list can be scrolled, so it needs the focus. */}
      <ul tabIndex={0}>
        {removes.map((name) => (
          <li key={name}>
            {name} <strong>removed</strong>
          </li>
        ))}
        {updates.map(({ name, from, to }) => (
          <li key={`${name} ${to}`}>
            {name} <span className="tl-subtle">{from === null ? `${to} (new)` : `${from} → ${to}`}</span>
          </li>
        ))}
      </ul>
    </details>
  );
}
