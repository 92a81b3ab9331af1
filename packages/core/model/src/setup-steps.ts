/** The one guide from the first host to full automation. `status`, the Overview and the checklist show it. */
import type { AutomationStep, StatusVerdict } from "./records/verdict.ts";
import { countText } from "./text/count-text.ts";
import { listText } from "./text/list-text.ts";
import { commandLine } from "./text/shell-words.ts";
import { badVerdict, goodVerdict, needsAttention, offVerdict } from "./verdict.ts";

export interface SetupFacts {
  /** The hosts of libvirt. Managers restart and power their own hosts. */
  readonly hosts: readonly {
    readonly name: string;
    readonly hasPowerControl: boolean;
    readonly hasLease: boolean;
    readonly hasWoken: boolean;
  }[];
  readonly managedHosts: number;
  readonly switches: number;
  readonly hasMigrated: boolean;
  readonly isTrafficMeasured: boolean;
  readonly pausedBy: string | undefined;
  readonly channels: readonly string[];
  readonly modes: Readonly<Record<"balance" | "failover" | "power", string>>;
}

/** A fault comes before a feature that is off. */
export const nextStep = (steps: readonly AutomationStep[]): AutomationStep | undefined =>
  steps.find(needsAttention) ?? steps.find(({ isOff }) => isOff) ?? steps.find(({ state }) => state !== "good");

const way = (action: string, page: string, command: string) => ({ action, page, command });

const chosen = (isOn: boolean, summary: string, benefit: string): StatusVerdict =>
  isOn ? goodVerdict(summary) : offVerdict(benefit);

export function setupSteps(facts: SetupFacts): readonly AutomationStep[] {
  const { hosts, switches, pausedBy, channels } = facts;
  const count = hosts.length + facts.managedHosts;
  const first = {
    title: "Hosts",
    ...(count > 1 ? goodVerdict(countText(count, "host")) : badVerdict("a migration needs two hosts")),
    ...way("Add host", "/hosts?add=yes", "trunkline host add root@HOST"),
    alternative: way("Add Proxmox VE or vSphere", "/managers?add=yes", "trunkline manager add --help"),
  };
  if (count < 2) return [first];
  const pause = {
    title: "Pause",
    ...badVerdict(`paused by ${pausedBy}`),
    ...way("Show the overview", "/", "trunkline automation resume"),
  };
  const traffic = {
    title: "Measured traffic",
    ...chosen(
      facts.isTrafficMeasured,
      "on",
      "the measurement finds the peers and gateways of VMs, and their trombones",
    ),
    ...way("Measure traffic", "/fabric?show=traffic", "trunkline setting set network.measureTraffic true"),
  };
  return [
    first,
    ...(pausedBy === undefined ? [] : [pause]),
    {
      title: "First migration",
      ...chosen(facts.hasMigrated, "done", "a dry run checks VLAN, uplink and gateway, and changes nothing"),
      ...way("Choose a VM", "/vms", "trunkline migrate VM --dry-run"),
    },
    ...(hosts.length === 0 ? [] : [traffic]),
    {
      title: "Switches",
      ...chosen(
        switches > 0,
        countText(switches, "switch", "switches"),
        "a read-only login shows the paths, and the port that lacks a VLAN",
      ),
      ...way("Add switch", "/switches?add=yes", "trunkline network switch add --help"),
    },
    {
      title: "Notifications",
      ...chosen(channels.length > 0, channels.join(", "), "nobody is told of alarms"),
      ...way("Add a receiver", "/settings?show=alarms", "trunkline alarm webhook URL"),
    },
    automatic(facts, "Automatic balancing", "balance"),
    ...(hosts.length < 2 ? [] : [...failoverSteps(facts), ...standbySteps(facts)]),
  ];
}

function automatic({ modes }: SetupFacts, title: string, group: keyof typeof modes): AutomationStep {
  const isOn = modes[group] === "automatic" || modes[group] === "full";
  return {
    title,
    ...chosen(isOn, "on", `the mode is ${modes[group]}`),
    ...way("Choose the mode", "/cluster", commandLine`trunkline setting set ${`${group}.automation`} automatic`),
  };
}

/** Hosts that lack a prerequisite need attention only if the feature is on. */
function prerequisite(feature: StatusVerdict, missing: readonly string[], what: string): StatusVerdict {
  if (missing.length === 0) return goodVerdict("done for all hosts");
  return (feature.state === "good" ? badVerdict : offVerdict)(`${what} for ${listText(missing)}`);
}

function failoverSteps(facts: SetupFacts): readonly AutomationStep[] {
  const failover = automatic(facts, "Automatic failover", "failover");
  const open = facts.hosts.filter((host) => !host.hasPowerControl && !host.hasLease).map(({ name }) => name);
  const [host = "HOST"] = open;
  return [
    {
      title: "Fencing",
      ...prerequisite(failover, open, "automatic failover needs a power control or a storage lease"),
      ...way(
        `Add power control to ${host}`,
        `/hosts/${encodeURIComponent(host)}?power=add`,
        commandLine`trunkline host power add ${host} --redfish URL --user USER`,
      ),
      alternative: way(
        "Use storage leases",
        "/high-availability",
        commandLine`trunkline failover prepare ${open.length === 0 ? host : open} --path PATH --dry-run`,
      ),
    },
    failover,
  ];
}

/** The tests come first: once a host sleeps, the cluster may need all others, so that they cannot be tested. */
function standbySteps(facts: SetupFacts): readonly AutomationStep[] {
  const standby = automatic(facts, "Automatic standby", "power");
  const untested = facts.hosts.filter(({ hasWoken }) => !hasWoken).map(({ name }) => name);
  const wakeUps = {
    title: "Wake-up tests",
    ...prerequisite(standby, untested, "standby needs a power control and a test"),
    ...way("Test the wake-up", "/power", commandLine`trunkline host test-wake ${untested[0] ?? "HOST"}`),
  };
  const isIdle = standby.state === "good" && untested.length === facts.hosts.length;
  return [
    wakeUps,
    isIdle ? { ...wakeUps, title: standby.title, summary: "on, but no host has passed its wake-up test" } : standby,
  ];
}
