/** Compares the dry run with the VLAN that libvirt really gives a NIC on the target. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { smallGuestXml, virsh } from "./testing/second-opinion.fixture.ts";

const name = `groups${process.pid}`;
const folder = mkdtempSync(join(tmpdir(), "tl-groups-"));
const vlan = (id: number): string => `<vlan><tag id='${id}'/></vlan>`;
let lab: Lab;

async function create(host: string, command: string, xml: string): Promise<void> {
  writeFileSync(join(folder, "new.xml"), xml);
  await virsh(lab, host, command, join(folder, "new.xml"));
}

async function migrate(vm: string, ...options: readonly string[]): Promise<MoveReport> {
  const words = ["--lab", name, "--state", join(folder, "state"), "--json", "migrate", vm, "--to", "h2", ...options];
  return JSON.parse((await new RunningCommand(words).ended).stdout) as MoveReport;
}

describe.skipIf(process.getuid?.() !== 0)("a libvirt network whose default port group differs on the target", () => {
  beforeAll(async () => {
    await labUp({ name, topology: "two-hosts" });
    lab = openLab(name);
    for (const [host, usual] of Object.entries({ h1: 10, h2: 30 }))
      await create(
        host,
        "net-create",
        `<network><name>lan</name><forward mode='bridge'/><bridge name='br0'/><virtualport type='openvswitch'/>
        <portgroup name='usual' default='yes'>${vlan(usual)}</portgroup><portgroup name='web'>${vlan(10)}</portgroup></network>`,
      );
  });
  afterAll(async () => {
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  });

  test.each([
    { vm: "default-group", settings: "<source network='lan'/>", arrivesIn: 30 },
    { vm: "equal-group", settings: "<source network='lan' portgroup='web'/>", arrivesIn: 10 },
    { vm: "own-vlan", settings: `<source network='lan' portgroup='usual'/>${vlan(10)}`, arrivesIn: 10 },
  ])("$vm arrives in VLAN $arrivesIn, and is blocked if that is another one", async ({ vm, settings, arrivesIn }) => {
    const nic = `<interface type='network'>${settings}<model type='virtio'/></interface>`;
    const xml = smallGuestXml(lab, { name: vm, mac: "52:54:00:77:99:01" });
    await create("h1", "create", xml.replace(/<interface .*<\/interface>/s, nic));
    const blocks = (await migrate(vm, "--dry-run")).checks.flatMap(({ rule, severity }) =>
      severity === "block" ? rule : [],
    );
    expect(blocks.slice(0, 1)).toEqual(arrivesIn === 10 ? [] : ["same-network"]);
    expect(await migrate(vm, ...blocks.flatMap((rule) => ["--accept", rule]))).toMatchObject({ outcome: "completed" });
    expect(await virsh(lab, "h2", "dumpxml", vm)).toContain(`<tag id='${arrivesIn}'/>`);
    await virsh(lab, "h2", "destroy", vm);
  });
});
