/** The real command and controller with the stand-in for Proxmox VE. The switch port of pve3 lacks the VLAN of db. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startProxmoxProcess } from "@trunkline/adapters/testing";
import { expect, onTestFinished, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import type { Ended } from "./testing/command.fixture.ts";
import { startService } from "./testing/service.fixture.ts";

const nodes = ["pve1", "pve2", "pve3"];

const fabric = `
segments: [{ name: web, vlan: 10 }, { name: data, vlan: 20 }]
devices:
  - name: sw1
    kind: switch
    platform: eos
    ports:
      - { name: Ethernet1, trunk: [10, 20] }
      - { name: Ethernet2, trunk: [10, 20] }
      - { name: Ethernet3, trunk: [10] }
`;

const inventory = `
fabric: fabric.yaml
links:
${nodes.map((node, at) => `  - { a: { device: ${node}, port: eno1 }, b: { device: sw1, port: Ethernet${at + 1} } }`).join("\n")}
`;

test("a missing VLAN blocks a migration, and the same migration by another user raises an alarm", async () => {
  await using pve = await startProxmoxProcess({
    nodes: nodes.map((name) => ({ name })),
    vms: [
      { vmid: 100, name: "db", node: "pve1", nets: ["virtio=BC:24:11:00:01:00,bridge=vmbr0,tag=20"] },
      { vmid: 101, name: "web", node: "pve1", nets: ["virtio=BC:24:11:00:01:01,bridge=vmbr0,tag=10"] },
    ],
  });
  const folder = mkdtempSync(join(tmpdir(), "tl-manager-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const file = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const state = join(folder, "state");
  const run = async (...words: readonly string[]): Promise<Ended> =>
    await new RunningCommand(["--state", state, ...words]).ended;
  const add = async (token: string, ...more: readonly string[]): Promise<Ended> =>
    await run("manager", "add", pve.url, "--token-file", file("token", `${token}\r\n`), ...more);
  const pinned = ["--fingerprint", pve.fingerprint];

  const unconfirmed = await add(pve.tokens.read);
  expect([unconfirmed.exitCode, unconfirmed.stderr]).toEqual([1, expect.stringContaining(pinned.join(" "))]);
  expect((await add(pve.tokens.read, ...pinned)).stdout).toContain("3 hosts with 2 VMs: pve1, pve2, pve3");
  expect(readFileSync(join(state, "managers.logins.json"), "utf8")).not.toContain(pve.tokens.read.split("=")[1]);
  expect((await run("doctor", "--json")).json).toMatchObject({
    findings: expect.arrayContaining([expect.objectContaining({ name: "manager lab", state: "ok" })]),
  });
  expect((await run("alarm", "list")).stdout).toContain("could not check the network of 2 VMs");

  file("fabric.yaml", fabric);
  const service = await startService({ state, args: ["--inventory", file("inventory.yaml", inventory)] });
  onTestFinished(async () => void (await service.stopped()));
  const { client } = service;
  const addWith = async (token: string): Promise<unknown> => {
    const body = { url: pve.url, fingerprint: pve.fingerprint, login: { kind: "token", token } } as const;
    return await client.call("managers.add", { body: { ...body, allows: ["migrate"] } }, service.asked());
  };
  const alarms = async (): Promise<readonly string[]> =>
    (await client.call("alarms.list", {}, service.asked())).items.map(({ title }) => title);
  expect(await alarms()).toEqual(["db would be cut off on pve3"]);
  await expect(service.request("db", "pve2")).rejects.toMatchObject({ code: "manager.read-only" });
  await expect(addWith(pve.tokens.none)).rejects.toMatchObject({ code: "manager.rights" });
  await expect(addWith(pve.tokens.read)).rejects.toMatchObject({ code: "manager.rights" });
  await addWith(pve.tokens.move);

  expect((await run("migrate", "100", "--to", "pve2", "--dry-run")).stdout).toContain("only the file was read");
  expect((await run("vm", "show", "100")).stdout).toMatch(/VMID.*100[^]*net0.*vmbr0, VLAN 20/);
  const blocked = await run("migrate", "db", "--to", "pve3");
  expect([blocked.exitCode, blocked.stdout + blocked.stderr]).toEqual([
    1,
    expect.stringContaining("switchport trunk allowed vlan add 20"),
  ]);
  expect((await run("migrate", "db", "--to", "pve2", "--json")).json).toMatchObject({
    outcome: "completed",
    runsOn: "pve2",
  });
  expect(await pve.ask("state")).toEqual({ nodes: { db: "pve2", web: "pve1" }, migrations: 1 });

  await pve.ask("migrate 100 pve3");
  await expect.poll(alarms).toContain("db is cut off from its network on pve3 since its migration from pve2");

  const recording = join(folder, "cluster.jsonl");
  expect((await run("manager", "record", "--out", recording)).exitCode).toBe(0);
  expect(readFileSync(recording, "utf8")).not.toContain(pve.tokens.move.split("=")[1]);

  await pve.ask("stop");
  const { hosts, vms } = await client.call("snapshot.show", { query: { fresh: true } }, service.asked());
  expect([hosts.map(({ reach }) => reach.kind), vms.map(({ isLastSeen }) => isLastSeen)]).toEqual([
    ["up", "up", "up"],
    [true, true],
  ]);
  expect(await alarms()).toContain("Proxmox VE lab cannot be read, so its data is old");
  await client.call("managers.remove", { params: { name: "lab" } }, service.asked());
  expect((await client.call("hosts.list", {}, service.asked())).items).toEqual([]);
});
