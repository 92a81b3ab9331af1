/** The one guide from the first host to full automation. `status`, the Overview and the checklist show it. */
import type { TaskRecord } from "./records/task.ts";
import type { AutomationStep, StatusVerdict } from "./records/verdict.ts";
import { countText } from "./text/count-text.ts";
import { listText } from "./text/list-text.ts";
import { commandLine } from "./text/shell-words.ts";
import { badVerdict, goodVerdict, needsAttention, notChecked, offVerdict } from "./verdict.ts";

export interface SetupFacts {
  /** The hosts of libvirt. Managers restart and power their own hosts. */
  readonly hosts: readonly {
    readonly name: string;
    readonly hasPowerControl: boolean;
    readonly hasLease: boolean;
    readonly hasWoken: boolean;
    readonly isFencingUntested?: boolean | undefined;
    /** Set if the host could not be fenced without a migration address. */
    readonly proposedAddress?: string | undefined;
  }[];
  readonly managedHosts: number;
  readonly switches: number;
  readonly hasMigrated: boolean;
  /** The task of the last drill. null: none has run. undefined: none is possible. */
  readonly drill?: Pick<TaskRecord, "state" | "isProblem" | "result"> | null | undefined;
  readonly skipped: readonly string[];
  readonly isTrafficMeasured: boolean;
  readonly pausedBy: string | undefined;
  readonly channels: readonly string[];
  readonly modes: Readonly<Record<"balance" | "failover" | "power", string>>;
}

export const skippableSteps = [
  "drill",
  "notifications",
  "balancing",
  "fencing",
  "failover",
  "addresses",
  "traffic",
  "switches",
  "wake-up",
  "standby",
] as const;

type Step = AutomationStep & { readonly id?: (typeof skippableSteps)[number] };

/** A fault comes before a feature that is off. */
export function nextStep(all: readonly AutomationStep[]): AutomationStep | undefined {
  const steps = all.filter(({ isSkipped }) => isSkipped !== true);
  return steps.find(needsAttention) ?? steps.find(({ state }) => state !== "good");
}

/** Returns the new value of the setting `setup.skipped`. */
export const skippedWith = (steps: readonly AutomationStep[], id: string, isSkipped: boolean): string[] => [
  ...steps.flatMap((step) => (step.isSkipped === true && step.id !== undefined && step.id !== id ? [step.id] : [])),
  ...(isSkipped ? [id] : []),
];

const way = (action: string, page: string, command: string) => ({ action, page, command });

const chosen = (isOn: boolean, summary: string, benefit: string): StatusVerdict =>
  isOn ? goodVerdict(summary) : offVerdict(benefit);

export function setupSteps(facts: SetupFacts): readonly AutomationStep[] {
  const { hosts, pausedBy, channels } = facts;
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
  const notifications: Step = {
    id: "notifications",
    title: "Notifications",
    ...chosen(channels.length > 0, channels.join(", "), "nobody is told of alarms"),
    ...way("Add a receiver", "/settings?show=alarms", "trunkline alarm webhook URL"),
  };
  const steps: readonly Step[] = [
    first,
    ...(pausedBy === undefined ? [] : [pause]),
    proofStep(facts),
    notifications,
    automatic(facts, "balancing", "balance"),
    ...(hosts.length < 2 ? [] : failoverSteps(facts)),
    ...[...networkSteps(facts), ...(hosts.length < 2 ? [] : standbySteps(facts))].map((step) => ({
      ...step,
      isOptional: true,
    })),
  ];
  return steps.map((step) => (facts.skipped.includes(step.id ?? "") ? { ...step, isSkipped: true } : step));
}

function proofStep({ hosts, drill, hasMigrated }: SetupFacts): Step {
  if (drill === undefined || hosts.length < 2)
    return {
      id: "drill",
      title: "First migration",
      ...chosen(hasMigrated, "done", "a dry run checks VLAN, uplink and gateway, and changes nothing"),
      ...way("Choose a VM", "/vms", "trunkline migrate VM --dry-run"),
    };
  const benefit = "a throw-away VM proves that migrations work, and touches none of your VMs";
  return {
    id: "drill",
    title: "Drill",
    ...(drill?.isProblem === true
      ? badVerdict(drill.result)
      : drill?.state === "completed"
        ? goodVerdict(drill.result)
        : { ...notChecked(benefit), isOff: true }),
    ...way("Run the drill", "/events?find=drill", "trunkline drill"),
    hasNoForm: true,
  };
}

function networkSteps({ hosts, switches, isTrafficMeasured }: SetupFacts): readonly Step[] {
  const traffic: Step = {
    id: "traffic",
    title: "Measured traffic",
    ...chosen(isTrafficMeasured, "on", "the measurement finds the peers and gateways of VMs, and their trombones"),
    ...way("Measure traffic", "/fabric?show=traffic", "trunkline setting set network.measureTraffic true"),
  };
  const benefit = "a read-only login shows the paths, and the port that lacks a VLAN";
  const logins: Step = {
    id: "switches",
    title: "Switches",
    ...chosen(switches > 0, countText(switches, "switch", "switches"), benefit),
    ...way("Add switch", "/switches?add=yes", "trunkline network switch add --help"),
  };
  return hosts.length === 0 ? [logins] : [traffic, logins];
}

function automatic({ modes }: SetupFacts, id: "balancing" | "failover" | "standby", group: keyof typeof modes): Step {
  const isOn = modes[group] === "automatic" || modes[group] === "full";
  return {
    id,
    title: `Automatic ${id}`,
    ...chosen(isOn, "on", `the mode is ${modes[group]}`),
    ...way("Choose the mode", "/cluster", commandLine`trunkline setting set ${`${group}.automation`} automatic`),
  };
}

/** Hosts that lack a prerequisite need attention only if the feature is on. */
function prerequisite(feature: StatusVerdict, missing: readonly string[], what: string): StatusVerdict {
  if (missing.length === 0) return goodVerdict("done for all hosts");
  return (feature.state === "good" ? badVerdict : offVerdict)(`${what} for ${listText(missing)}`);
}

function failoverSteps(facts: SetupFacts): readonly Step[] {
  const failover = automatic(facts, "failover", "failover");
  const open = facts.hosts.filter((host) => !host.hasPowerControl && !host.hasLease).map(({ name }) => name);
  const [host = "HOST"] = open;
  const untested = facts.hosts.filter(({ isFencingUntested }) => isFencingUntested).map(({ name }) => name);
  const waiting = {
    ...notChecked(`wait about a minute, until the other hosts have pinged ${listText(untested)}`),
    ...way("Show the protection", "/high-availability", "trunkline failover status"),
  };
  return [
    {
      id: "fencing",
      title: "Fencing",
      ...prerequisite(failover, open, "automatic failover needs a power control or a storage lease"),
      ...way(
        `Add power control to ${host}`,
        `/hosts/${encodeURIComponent(host)}?power=add`,
        commandLine`trunkline host power add ${host} --redfish URL --user USER`,
      ),
      alternative: {
        hasNoForm: true,
        ...way(
          "Use storage leases",
          "/high-availability",
          commandLine`trunkline failover prepare ${open.length === 0 ? host : open} --path PATH --dry-run`,
        ),
      },
    },
    failover.state === "good" && untested.length > 0 ? { ...failover, ...waiting } : failover,
    ...addressSteps(facts),
  ];
}

function addressSteps({ hosts }: SetupFacts): readonly Step[] {
  const open = hosts.flatMap(({ name, proposedAddress: address }) =>
    address === undefined ? [] : [{ name, address }],
  );
  const [first] = open;
  if (first === undefined) return [];
  const found = listText(open.map(({ name, address }) => `${address} for ${name}`));
  const commands = open.map(
    ({ name, address }) => commandLine`trunkline host set ${name} --migration-address ${address}`,
  );
  const page = `/hosts/${encodeURIComponent(first.name)}?address=${encodeURIComponent(first.address)}`;
  return [
    {
      id: "addresses",
      title: "Migration addresses",
      ...badVerdict(`other hosts ping a host there before its power is cut. Trunkline has found ${found}`),
      ...way(`Set the address of ${first.name}`, page, commands.join(" && ")),
    },
  ];
}

/** The tests come first: once a host sleeps, the cluster may need all others, so that they cannot be tested. */
function standbySteps(facts: SetupFacts): readonly Step[] {
  const standby = automatic(facts, "standby", "power");
  const untested = facts.hosts.filter(({ hasWoken }) => !hasWoken).map(({ name }) => name);
  const wakeUps: Step = {
    id: "wake-up",
    title: "Wake-up tests",
    ...prerequisite(standby, untested, "standby needs a power control and a test"),
    ...way("Test the wake-up", "/power", commandLine`trunkline host test-wake ${untested[0] ?? "HOST"}`),
  };
  const isIdle = standby.state === "good" && untested.length === facts.hosts.length;
  return [
    wakeUps,
    isIdle
      ? { ...wakeUps, id: "standby", title: standby.title, summary: "on, but no host has passed its wake-up test" }
      : standby,
  ];
}
