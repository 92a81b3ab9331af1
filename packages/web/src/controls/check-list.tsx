import { Fragment } from "react";
import type { CheckResult, Severity } from "@trunkline/model";
import { sentence } from "../show/error-text.ts";
import { commandsIn } from "../show/fix-command.ts";
import { withLinkNames } from "../show/short-text.ts";
import { CodeLine } from "./code-line.tsx";
import { ScreenLink } from "./screen-link.tsx";
import "./check-list.css";

const order: readonly Severity[] = ["block", "warn", "unknown", "pass"];
const words: Readonly<Record<Severity, string>> = {
  block: "Failed",
  warn: "Warning",
  unknown: "Unknown",
  pass: "Passed",
};

export function CheckList({ title, checks }: { readonly title?: string; readonly checks: readonly CheckResult[] }) {
  const sorted = checks.toSorted((one, other) => order.indexOf(one.severity) - order.indexOf(other.severity));
  return (
    <section className="tl-checks">
      {title !== undefined && <h3>{title}</h3>}
      <ul>
        {sorted.map(({ rule, severity, subject, message, fix }) => (
          <li key={`${rule} ${subject} ${message}`} data-severity={severity}>
            <span className="tl-checks__word">{words[severity]}</span>
            <span>
              {sentence(withLinkNames(message))}
              {fix !== undefined && <Remedy fix={fix} rule={rule} />}
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}

function Remedy({ fix, rule }: { readonly fix: string; readonly rule: string }) {
  const commands = commandsIn(fix);
  if (commands.length === 0) return <p className="tl-checks__advice">To fix this, {fix}</p>;
  // These commands filter the gateway protocol between the sites, which concerns far more than this migration.
  if (rule === "trombone-egress")
    return (
      <p className="tl-checks__advice">
        The VM stays reachable. Each site could use its own gateway instead, which changes the paths of all VMs in the
        VLAN. After the migration, <ScreenLink to="/fabric">Fabric</ScreenLink> shows the options and their risks.
      </p>
    );
  return commands.map(({ where, command }) => (
    <Fragment key={`${where} ${command}`}>
      {where !== "" && <p className="tl-checks__advice">To fix this, run {where}:</p>}
      <CodeLine text={command} label={`Copy the fix for ${rule}`} />
    </Fragment>
  ));
}
