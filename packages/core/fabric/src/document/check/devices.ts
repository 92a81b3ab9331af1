/** Checks devices: port settings are consistent, and referenced names exist. */
import type { DevicePart, PortPart } from "../device-schema.ts";
import type { DocumentPath } from "../problem.ts";
import { parseVlanKey } from "../vlan-list.ts";
import { claims, refer, resolved, resolvedOne, unique } from "./scope.ts";
import type { Scope } from "./scope.ts";

export function checkDevices(scope: Scope): void {
  const devices = scope.document.devices ?? [];
  unique(
    scope,
    "device",
    claims(["devices"], devices, "name", ({ name }) => name),
  );
  for (const [index, device] of devices.entries()) {
    const path = ["devices", index];
    refer(scope, [...path, "site"], device.site, scope.sites, "site");
    resolved(scope, [...path, "vlans"], device.vlans ?? [], device);
    resolved(scope, [...path, "vtep", "vlans"], device.vtep?.vlans ?? [], device);
    for (const [place, { vlans }] of (device.vtep?.islands ?? []).entries())
      resolved(scope, [...path, "vtep", "islands", place, "vlans"], vlans, device);
    unique(
      scope,
      "port",
      claims([...path, "ports"], device.ports, "name", ({ name }) => name),
    );
    for (const [at, port] of (device.ports ?? []).entries()) checkPort(scope, [...path, "ports", at], port, device);
    checkSpanningTree(scope, [...path, "spanningTree"], device);
    checkAddresses(scope, path, device);
    unique(
      scope,
      "network",
      claims([...path, "networks"], device.networks, "name", ({ name }) => name),
    );
    checkNetworks(scope, [...path, "networks"], device);
    unique(
      scope,
      "traffic class",
      claims([...path, "shaping"], device.shaping, "class", (traffic) => traffic.class),
    );
  }
}

function checkPort(scope: Scope, path: DocumentPath, port: PortPart, device: DevicePart): void {
  const { access, trunk, native, nativeTagged, unread } = port;
  if (access !== undefined && (trunk !== undefined || native !== undefined)) {
    const key = trunk === undefined ? "native" : "trunk";
    const hint = "Use access for a single untagged VLAN. For a trunk with an untagged VLAN, use trunk and native.";
    scope.reportProblem([...path, key], `port ${port.name} is an access port but also has ${key}`, hint);
  }
  if (native !== undefined && trunk === undefined && access === undefined)
    scope.reportProblem(
      [...path, "native"],
      `port ${port.name} has a native VLAN but is not a trunk`,
      "Add trunk with the tagged VLANs, or use access if the port carries only this VLAN.",
    );
  if (nativeTagged !== undefined && native === undefined)
    scope.reportProblem(
      [...path, "nativeTagged"],
      `port ${port.name} has nativeTagged but no native VLAN`,
      "Add native, or remove nativeTagged.",
    );
  if (unread !== undefined && (access !== undefined || trunk !== undefined))
    scope.reportProblem(
      [...path, "unread"],
      `port ${port.name} has VLANs but is also marked as unread`,
      "Keep only one of the two.",
    );
  resolvedOne(scope, [...path, "access"], access, device);
  resolvedOne(scope, [...path, "native"], native, device);
  if (trunk !== "all") resolved(scope, [...path, "trunk"], trunk ?? [], device);
}

function checkNetworks(scope: Scope, path: DocumentPath, device: DevicePart): void {
  if (device.networks === undefined) return;
  const ports = new Map((device.ports ?? []).map((port) => [port.name, port]));
  for (const [index, { name, vlan, bridge, uplinks }] of device.networks.entries()) {
    resolvedOne(scope, [...path, index, "vlan"], vlan, device);
    const listed = (["active", "standby"] as const).flatMap((role) =>
      (uplinks?.[role] ?? []).map((value, at) => ({ path: [...path, index, "uplinks", role, at], value })),
    );
    unique(scope, "uplink", listed);
    for (const uplink of listed) {
      const other = refer(scope, uplink.path, uplink.value, ports, "port")?.bridge;
      if (bridge !== undefined && other !== undefined && other !== bridge)
        scope.reportProblem(
          uplink.path,
          `network ${name} is on ${bridge}, but its uplink ${uplink.value} belongs to ${other}`,
          "A network can only use the uplinks of its own bridge.",
        );
    }
  }
}

function checkSpanningTree(scope: Scope, path: DocumentPath, device: DevicePart): void {
  const tree = device.spanningTree;
  if (tree === undefined) return;
  if (tree.priorityByVlan !== undefined && tree.mode !== "rpvst")
    scope.reportProblem(
      [...path, "priorityByVlan"],
      `${tree.mode} has no spanning tree per VLAN`,
      "Only rpvst supports priorityByVlan.",
    );
  if (tree.instances !== undefined && tree.mode !== "mst")
    scope.reportProblem([...path, "instances"], `${tree.mode} has no instances`, "Only mst supports instances.");
  const numbers: { path: DocumentPath; value: string }[] = [];
  for (const key of Object.keys(tree.priorityByVlan ?? {})) {
    const item = parseVlanKey(key);
    const at = [...path, "priorityByVlan", key];
    if (item === undefined)
      scope.reportProblem(at, `"${key}" is not a VLAN`, "Write a number from 1 to 4094, or the name of a segment.");
    else for (const vlan of resolved(scope, at, [item], device)) numbers.push({ path: at, value: String(vlan) });
  }
  unique(scope, "VLAN", numbers);
  unique(
    scope,
    "MST instance",
    claims([...path, "instances"], tree.instances, "id", ({ id }) => String(id)),
  );
  const mapped = (tree.instances ?? []).flatMap((instance, index) => {
    const at = [...path, "instances", index, "vlans"];
    return resolved(scope, at, instance.vlans, device).map((vlan) => ({ path: at, value: String(vlan) }));
  });
  unique(scope, "VLAN of MST instances", mapped);
}

function checkAddresses(scope: Scope, path: DocumentPath, device: DevicePart): void {
  for (const [at, { segment }] of (device.interfaces ?? []).entries())
    refer(scope, [...path, "interfaces", at, "segment"], segment, scope.segments, "segment");
  if (device.migration === undefined) return;
  refer(scope, [...path, "migration", "segment"], device.migration.segment, scope.segments, "segment");
}
