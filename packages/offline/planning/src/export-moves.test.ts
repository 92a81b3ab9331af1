import { expect, it } from "vitest";
import type { Snapshot } from "@trunkline/model";
import { snapshotOf } from "@trunkline/importers";
import { balanceOfSnapshot } from "./balance-of-snapshot.ts";
import { exportMoves, withManagedVms } from "./export-moves.ts";
import type { ExportFormat, ExportedPlan } from "./export-moves.ts";

const uuid = (number: number): string => `60000000-0000-0000-0000-00000000000${number}`;

/** Four busy VMs on the first host. */
function clusterOf(manager: string | undefined, memoryMiB = 8_192): Snapshot {
  const hosts = ["h1", "h2"].map((name) => ({
    name,
    cluster: "",
    threads: 8,
    memoryMiB: 65_536,
    isInMaintenance: false,
  }));
  const vms = [1, 2, 3, 4].map((number) => ({
    key: uuid(number),
    id: "",
    name: `one-${number}`,
    cluster: "",
    host: "h1",
    power: "running" as const,
    vcpus: 4,
    memoryMiB,
    memoryInUseMiB: 1_024,
    cpuUsedRatio: 0.9,
    networks: [],
    tags: [],
  }));
  const snapshot = snapshotOf({ name: "", hosts, vms, rules: [] }, "2026-01-01T12:00:00.000Z");
  return { ...snapshot, vms: snapshot.vms.map((vm) => ({ ...vm, ...(manager === undefined ? {} : { manager }) })) };
}

function exported(cluster: Snapshot, format: ExportFormat): ExportedPlan {
  const snapshot = withManagedVms(cluster, format);
  return exportMoves(snapshot, balanceOfSnapshot(snapshot, 3, undefined), format);
}

it("exports live migrations to OpenNebula, which checks the capacity", () => {
  const { commands, left } = exported(clusterOf("OpenNebula"), "opennebula");
  expect(commands).toEqual(["onevm migrate --live --enforce 1 h2", "onevm migrate --live --enforce 2 h2"]);
  expect(left).toEqual([]);
});

it("exports calls of CloudStack that find the host by its exact name, and do nothing without it", () => {
  const [first] = exported(clusterOf("CloudStack"), "cloudstack").commands;
  expect(first).toBe(
    `hostid=$(cmk -o json list hosts type=Routing filter=id,name | jq -er '.host[] | select(.name == "h2") | .id') && cmk migrate virtualmachine virtualmachineid=${uuid(1)} hostid="$hostid"`,
  );
});

it("exports one action plan to Watcher, which somebody has to start", () => {
  const [command = "", ...others] = exported(clusterOf("OpenStack"), "watcher").commands;
  expect(others).toEqual([]);
  const [, start, actions = ""] = /^(.*) --parameter 'actions=(.*)'$/.exec(command) ?? [];
  expect(start).toBe("openstack optimize audit create --goal unclassified --strategy actuator");
  expect((JSON.parse(actions) as unknown[])[0]).toEqual({
    action_type: "migrate",
    resource_id: uuid(1),
    input_parameters: { migration_type: "live", source_node: "h1", destination_node: "h2" },
  });
});

it("prints no command for VMs that the other system does not manage", () => {
  const { commands, left } = exported(clusterOf(undefined), "opennebula");
  expect(commands).toEqual([]);
  expect(left[0]).toEqual({ name: "one-1", why: "OpenNebula does not manage it" });
});

it("leaves out a migration that needs the room of another one", () => {
  const snapshot = withManagedVms(clusterOf("OpenNebula"), "opennebula");
  const plan = balanceOfSnapshot(snapshot, 3, undefined);
  const hosts = snapshot.hosts.map((host) =>
    host.name === "h2" && host.figures !== null
      ? { ...host, figures: { ...host.figures, memoryMiB: 12_288, memoryFreeMiB: 12_288 } }
      : host,
  );
  const { commands, left } = exportMoves({ ...snapshot, hosts }, plan, "opennebula");
  expect(commands).toEqual(["onevm migrate --live --enforce 1 h2"]);
  expect(left.map(({ name }) => name)).toEqual(["one-2"]);
});
