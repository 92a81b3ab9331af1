/**
 * The requests of a reading and of a migration with local disks. They are compared with Proxmox's API schemas if
 * TRUNKLINE_PROXMOX_SCHEMAS names a folder with 8.js and 9.js: api-viewer/apidata.js of pve-docs, which is AGPL.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { hostName } from "@trunkline/model";
import { expect, test } from "vitest";
import { systemClock } from "../../system/system-clock.ts";
import { managerConnector } from "../connector.ts";
import { startProxmox, tokens } from "./stand-in.fixture.ts";
import type { StandInRequest } from "./stand-in.fixture.ts";

const { signal } = new AbortController();
const folder = process.env["TRUNKLINE_PROXMOX_SCHEMAS"];
if (folder === undefined)
  process.stderr.write("Proxmox's API schemas: skipped, because TRUNKLINE_PROXMOX_SCHEMAS is not set\n");

async function requestsBetween(
  source: number,
  target: number,
  dependent: readonly string[] = [],
): Promise<readonly StandInRequest[]> {
  const preconditions = { "has-dbus-vmstate": Number(source > 8), "dependent-ha-resources": dependent };
  await using pve = await startProxmox({
    nodes: [{ name: "pve1" }, { name: "pve2" }],
    vms: [{ vmid: 100, name: "db", node: "pve1", nets: [], preconditions }],
  });
  pve.cluster.settings
    .set("/cluster/replication", [{ id: "100-0", guest: 100, target: "pve2" }])
    .set("/nodes/pve1/replication", [{ id: "100-0", last_sync: 1 }]);
  if (target > 8) pve.cluster.settings.set("/nodes/pve2/capabilities/qemu/migration", { "has-dbus-vmstate": 1 });
  const data = [{ type: "node" }, { type: "qemu", vmid: 100 }, { type: "lxc", vmid: 200 }].map((one) => ({
    ...one,
    node: "pve1",
  }));
  pve.intercept = ({ path }) =>
    path === "/cluster/resources" ? { status: 200, reason: "OK", body: { data } } : undefined;
  const manager = managerConnector(systemClock).open(pve.access, { kind: "token", token: tokens.move });
  const move = { vm: "100", source: hostName("pve1"), target: hostName("pve2"), copiesDisks: true, partners: ["101"] };
  expect((await manager.read(signal)).vms).toMatchObject([
    { replicas: [{ host: "pve2", isCurrent: true }] },
    { isContainer: true },
  ]);
  await manager.precheck(move, signal);
  await manager.migrations?.mark(move, signal);
  await manager.migrations?.start(move, 8 * 1024, signal);
  await manager.close();
  return pve.requests;
}

const startIn = (requests: readonly StandInRequest[]) => requests.find(({ method }) => method === "POST")?.params;

test("copies local disks, and keeps connections only if both nodes can", async () => {
  const common = { target: "pve2", online: "1", bwlimit: "1", "with-local-disks": "1" };
  expect(startIn(await requestsBetween(9, 9))).toEqual({ ...common, "with-conntrack-state": "1" });
  expect(startIn(await requestsBetween(9, 8))).toEqual(common);
});

test("starts nothing if HA would move a guest that was not checked", async () => {
  expect(startIn(await requestsBetween(9, 9, ["vm:101"]))).toBeDefined();
  expect(startIn(await requestsBetween(9, 9, ["vm:101", "ct:200"]))).toBeUndefined();
});

interface SchemaNode {
  readonly text: string;
  readonly children?: readonly SchemaNode[];
  readonly info?: Record<
    string,
    { parameters: { properties?: Record<string, { type: string; optional?: number; enum?: string[] }> } }
  >;
}

function differences(children: readonly SchemaNode[], { method, path, params }: StandInRequest): readonly string[] {
  const values = new Map(Object.entries(params));
  let node: SchemaNode | undefined = { text: "", children };
  for (const part of path.split("/").slice(1)) {
    node = node?.children?.find(({ text }) => text === part || text.startsWith("{"));
    if (node?.text.startsWith("{") === true) values.set(node.text.slice(1, -1), part);
  }
  const call = node?.info?.[method];
  if (call === undefined) return [path];
  const { properties = {} } = call.parameters;
  const isValid = (name: string): boolean => {
    const [wanted, value] = [properties[name], values.get(name)?.toString()];
    if (wanted === undefined || value === undefined) return wanted?.optional === 1;
    return wanted.enum?.includes(value) ?? ({ boolean: /^[01]$/, integer: /^\d+$/ }[wanted.type] ?? /./).test(value);
  };
  return [...new Set([...values.keys(), ...Object.keys(properties)])].flatMap((name) =>
    isValid(name) ? [] : [`${path} ${name}`],
  );
}

// The adapter expects status 501 for the calls that version 8 lacks.
test.runIf(folder !== undefined).each([
  [8, ["/cluster/ha/rules", ...["pve1", "pve2"].map((node) => `/nodes/${node}/sdn/zones/localnetwork/bridges`)]],
  [9, []],
])("the requests agree with the schema of version %i", async (version, absent) => {
  const text = readFileSync(join(folder ?? "", `${version}.js`), "utf8");
  const schema = JSON.parse(text.slice(text.indexOf("["), text.lastIndexOf("]") + 1)) as SchemaNode[];
  const requests = await requestsBetween(version, version);
  expect(requests.flatMap((request) => differences(schema, request)).toSorted()).toEqual(absent);
  expect(
    differences(schema, {
      node: "",
      method: "POST",
      path: "/nodes/a/qemu/100/migrate",
      params: { online: "yes", other: 1 },
    }),
  ).toHaveLength(3);
});

test("a target storage replaces a local storage that the target lacks, but not a shared one", async () => {
  await using pve = await startProxmox({
    nodes: [{ name: "pve1" }, { name: "pve2" }],
    vms: [{ vmid: 100, name: "db", node: "pve1", nets: [] }],
  });
  const manager = managerConnector(systemClock).open(pve.access, { kind: "token", token: tokens.move });
  const move = {
    vm: "100",
    source: hostName("pve1"),
    target: hostName("pve2"),
    copiesDisks: true,
    targetStorage: "fast",
  };
  for (const [lacking, severity] of [
    ["nas", "block"],
    ["slow", "pass"],
  ]) {
    pve.cluster.vm(100).preconditions = {
      not_allowed_nodes: { pve2: { unavailable_storages: [lacking] } },
      local_disks: [{ volid: "slow:vm-100-disk-0" }],
    };
    expect(await manager.precheck(move, signal)).toMatchObject([{ severity }]);
  }
  await manager.migrations?.start(move, undefined, signal);
  await manager.close();
  expect(startIn(pve.requests)).toMatchObject({ targetstorage: "fast", "with-local-disks": "1" });
});
