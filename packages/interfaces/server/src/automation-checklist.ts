/** Orders the steps to automatic balancing, failover and standby. The verdicts come from the parts that act. */
import type { ConfigValue } from "@trunkline/config";
import {
  badVerdict,
  commandLine,
  countText,
  goodVerdict,
  listText,
  notChecked,
  verdictSubjects,
} from "@trunkline/model";
import type { AutomationStep, ClusterVerdict, StatusVerdict } from "@trunkline/model";
import type { HandlerContext } from "./call.ts";

const step = (
  title: string,
  { state, summary }: StatusVerdict,
  page: string,
  ...words: readonly string[]
): AutomationStep => ({
  title,
  state,
  summary,
  page,
  command: commandLine(["trunkline", ...words]),
});

const doneIf = (isDone: boolean, summary: string): StatusVerdict => (isDone ? goodVerdict : badVerdict)(summary);

export async function automationChecklist(
  plane: HandlerContext["plane"],
  settings: readonly ConfigValue[],
): Promise<readonly AutomationStep[]> {
  const hosts = plane.cluster.snapshot().hosts.flatMap(({ name, manager }) => (manager === undefined ? [name] : []));
  const first = step(
    "Hosts",
    doneIf(hosts.length > 1, countText(hosts.length, "libvirt host")),
    "/hosts",
    "host",
    "add",
    "root@HOST",
  );
  if (first.state !== "good") return [first];
  const [verdicts, standbys] = await Promise.all([
    plane.verdicts.list(),
    Promise.all(hosts.map(async (name) => await plane.hosts.standby(name))),
  ]);
  const checked = (subject: ClusterVerdict["subject"], page: string, ...words: readonly string[]): AutomationStep =>
    step(
      verdictSubjects[subject],
      verdicts.find((one) => one.subject === subject) ?? notChecked("no result yet"),
      page,
      ...words,
    );
  const level = (title: string, path: string, page: string): AutomationStep => {
    const value = String(settings.find((setting) => setting.path === path)?.value);
    return step(
      title,
      doneIf(value === "automatic" || value === "full", `the level is ${value}`),
      page,
      "setting",
      "set",
      path,
      "automatic",
    );
  };
  const ofAll = (missing: readonly string[]): StatusVerdict =>
    missing.length === 0 ? goodVerdict("done for all hosts") : badVerdict(`missing for ${listText(missing)}`);
  const controlled = new Set(
    plane.powerControls.list().flatMap(({ host, controls }) => (controls.length > 0 ? [host] : [])),
  );
  const uncontrolled = hosts.filter((host) => !controlled.has(host));
  const untested = standbys.filter(({ lastExit }) => lastExit?.outcome !== "succeeded").map(({ host }) => host);
  const channels = plane.alarms.channels();
  const automation = plane.automation.current();
  const network = checked("network", "/fabric", "fabric", "check");
  const standby = level("Automatic standby", "power.automation", "/power");
  const wakeUps = step("Wake-up tests", ofAll(untested), "/power", "host", "test-wake", untested[0] ?? "HOST");
  return [
    first,
    ...(automation.paused
      ? [step("Pause", badVerdict(`paused by ${automation.by}`), "/", "automation", "resume")]
      : []),
    network.state === "good" || network.state === "bad"
      ? network
      : {
          ...network,
          summary: `${network.summary}. Automation also works without this step`,
          command: "trunkline help check-network",
        },
    step(
      "Notifications",
      doneIf(channels.length > 0, channels.join(", ") || "nobody is told of alarms"),
      "/settings",
      "alarm",
      "webhook",
      "URL",
    ),
    level("Automatic balancing", "balance.automation", "/recommendations"),
    step(
      "Power controls",
      ofAll(uncontrolled),
      `/hosts/${encodeURIComponent(uncontrolled[0] ?? "")}`,
      "power-control",
      "add",
      uncontrolled[0] ?? "HOST",
      "--redfish",
      "URL",
      "--user",
      "USER",
    ),
    level("Automatic failover", "failover.automation", "/high-availability"),
    checked("failover-protection", "/high-availability", "failover", "status"),
    checked("failover-capacity", "/high-availability", "failover", "explain"),
    // Once a host sleeps, the cluster may need all others, so that they can no longer be tested.
    wakeUps,
    standby.state === "good" && untested.length === hosts.length
      ? { ...wakeUps, title: standby.title, summary: `${standby.summary}, but no host has passed its wake-up test` }
      : standby,
  ];
}
