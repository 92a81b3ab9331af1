/** The stories of `trunkline demo`. A story causes a situation; every decision and figure is the controller's. */
import { TrunklineError, countText, durationText, hostName, listText } from "@trunkline/model";
import type { HostStandby, MoveReport } from "@trunkline/model";
import type { StoryStatus } from "@trunkline/server";
import { rate, size } from "../output/units.ts";
import { actor } from "./stage.ts";
import type { Stage } from "./stage.ts";

export type Say = (line: string) => void;

export interface Story extends Pick<StoryStatus, "name" | "title" | "page"> {
  play(stage: Stage, say: Say): Promise<void>;
}

const pauseMs = 20_000;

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
    page: { title: "Watch the links", path: "/topology" },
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
  await allow([10, 20, 30]);
  say(
    "A migrated VM keeps its addresses, so every switch port up to its new host must carry its VLAN. libvirt does not check this.",
  );
  say("build-01 is in VLAN 40. An administrator migrates it to the host barbara.");
  say(outcomeText(await stage.migrate("build-01", "barbara")));
  say(`The administrator looks at the VLANs of the switch for ${durationText(pauseMs)}.`);
  await stage.clock.sleep(pauseMs, signal);
  say("The administrator adds VLAN 40 to the port, and tries again.");
  await allow([10, 20, 30, 40]);
  say(outcomeText(await stage.migrate("build-01", "barbara")));
}

async function fullUplink(stage: Stage, say: Say): Promise<void> {
  const { service, clock, signal } = stage;
  const host = hostName("ada");
  const { fabric } = await service.fabric.read(signal);
  const capacityBps = fabric.links.find(({ a, b }) => a.device === host || b.device === host)?.capacityBps;
  say("A migration sends the VM's memory over the same uplink that the other VMs of its host use.");
  say(`ada needs maintenance, so all its VMs must leave. Its uplink has a capacity of ${rate(capacityBps)}.`);
  say("Trunkline migrates several VMs at once, and limits their rates to what the other traffic leaves free.");
  const startedMs = clock.nowMs();
  await service.hosts.enterMaintenance(host, actor);
  const { vms } = await stage.until("the evacuation", async () => {
    const evacuation = await service.hosts.evacuation(host);
    return evacuation?.state !== "running" && evacuation;
  });
  const elapsedMs = clock.nowMs() - startedMs;
  let bytes = 0;
  for (const { name, move, why } of vms) {
    const report = move === null ? null : (await service.moves.find(move)).report;
    say(report === null ? `${name} stays: ${why}.` : outcomeText(report));
    bytes += report?.measured?.bytesSent ?? 0;
  }
  say(
    `The evacuation sent ${size(bytes)} in ${durationText(elapsedMs)}: ${rate((8_000 * bytes) / elapsedMs)} on average, on top of the VMs' own traffic.`,
  );
  await service.hosts.exitMaintenance(host, actor);
  say("The administrator ends the maintenance.");
}

async function trombone(stage: Stage, say: Say): Promise<void> {
  const { service, signal } = stage;
  const [pair, far] = [["app-01", "db-01"], "edsger"];
  say("A VM's gateway stays behind when the VM moves. Its traffic then travels to the old site and back: a trombone.");
  say(`app-01 and db-01 talk through a gateway in the north. An administrator migrates both to ${far} in the south.`);
  for (const vm of pair) {
    const report = await stage.migrate(vm, far);
    const warning = report.checks.find(({ rule, severity }) => rule.startsWith("trombone") && severity === "warn");
    if (warning !== undefined) say(`Trunkline warns: ${warning.message}.`);
    say(outcomeText(report));
  }
  const { name, target, reason } = await stage.until("a recommendation", async () =>
    (await service.balance.plan({ threshold: 3, maxMoves: 10 }, signal)).moves.find((move) => pair.includes(move.name)),
  );
  say(`The balancer recommends ${target} for ${name}: ${reason}.`);
  say("The administrator turns automatic balancing on.");
  await stage.withAutomatic("balance", async () => {
    await stage.until("the balancer", async () => pair.every((vm) => (stage.hostOf(vm) ?? far) !== far));
    say(
      `The balancer has migrated ${listText(pair.map((vm) => `${vm} to ${stage.hostOf(vm)}`))}. Both have left ${far}, so their detour has ended.`,
    );
  });
}

async function night(stage: Stage, say: Say): Promise<void> {
  const inPhase = async (wanted: HostStandby["phase"]): Promise<readonly string[]> =>
    (await stage.standbys()).flatMap(({ host, phase }) => (phase === wanted ? [host] : []));
  await stage.testWakeUps();
  say("In the evening, the load falls to a fifth. Automatic standby is on.");
  stage.setLoad(0.2);
  await stage.withAutomatic("power", async () => {
    const host = await stage.until("a host in standby", async () => (await inPhase("asleep"))[0]);
    say(`Trunkline has emptied ${host} and turned it off. The other hosts keep room for a failure.`);
    say("In the morning, the hours for standby end.");
    const otherDay = new Date(Date.parse(stage.clock.timestamp()) + 3 * 86_400_000)
      .toUTCString()
      .slice(0, 3)
      .toLowerCase();
    await stage.withSetting("power.hours", [otherDay], async () => {
      await stage.until("the wake-up", async () => (await inPhase("awake")).includes(host));
    });
    say(`Trunkline has woken ${host}, and tested that its VLANs still arrive before it gets VMs.`);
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
    say(`Automatic failover is on. ${host} loses its power, with ${countText(vms.length, "VM")}.`);
    const startedMs = clock.nowMs();
    cluster.turnOff(host);
    try {
      say(
        "A VM must never run twice, so Trunkline waits until the host's management controller proves that it is off.",
      );
      const newHostOf = (vm: string): string | undefined => cluster.runningOn(vm)[0];
      await stage.until("the restarts", async () => vms.every((vm) => newHostOf(vm) !== undefined));
      const places = vms.map((vm) => `${vm} on ${newHostOf(vm)}`).join(", ");
      say(`After ${durationText(clock.nowMs() - startedMs)}, all run again: ${places}.`);
    } finally {
      cluster.supply(host).turnOn();
    }
    await stage.until(`the return of ${host}`, async () =>
      service.failover.status().hosts.every((one) => one.host !== host),
    );
    say(`${host} has its power again, and rejoins the cluster without VMs.`);
  });
}
