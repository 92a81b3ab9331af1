import { Button } from "@patternfly/react-core";
import { useState } from "react";
import type { HostObservation } from "@trunkline/model";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { useMay } from "../../session/session.ts";
import { plural } from "../../show/units.ts";
import "./first-steps.css";

interface Step {
  readonly title: string;
  readonly text: string;
  readonly isDone: boolean;
  /** What exists so far. */
  readonly progress?: string;
  readonly links: readonly (readonly [label: string, address: string])[];
}

interface HostsProps {
  readonly hosts: readonly HostObservation[];
}

/** Replaces the overview while there is no host. */
export function FirstSteps() {
  return (
    <section aria-label="First steps" data-state="empty">
      <p>No hosts yet. Each of these steps takes about a minute.</p>
      <StepList steps={useSteps([]) ?? []} />
    </section>
  );
}

const hiddenKey = "trunkline-first-steps-hidden";

/** Stays on the overview of a real cluster until all steps are done, or the user hides it in this browser. */
export function RemainingSteps({ hosts }: HostsProps) {
  const [isHidden, setHidden] = useState(() => window.localStorage.getItem(hiddenKey) !== null);
  const about = useAnswer("service.about", {}, { everyMs: limits.slowRefreshMs });
  const isAdmin = useMay("admin");
  const hide = (): void => {
    window.localStorage.setItem(hiddenKey, "yes");
    setHidden(true);
  };
  return isHidden || !isAdmin || about.data?.isSimulated !== false ? null : <OpenSteps hosts={hosts} hide={hide} />;
}

function OpenSteps({ hosts, hide }: HostsProps & { readonly hide: () => void }) {
  const steps = useSteps(hosts);
  if (steps === undefined || steps.every(({ isDone }) => isDone)) return null;
  return (
    <Panel
      title="First steps"
      beside={
        <Button variant="link" size="sm" onClick={hide}>
          Hide
        </Button>
      }
    >
      <StepList steps={steps} />
    </Panel>
  );
}

function StepList({ steps }: { readonly steps: readonly Step[] }) {
  return (
    <ol className="tl-steps">
      {steps.map(({ title, text, isDone, progress, links }) => (
        <li key={title}>
          <strong>{title}</strong>{" "}
          {isDone ? (
            <StateLabel status="success">{progress ?? "Done"}</StateLabel>
          ) : (
            <span className="tl-subtle">{progress}</span>
          )}
          {!isDone && (
            <>
              <p>{text}</p>
              <p className="tl-steps__links">
                {links.map(([label, address]) => (
                  <ScreenLink key={label} to={address}>
                    {label}
                  </ScreenLink>
                ))}
              </p>
            </>
          )}
        </li>
      ))}
    </ol>
  );
}

/** @returns undefined while the answers load. */
function useSteps(hosts: readonly HostObservation[]): readonly Step[] | undefined {
  const slowly = { everyMs: limits.slowRefreshMs };
  const ways = useAnswer("accounts.login-ways", {}, slowly);
  const switches = useAnswer("switches.list", {}, slowly);
  const controls = useAnswer("power-controls.list", {}, slowly);
  const moves = useAnswer("moves.list", { query: { isOver: true, limit: 1 } }, slowly);
  const traffic = useAnswer("fabric.traffic", {}, slowly);
  if ([ways, switches, traffic, controls, moves].some(({ isPending }) => isPending)) return undefined;
  const switchCount = switches.data?.items.length ?? 0;
  const own = controls.data?.items ?? [];
  const without = own.filter((host) => host.controls.length === 0);
  const [next] = without;
  return [
    {
      title: "Create the administrator",
      text: "Until a user exists, only tokens can log in.",
      isDone: ways.data?.hasUsers === true,
      links: [["Add user", "/settings"]],
    },
    {
      title: "Add at least two hosts",
      text: "Add machines with libvirt by name. For Proxmox VE or vSphere, add their manager instead.",
      isDone: hosts.length > 1,
      progress: hosts.length === 0 ? undefined : plural(hosts.length, "host"),
      links: [
        ["Add host", "/hosts?add=yes"],
        ["Add manager", "/managers?add=yes"],
      ],
    },
    {
      title: "Add the switches (optional)",
      text: "Before a migration, Trunkline checks on the switches that the VLANs of the VM reach the target. It only reads them.",
      isDone: switchCount > 0,
      progress: switchCount === 0 ? undefined : plural(switchCount, "switch", "switches"),
      links: [["Add switch", "/switches?add=yes"]],
    },
    {
      title: "Measure traffic (optional)",
      text: "Trunkline finds the peers and gateways of the VMs, warns of detours, and keeps VMs that talk to each other close.",
      isDone: traffic.data?.isOn === true,
      links: [
        ["Turn on the measurement", "/fabric?show=traffic"],
        ["Set sites", "/fabric?show=links"],
      ],
    },
    {
      title: "Add a power control to each host (optional)",
      text: "With IPMI or Redfish, failover can prove that a host is off, and idle hosts can enter standby.",
      isDone: hosts.length > 0 && controls.data !== undefined && next === undefined,
      progress: own.length === 0 ? undefined : `${own.length - without.length} of ${plural(own.length, "host")}`,
      links:
        next === undefined
          ? []
          : [
              [
                `Add power control to ${next.host}`,
                `/hosts/${encodeURIComponent(next.host)}${next.isDeclared ? "" : "?power=add"}`,
              ],
            ],
    },
    {
      title: "Migrate a VM",
      text: "The page shows all checks and the predicted downtime before anything moves.",
      isDone: (moves.data?.items.length ?? 0) > 0,
      links: hosts.length > 1 ? [["Choose a VM", "/vms"]] : [],
    },
  ];
}
