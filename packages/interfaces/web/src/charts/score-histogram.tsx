import type { BalancePlan } from "@trunkline/model";
import { plural } from "../show/units.ts";
import { binsOf } from "./score-bins.ts";
import "./score-histogram.css";

export function ScoreHistogram({ hosts }: Pick<BalancePlan, "hosts">) {
  const bins = binsOf(hosts);
  const most = Math.max(1, ...bins.map(({ before }) => before));
  return (
    <dl className="tl-scores" aria-label="VMs by score">
      {bins.map(({ from, to, before, after }) => (
        <div key={from} data-from={from}>
          <dt className="tl-number">
            {from} to {to}
          </dt>
          <dd>
            <span className="tl-number">
              {before === after ? plural(after, "VM") : `${before} → ${plural(after, "VM")}`}
            </span>
            <span className="tl-scores__bar" style={{ inlineSize: `${(before / most) * 100}%` }} />
          </dd>
        </div>
      ))}
    </dl>
  );
}
