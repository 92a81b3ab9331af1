import type { NetworkAnswer, Severity } from "@trunkline/model";
import { withLinkNames } from "../show/short-text.ts";
import "./fact-tiles.css";

const signs = {
  pass: ["✓", "Passed"],
  warn: ["▲", "Warning"],
  block: ["✕", "Failed"],
  unknown: ["?", "Unknown"],
} as const;

/** A short result with a sign, so that colour is not the only difference. */
export function Signed({ severity, children }: { readonly severity: Severity; readonly children?: string }) {
  const [sign, word] = signs[severity];
  return (
    <span className="tl-signed" data-severity={severity}>
      <span role="img" aria-label={word}>
        {sign}
      </span>{" "}
      {children}
    </span>
  );
}

export function FactTiles({ facts }: { readonly facts: readonly NetworkAnswer[] }) {
  return (
    <dl className="tl-tiles">
      {facts.map(({ title, severity, figure, detail, step }) => (
        <div key={title}>
          <dt>{title}</dt>
          <dd>
            <Signed severity={severity}>{figure}</Signed>
          </dd>
          <dd>{withLinkNames(detail)}</dd>
          {step !== undefined && <dd className="tl-subtle">To find out: {step}</dd>}
        </div>
      ))}
    </dl>
  );
}
