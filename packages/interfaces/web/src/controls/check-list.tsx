import { Fragment } from "react";
import type { CheckResult, Severity } from "@trunkline/model";
import { sentence } from "../show/error-text.ts";
import { commandsIn } from "../show/fix-command.ts";
import { withLinkNames } from "../show/short-text.ts";
import { CodeLine } from "./code-line.tsx";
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
  const lines = commands.map(({ where, command }) => (
    <Fragment key={`${where} ${command}`}>
      {where !== "" && (
        <p className="tl-checks__advice">
          {rule === gatewayRule ? "Run" : "To fix this, run"} {where}:
        </p>
      )}
      <CodeLine text={command} label={`Copy the fix for ${rule}`} />
    </Fragment>
  ));
  if (rule !== gatewayRule) return lines;
  return (
    <details className="tl-checks__advice">
      <summary>The VM stays reachable. Avoiding the trombone changes the network design.</summary>
      <p>
        Filters between the sites would drop the gateway protocol and its ARP packets, so that each site has its own
        active gateway. This affects all VMs of the VLAN. Incoming traffic still arrives in the old site, so a firewall
        may drop connections. To undo it, remove the filters on both ends of the link.
      </p>
      {lines}
    </details>
  );
}

/** The commands of this check concern far more than one migration. */
const gatewayRule = "trombone-egress";
