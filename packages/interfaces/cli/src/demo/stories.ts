/** The stories of `trunkline demo`. A story causes a situation; every decision and figure is the controller's. */
import {
  TrunklineError,
  countText,
  durationText,
  effectText,
  hostName,
  listText,
  rateText,
  ratioText,
} from "@trunkline/model";
import type { HostStandby, MoveReport } from "@trunkline/model";
import type { StoryStatus } from "@trunkline/server";
import { size } from "../output/units.ts";
import { backupBps, uplinkTrial } from "./uplink-trial.ts";
import type { UplinkTrial } from "./uplink-trial.ts";
import { actor } from "./stage.ts";
import type { Stage } from "./stage.ts";

/** Shows a caption as soon as the viewer has read the one before. */
export type Say = (line: string, charts?: StoryStatus["charts"]) => Promise<void>;

export interface Story extends Pick<StoryStatus, "name" | "title" | "page"> {
  play(stage: Stage, say: Say): Promise<void>;
}

export const stories: readonly Story[] = [
  {
    name: "vlan",
    title: "A missing VLAN",
    page: { title: "See the VLANs of the switch", path: "/switches/rack-b" },
    play: missingVlan,
  },
  {
    name: "uplink",
    title: "An evacuation fills an uplink",
    page: { title: "Watch the links", path: "/?layer=load" },
    play: fullUplink,
  },
  {
    name: "trombone",
    title: "The balancer ends a trombone",
    page: { title: "Preview the paths of a migration", path: "/migrate?vm=app-01&target=edsger" },
    play: trombone,
  },
  { name: "night", title: "A night in standby", page: { title: "Watch the power", path: "/power" }, play: night },
  {
    name: "failure",
    title: "A host fails",
    page: { title: "Watch the restarts", path: "/high-availability" },
    play: failure,
  },
];

export function storyNamed(name: string): Story {
  const story = stories.find((one) => one.name === name);
  if (story !== undefined) return story;
  throw new TrunklineError("story.unknown", `there is no story "${name}"`, {
    hint: `The stories are ${listText(stories.map((one) => one.name))}.`,
  });
}

function outcomeText({ vm, target, outcome, measured, checks, failure: cause }: MoveReport): string {
  if (outcome === "completed" && measured !== null)
    return `${vm} has migrated to ${target} in ${durationText(measured.moveMs)}.`;
  const reason = checks.find(({ severity }) => severity === "block")?.message ?? cause?.message ?? outcome;
  return `Trunkline does not migrate ${vm} to ${target}: ${reason}.`;
}

async function missingVlan(stage: Stage, say: Say): Promise<void> {
  const { service, signal } = stage;
  const allow = async (trunks: readonly number[]): Promise<void> => {
    const [device, port] = ["rack-b", "to-2"];
    const { fabric } = await service.fabric.read(signal);
    const before = fabric.devices.find(({ name }) => name === device)?.ports.find(({ name }) => name === port)?.vlans;
    if (before !== undefined)
      await service.fabric.changePorts([{ device, port, before, after: { kind: "trunk", trunks } }], actor, signal);
  };
  await say("Somebody removes VLAN 40 from the switch port of barbara. Nothing fails yet.");
  await allow([10, 20, 30]);
  await say("Without Trunkline: virsh migrates build-01, a VM in VLAN 40, to barbara.");
  await stage.virsh(["build-01", "barbara"]);
  await stage.until("the network test", async () => {
    const { matrix } = await service.fabric.current(signal);
    return matrix?.networks.some(({ cells }) => cells.some(({ cutOff = [] }) => cutOff.length > 0));
  });
  await say("virsh reports success, but build-01 has lost its network. All its connections break.");
  await say("With Trunkline: the same migration, from the same start.");
  await stage.virsh(["build-01", "grace"]);
  await say(outcomeText(await stage.migrate("build-01", "barbara")));
  await say("The administrator adds VLAN 40 to the port, and tries again.");
  await allow([10, 20, 30, 40]);
  await say(outcomeText(await stage.migrate("build-01", "barbara")));
}

async function fullUplink(stage: Stage, say: Say): Promise<void> {
  const host = hostName("ada");
  const { waves } = await stage.service.hosts.previewEvacuation(host, stage.signal);
  const moves = waves.flat().map(({ name, target }) => [name, target] as const);
  const resultOf = (title: string, { curve, tookMs, lostBytes, lostRatio }: UplinkTrial) => {
    const [loss, took] = [ratioText(lostRatio), durationText(tookMs)];
    const summary = `The other traffic lost ${loss} (${size(lostBytes)}). The migrations took ${took}.`;
    return { loss, took, chart: { title, curve, summary } };
  };
  await say(
    `A backup of ${rateText(backupBps)} uses the uplink of ${host}, whose ${countText(moves.length, "VM")} must leave.`,
  );
  await say("Without Trunkline: virsh migrates them all, each as fast as it can.");
  const without = resultOf(
    "Without Trunkline",
    await uplinkTrial(stage, host, async () => await stage.virsh(...moves)),
  );
  await say(without.chart.summary);
  await say(`The VMs return to ${host}.`);
  await stage.tidyUp();
  await say(
    "With Trunkline: the same migrations to the same targets. They use the room that the other traffic leaves.",
  );
  const migrateAll = async (): Promise<void> => {
    for (const report of await Promise.all(moves.map(async ([vm, target]) => await stage.migrate(vm, target))))
      if (report.outcome !== "completed") await say(outcomeText(report));
  };
  const checked = resultOf("With Trunkline", await uplinkTrial(stage, host, migrateAll));
  await say(
    `With Trunkline, the other traffic lost ${checked.loss} instead of ${without.loss}. The migrations took ${checked.took} instead of ${without.took}.`,
    [without.chart, checked.chart],
  );
}

async function trombone(stage: Stage, say: Say): Promise<void> {
  const { service, signal } = stage;
  const [pair, far] = [["app-01", "db-01"], "edsger"];
  await say("Without Trunkline: virsh migrates app-01 and db-01 to edsger. Their gateway stays in the north.");
  await stage.virsh(...pair.map((vm) => [vm, far] as const));
  await say("They share a host, but their traffic travels to the north and back: a trombone. It would stay so.");
  const move = await stage.until("a recommendation", async () =>
    (await service.balance.plan({ threshold: 3, maxMoves: 10 }, signal)).moves.find(({ name }) => pair.includes(name)),
  );
  const benefit = move.effect === undefined ? move.reason : `that ${effectText(move.effect)}`;
  await say(`With Trunkline: the balancer chooses ${move.target} for ${move.name}, and ${benefit}.`);
  await stage.withAutomatic("balance", async () => {
    await stage.until("the balancer", async () => pair.every((vm) => (stage.hostOf(vm) ?? far) !== far));
  });
  await say(
    `The balancer has migrated ${listText(pair.map((vm) => `${vm} to ${stage.hostOf(vm)}`))}. The trombone has ended.`,
  );
}

async function night(stage: Stage, say: Say): Promise<void> {
  const inPhase = async (wanted: HostStandby["phase"]): Promise<readonly string[]> =>
    (await stage.standbys()).flatMap(({ host, phase }) => (phase === wanted ? [host] : []));
  await stage.testWakeUps();
  await say("In the evening, the load falls to a fifth. Automatic standby is on.");
  stage.setLoad(0.2);
  await stage.withAutomatic("power", async () => {
    const host = await stage.until("a host in standby", async () => (await inPhase("asleep"))[0]);
    await say(`Trunkline has emptied ${host} and turned it off. The other hosts keep room for a failure.`);
    await say("In the morning, the hours for standby end.");
    const otherDay = new Date(Date.parse(stage.clock.timestamp()) + 3 * 86_400_000)
      .toUTCString()
      .slice(0, 3)
      .toLowerCase();
    await stage.withSetting("power.hours", [otherDay], async () => {
      await stage.until("the wake-up", async () => (await inPhase("awake")).includes(host));
    });
    await say(`Trunkline has woken ${host}, and tested that its VLANs still arrive before it gets VMs.`);
  });
  stage.setLoad(1);
}

async function failure(stage: Stage, say: Say): Promise<void> {
  const { service, cluster, clock } = stage;
  const host = "grace";
  const vms = stage.runningVms.filter((vm) => vm.host === host).map(({ name }) => name);
  await stage.withAutomatic("failover", async () => {
    await stage.until(
      "failover protection",
      async () => (await service.failover.checkedStatus()).verdict?.state === "good",
    );
    await say(`Automatic failover is on. ${host} loses its power, with ${countText(vms.length, "VM")}.`);
    const startedMs = clock.nowMs();
    cluster.turnOff(host);
    try {
      await stage.until(`an answer of ${host}`, async () =>
        service.cluster.snapshot().hosts.some(({ name, reach }) => name === host && reach.kind !== "up"),
      );
      await say("A VM must never run twice, so Trunkline first lets the host's BMC prove that it is off.");
      const newHostOf = (vm: string): string | undefined => cluster.runningOn(vm)[0];
      await stage.until("the restarts", async () => vms.every((vm) => newHostOf(vm) !== undefined));
      const places = vms.map((vm) => `${vm} on ${newHostOf(vm)}`).join(", ");
      await say(`After ${durationText(clock.nowMs() - startedMs)}, all run again: ${places}.`);
    } finally {
      cluster.supply(host).turnOn();
    }
    await stage.until(`the return of ${host}`, async () =>
      service.failover.status().hosts.every((one) => one.host !== host),
    );
    await say(`${host} has its power again, and rejoins the cluster without VMs.`);
  });
}
