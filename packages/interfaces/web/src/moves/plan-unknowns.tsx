import { unknownsText } from "@trunkline/model";
import type { Unknown } from "@trunkline/model";
import { Panel } from "../controls/panel.tsx";
import { StateLabel } from "../controls/state-label.tsx";

/** Lists what the checks of a plan could not find out. */
export function PlanUnknowns({ unknowns = [] }: { readonly unknowns: readonly Unknown[] | undefined }) {
  if (unknowns.length === 0) return null;
  return (
    <Panel title="Not verified" isWide>
      <ul>
        {unknowns.map((unknown) => (
          <li key={unknown.topic}>
            <StateLabel status="info">Unknown</StateLabel> {unknownsText([unknown])}
          </li>
        ))}
      </ul>
    </Panel>
  );
}
