import { openPortsFix, passBridgeFix, spanningTreeFix } from "@trunkline/migration";
import type { HostBridge } from "@trunkline/migration";
import { expect, test } from "vitest";
import { readNetworkTools } from "./network-tools.ts";
import { verdictOf } from "./tcp-port.ts";

const uuid = "00000000-0000-4000-8000-000000000001";
const toolsOf = async (text: string) =>
  await readNetworkTools(
    { run: async () => ({ status: 0, stdout: `${text}\n== end`, stderr: "" }) },
    new AbortController().signal,
  );
const firewalld = `== firewalld
public
internal
  interfaces: eno1 eno2
public (default)
== addresses
3: eno2    inet 10.0.20.12/24 scope global eno2`;

test.each([
  [firewalld, "10.0.20.12", "firewall-cmd --zone=internal --add-port=5000-5009/tcp --permanent"],
  [firewalld, "10.0.30.12", "firewall-cmd --zone=public --add-port=5000-5009/tcp --permanent"],
  ["== firewalld\n== ufw", "10.0.20.12", "on h2: ufw allow 5000:5009/tcp"],
  ["== firewalld", "10.0.20.12", "open TCP ports 5000 to 5009"],
])("the host's own ports are opened in the zone of its address: %#", async (text, address, fix) => {
  expect(openPortsFix("h2", address, { first: 5000, last: 5009, tools: await toolsOf(text) })).toContain(fix);
});

test("only the table of firewalld is changed with firewall-cmd", async () => {
  const tools = await toolsOf(firewalld);
  const chain = { program: "nft", family: "inet", table: "firewalld", name: "forward", hook: "forward", rules: [] };
  expect(passBridgeFix("h2", "br0", chain, tools)).toContain("firewall-cmd --zone=public --add-forward");
  expect(passBridgeFix("h2", "br0", chain, undefined)).not.toContain("nft");
  expect(passBridgeFix("h2", "br0", { ...chain, table: "own" }, tools)).toContain("nft insert rule inet own");
});

test.each([
  [
    `== profiles\nbr0:${uuid}:/etc/NetworkManager/system-connections/a`,
    `nmcli connection modify ${uuid} bridge.stp no`,
  ],
  [`== profiles\nbr0:${uuid}:/run/NetworkManager/system-connections/a`, "until the next boot"],
  ["== netplan\n10-netplan-br0.netdev", "netplan set bridges.br0.parameters.stp=false"],
])("spanning tree is turned off with the program that manages the bridge: %#", async (text, fix) => {
  const bridge = { name: "br0", make: "linux", uplinks: [{ name: "eno3" }] } as unknown as HostBridge;
  expect(spanningTreeFix("h2", bridge, await toolsOf(text))).toContain(fix);
});

test("a rejection by ICMPv6 shows a closed port, and a forbidden program shows nothing", () => {
  expect(verdictOf({ status: 1, stdout: "", stderr: "bash: connect: Permission denied" })).toBe(false);
  expect(verdictOf({ status: 126, stdout: "", stderr: "timeout: bash: Permission denied" })).toBeUndefined();
});
