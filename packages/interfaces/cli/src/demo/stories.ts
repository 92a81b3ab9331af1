/** The stories of `trunkline demo`. A story causes a situation; every decision and figure is the controller's. */
import {
  TrunklineError,
  countText,
  durationText,
  effectText,
  hostName,
  listText,
  moveCostText,
  networkFacts,
} from "@trunkline/model";
import type { HostStandby, MoveReport } from "@trunkline/model";
import type { StoryStatus } from "@trunkline/server";
import { rate, size } from "../output/units.ts";
import { actor } from "./stage.ts";
import type { Stage } from "./stage.ts";

/** Shows a caption, and resolves when the viewer has had time to read it. */
export type Say = (line: string) => Promise<void>;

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
  await say("A migrated VM keeps its addresses, so every switch port up to its new host must carry its VLAN.");
  await allow([10, 20, 30]);
  await say("Somebody removes VLAN 40 from the switch port of barbara. No VM there uses it, so nothing fails yet.");
  await say("build-01 is in VLAN 40. An administrator migrates it to barbara.");
  await say(outcomeText(await stage.migrate("build-01", "barbara")));
  await say("Without Trunkline, libvirt would report success, and build-01 would have no network.");
  await allow([10, 20, 30, 40]);
  await say("The administrator adds VLAN 40 to the port, and tries again.");
  await say(outcomeText(await stage.migrate("build-01", "barbara")));
}

async function fullUplink(stage: Stage, say: Say): Promise<void> {
  const { service, clock } = stage;
  const host = hostName("ada");
  await say("A migration sends the VM's memory over the same uplink that the other VMs of its host use.");
  const startedMs = clock.nowMs();
  await service.hosts.enterMaintenance(host, actor);
  await say("ada needs maintenance, so all its VMs must leave.");
  await say("Without Trunkline, each migration takes all it can get, and the VMs' own packets wait or are dropped.");
  await say("Trunkline limits the migrations to what the other traffic leaves free.");
  const reports = new Map<string, MoveReport>();
  let endedMs = startedMs;
  const { vms } = await stage.until("the evacuation", async () => {
    const evacuation = await service.hosts.evacuation(host);
    for (const { name, move } of evacuation?.vms ?? []) {
      if (move === null || reports.has(name)) continue;
      const { report, changedAt } = await service.moves.find(move);
      if (report === null) continue;
      reports.set(name, report);
      endedMs = Math.max(endedMs, clock.nowMs() - (Date.parse(clock.timestamp()) - Date.parse(changedAt)));
      const [, { figure, detail }] = networkFacts(report);
      await say(`${outcomeText(report)} Uplink: ${figure}, ${detail}.`);
    }
    return evacuation?.state !== "running" && evacuation;
  });
  for (const { name, why } of vms) if (!reports.has(name)) await say(`${name} stays: ${why}.`);
  const bytes = [...reports.values()].reduce((sum, { measured }) => sum + (measured?.bytesSent ?? 0), 0);
  const elapsedMs = Math.max(1, endedMs - startedMs);
  await service.hosts.exitMaintenance(host, actor);
  await say(
    `The evacuation sent ${size(bytes)} in ${durationText(elapsedMs)}: ${rate((8_000 * bytes) / elapsedMs)} on average, on top of the VMs' own traffic.`,
  );
}

async function trombone(stage: Stage, say: Say): Promise<void> {
  const { service, signal } = stage;
  const [pair, far] = [["app-01", "db-01"], "edsger"];
  await say(
    `app-01 and db-01 talk through a gateway in the north. An administrator migrates both to ${far} in the south.`,
  );
  for (const vm of pair) {
    const report = await stage.migrate(vm, far);
    const [, , { severity, figure, detail }] = networkFacts(report);
    await say(
      `${outcomeText(report)}${severity === "warn" ? ` Trunkline warns: ${figure}, and the gateway ${detail}.` : ""}`,
    );
  }
  await say("Both share a host again, but their traffic travels to the north and back: a trombone.");
  await say("Without Trunkline, it would stay so: both VMs run, and no host is overloaded.");
  const move = await stage.until("a recommendation", async () =>
    (await service.balance.plan({ threshold: 3, maxMoves: 10 }, signal)).moves.find(({ name }) => pair.includes(name)),
  );
  const benefit = move.effect === undefined ? move.reason : `that ${effectText(move.effect)}`;
  await say(`The balancer recommends ${move.target} for ${move.name}: ${benefit}, ${moveCostText(move)}.`);
  await stage.withAutomatic("balance", async () => {
    await say("The administrator turns automatic balancing on.");
    await stage.until("the balancer", async () => pair.every((vm) => (stage.hostOf(vm) ?? far) !== far));
  });
  await say(
    `The balancer has migrated ${listText(pair.map((vm) => `${vm} to ${stage.hostOf(vm)}`))}. Both have left ${far}, so their trombone has ended.`,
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
    await say(`Without Trunkline, ${host} would run almost idle all night.`);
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
      await say(
        "A VM must never run twice, so Trunkline waits until the host's management controller proves that it is off.",
      );
      await say(`Without Trunkline, the VMs of ${host} would stay off until somebody starts them elsewhere.`);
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
