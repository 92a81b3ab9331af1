import { flowPath, indexFabric, parseFabricDocument, writeFabricDocument } from "@trunkline/fabric";
import type { Path } from "@trunkline/fabric";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { labFabric } from "./fabric.ts";
import { rolesOf } from "./fabric-roles.ts";
import { planOf, TOPOLOGIES } from "./topology/plan-of.fixture.ts";

test.each(TOPOLOGIES)("the fabric of %s can be written and read back", (name) => {
  const fabric = labFabric(planOf(name));
  expect(parseFabricDocument(writeFabricDocument(fabric), "fabric.yaml")).toEqual(fabric);
});

test.each(TOPOLOGIES)("the reduced fabric of %s is valid and contains no cables and VLANs of switches", (name) => {
  const roles = rolesOf(labFabric(planOf(name)));
  const read = parseFabricDocument(writeFabricDocument(roles), "fabric.yaml");
  expect(read.gateways).toEqual(labFabric(planOf(name)).gateways);
  expect(read.links.filter(({ kind, filters }) => kind !== "dci" && filters === undefined)).toEqual([]);
  const tunnels = read.links.filter(({ kind }) => kind === "dci").flatMap(({ a, b }) => [a, b]);
  const portsWithVlans = read.devices
    .filter(({ kind }) => kind !== "router")
    .flatMap(({ name: device, ports }) => ports.map((port) => ({ ...port, device, port: port.name })))
    .filter(({ vlans, isRouted }) => vlans.kind !== "unknown" && isRouted !== true);
  expect(portsWithVlans.map(({ device, port }) => ({ device, port }))).toEqual(expect.arrayContaining(tunnels));
  expect(portsWithVlans).toHaveLength(tunnels.length);
});

test.each(["one-dc-fhrp", "two-dc-localised"])("the fabric of %s", async (name) => {
  const golden = fileURLToPath(new URL(`__golden__/${name}.fabric.yaml`, import.meta.url));
  await expect(writeFabricDocument(labFabric(planOf(name)))).toMatchFileSnapshot(golden);
});

test("VMs with only IPv6 reach each other through the IPv6 gateways", () => {
  const path = flowPath(indexFabric(labFabric(planOf("one-dc-ipv6"))), {
    name: "f",
    from: "web2",
    to: "db1",
    rateBps: 0,
  });
  expect(path.forward).toMatchObject({
    kind: "known",
    waypoints: [{ name: "web2" }, { device: "sw1", role: "gateway", name: "web-ipv6" }, { name: "db1" }],
  });
});

test("VMs without a current host are on the host of the topology", () => {
  const placed = labFabric(planOf("one-dc-fhrp"), new Map([["web1", "h2"]])).endpoints;
  expect(placed.filter(({ kind }) => kind === "vm").map(({ name, device }) => [name, device])).toEqual([
    ["web1", "h2"],
    ["web2", "h2"],
    ["db1", "h2"],
  ]);
});

test("with LISP traffic enters at the leaf of the VM's site and crosses sites only between VMs in different sites", () => {
  const { vms, clients } = planOf("two-dc-lisp");
  const names = [...clients.map(({ node }) => node.name), ...vms.map(({ name }) => name)];
  const paths = ["h1", "h2"].flatMap((host) => {
    const index = indexFabric(labFabric(planOf("two-dc-lisp"), new Map([["web1", host]])));
    return names
      .filter((from) => from !== "web1")
      .map((from) => {
        const { forward, reverse } = flowPath(index, { name: "", from, to: "web1", rateBps: 0 });
        return [`${from} to web1 on ${host}`, ...[forward, reverse].map((path) => devicesOf(path))].join(": ");
      });
  });
  expect(paths).toMatchInlineSnapshot(`
    [
      "client to web1 on h1: edge edge leaf1 h1: h1 leaf1 edge edge",
      "webclient to web1 on h1: leaf1 h1: h1 leaf1",
      "dbclient to web1 on h1: leaf1 leaf1 h1: h1 leaf1 leaf1",
      "web2 to web1 on h1: h2 leaf2 leaf1 h1: h1 leaf1 leaf2 h2",
      "db1 to web1 on h1: h1 leaf1 h1: h1 leaf1 h1",
      "client to web1 on h2: edge edge leaf2 h2: h2 leaf2 edge edge",
      "webclient to web1 on h2: leaf1 leaf1 leaf2 h2: h2 leaf2 leaf1 leaf1",
      "dbclient to web1 on h2: leaf1 leaf1 leaf2 h2: h2 leaf2 leaf1 leaf1",
      "web2 to web1 on h2: h2 h2: h2 h2",
      "db1 to web1 on h2: h1 leaf1 leaf2 h2: h2 leaf2 leaf1 h1",
    ]
  `);
});

const devicesOf = (path: Path): string =>
  path.kind === "known" ? path.waypoints.map(({ device }) => device).join(" ") : JSON.stringify(path);
