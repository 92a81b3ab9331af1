/** Answers of Proxmox VE 9.2.11. The switch port of pve3 lacks VLAN 20, which db1 and dns1 use. */
import { hostName } from "@trunkline/model";
import { describe, expect, test } from "vitest";
import { defaultMoveOptions } from "../moves/planned-verdict.ts";
import { answer, hasRecordings, never, recording, withRecorded, worstOf } from "./recorded-proxmox.fixture.ts";
import type { Scene } from "./recorded-proxmox.fixture.ts";

const blocks = async ({ dryRun }: Scene, ...move: Parameters<Scene["dryRun"]>): Promise<readonly string[]> =>
  (await dryRun(...move))
    .filter(({ severity }) => severity === "block")
    .map(({ rule, subject }) => `${rule} ${subject}`);

const alarms = async ({ service }: Scene, wanted: string): Promise<readonly string[]> =>
  (await service.alarms.list(never))
    .filter(({ kind, severity }) => kind === wanted || severity === wanted)
    .map(({ title }) => title);

describe.runIf(hasRecordings)("recorded faults", () => {
  test("ha-pair: web1 is blocked because of db1, and one rule keeps both away", async () => {
    await withRecorded(recording("ha-pair"), async (scene) => {
      expect((await scene.dryRun("web1", "pve3"))[0]).toMatchObject({
        severity: "block",
        subject: "sw1/Ethernet3",
        message: expect.stringMatching(/^db1 moves with web1/),
      });
      expect(await scene.service.moves.preview({ ...defaultMoveOptions, vm: "web1" }, never)).toMatchObject({
        target: "pve1",
        outcome: "ready",
      });
      expect((await scene.service.alarms.list(never)).find(({ id }) => id === "vm-at-risk:pve3")?.why).toContain(
        "ha-manager rules add node-affinity trunkline-102-off-pve3 --resources vm:102,vm:101 --nodes pve1,pve2 --strict 1",
      );
      await scene.restart([...recording("ha-pair"), answer("/cluster/ha/rules", [])]);
      expect(await blocks(scene, "web1", "pve3")).toEqual(["manager-check pve3"]);
    });
  });

  test("pending-uplink: db1 stays blocked until the edit is applied, also after a restart", async () => {
    const applied = (trunks: string) =>
      recording("pending-uplink", (text) =>
        text.replace(/trunks=10,20(.*),"changes":"\(removed\)"/, `trunks=${trunks}$1`),
      );
    await withRecorded(recording("pending-uplink"), async (scene) => {
      expect(await blocks(scene, "db1", "pve1")).toEqual(["network-applied pve1/vmbr0"]);
      for (const exchanges of [
        applied("10"),
        recording("pending-uplink"),
        applied("10").filter(({ path }) => path !== "/nodes/pve1/network"),
      ]) {
        await scene.restart(exchanges);
        expect(await blocks(scene, "db1", "pve1")).toEqual(["vlan-trunked pve1/eno1"]);
        expect(await alarms(scene, "vm-at-risk")).toContain("db1 would be cut off on pve1");
      }
      await scene.restart(applied("10,20"));
      expect(worstOf(await scene.dryRun("db1", "pve1"))).toBe("pass");
    });
  });

  test.each(["pending-vnet", "zone-error"])("%s: db1 is blocked on pve3 only", async (name) => {
    await withRecorded(recording(name), async (scene) => {
      expect([await blocks(scene, "db1", "pve3"), await blocks(scene, "db1", "pve1")]).toEqual([
        ["vlan-trunked sw1/Ethernet3"],
        [],
      ]);
      expect(await alarms(scene, "vm-at-risk")).toContain("db1 would be cut off on pve3");
    });
  });

  test("container-and-preferred-node: dns1 is cut off and stays, and HA's own maintenance moves web1", async () => {
    const name = "container-and-preferred-node";
    await withRecorded(recording(name), async (scene) => {
      const planOf = async (host: string) => await scene.service.hosts.previewEvacuation(hostName(host), never);
      const advice = async () => (await planOf("pve1")).blocked.find((vm) => vm.name === "web1")?.options?.[0]?.text;
      expect(await alarms(scene, "critical")).toEqual(["dns1 is cut off from its network on pve3"]);
      expect(await planOf("pve3")).toMatchObject({ waves: [], stays: [{ name: "dns1" }] });
      await expect(scene.dryRun("dns1", "pve1")).rejects.toThrow("is a container");
      expect(await advice()).toContain("ha-manager crm-command node-maintenance enable pve1");
      await scene.restart(
        recording(name, (text) =>
          text.replace("01:03,bridge=vmbr0,tag=10", "01:03,bridge=vmbr0,tag=20").replace("tag=20,type=veth", "tag=10"),
        ),
      );
      expect(await advice()).toMatch(/not proven safe.*app1 would be cut off on pve3$/);
      expect(await alarms(scene, "critical")).toEqual([]);
    });
  });

  test("stale-active: app1 is not cut off", async () => {
    expect(await withRecorded(recording("stale-active"), async (scene) => await alarms(scene, "critical"))).toEqual([]);
  });

  test("storage: 101 may go to its replication target, and 103 not to a node without its storage", async () => {
    const own = recording("storage");
    const base = recording("ha-pair");
    const resources = [...base, ...own]
      .filter(({ path }) => path === "/cluster/resources")
      .flatMap(({ body }) => (body as { data: { type: string }[] }).data);
    const exchanges = [
      ...base.filter(({ path }) => !path.includes("/qemu/")),
      ...own,
      answer("/cluster/ha/resources", []),
      answer("/cluster/ha/rules", []),
      answer(
        "/cluster/resources",
        resources.map((one) => (one.type === "qemu" ? { ...one, node: "pve3", hastate: null } : one)),
      ),
      // The recording lacks the configurations.
      answer("/nodes/pve3/qemu/101/config", { virtio1: "local-zfs:vm-101-disk-1,size=8M" }),
      answer("/nodes/pve3/qemu/103/config", { virtio0: "nas:103/vm-103-disk-0.raw,size=8M" }),
    ];
    await withRecorded(exchanges, async (scene) => {
      expect(await blocks(scene, "101", "pve1")).toEqual([]);
      expect(await blocks(scene, "101", "pve2")).toEqual(["disk-reachable web1"]);
      expect(await blocks(scene, "101", "pve2", { copyStorage: "full" })).toEqual(["manager-check web1"]);
      expect(await blocks(scene, "103", "pve1")).toEqual(["disk-reachable pve1/nas"]);
    });
  });
});
