/**
 * Parses the output of `lldpcli show neighbors details` in the formats json0 and json (lldpd, src/client/display.c and
 * json_writer.c). json0 uses lists for everything. json omits lists with one element, shortens `{ value }` to the
 * value, and uses names as keys.
 */
import type { NeighborSeen } from "@trunkline/fabric";

export interface LldpdPlace {
  readonly device: string;
  readonly atMs: number;
  readonly ports?: Readonly<Record<string, string>>;
}

type Json = Readonly<Record<string, unknown>>;

export function lldpcliNeighbors(answer: unknown, place: LldpdPlace): readonly NeighborSeen[] | undefined {
  if (!isMapping(answer) || answer["lldp"] === undefined) return undefined;
  return partsOf(answer, "lldp").flatMap((lldp) =>
    partsOf(lldp, "interface").flatMap((entry) =>
      namedParts(entry).flatMap(([name, body]) => neighborOf(name, body, place)),
    ),
  );
}

/** lldpd also receives other vendors' protocols, which contain fewer details. */
function neighborOf(name: string, body: Json, place: LldpdPlace): readonly NeighborSeen[] {
  const via = (textOf(body["via"]) ?? "LLDP").trim().toUpperCase();
  const protocol = via === "LLDP" ? "lldp" : via.startsWith("CDP") ? "cdp" : undefined;
  const [chassis] = partsOf(body, "chassis").flatMap(namedParts);
  const [port] = partsOf(body, "port");
  if (protocol === undefined || chassis === undefined || port === undefined) return [];
  const [systemName, facts] = chassis;
  const [chassisId, portId] = [identityOf(facts), identityOf(port)];
  const vlans = partsOf(body, "vlan").map((vlan) => ({
    vlan: Number(textOf(vlan["vlan-id"])),
    name: textOf(vlan["value"]),
    isUntagged: vlan["pvid"] === true,
  }));
  const untagged = vlans.find(({ isUntagged }) => isUntagged)?.vlan;
  const frameBytes = Number(textsOf(port, "mfs")[0] ?? 0);
  const isMac = chassisId?.type === "mac";
  return [
    {
      kind: "neighbor",
      protocol,
      atMs: place.atMs,
      where: { device: place.device, port: place.ports?.[name] ?? name },
      names: distinct([systemName, isMac || chassisId?.type === "ip" ? undefined : chassisId?.value]),
      // A port alias is free text by an operator. Such senders put the interface name into the description.
      ports: distinct([
        portId?.type === "mac" || portId?.type === "ifalias" ? undefined : portId?.value,
        ...textsOf(port, "descr"),
        portId?.value,
      ]),
      ...(isMac ? { mac: chassisId.value } : {}),
      addresses: distinct([...(chassisId?.type === "ip" ? [chassisId.value] : []), ...textsOf(facts, "mgmt-ip")]),
      roles: distinct(partsOf(facts, "capability").map(roleOf)),
      untaggedVlan: untagged,
      vlanNames: vlans.flatMap(({ vlan, name: vlanName }) =>
        vlanName === undefined ? [] : [{ vlan, name: vlanName }],
      ),
      ...(frameBytes > 0 ? { maxFrameBytes: frameBytes } : {}),
    },
  ];
}

function roleOf(capability: Json): NeighborSeen["roles"][number] | undefined {
  if (capability["enabled"] !== true) return undefined;
  switch (textOf(capability["type"])) {
    case "Bridge":
      return "bridge";
    case "Router":
      return "router";
    case "Station":
      return "station";
    default:
      return undefined;
  }
}

function identityOf(body: Json): { readonly type: string | undefined; readonly value: string } | undefined {
  const [id] = partsOf(body, "id");
  const value = textOf(id?.["value"]);
  return value === undefined ? undefined : { type: textOf(id?.["type"]), value };
}

function partsOf(body: Json, key: string): readonly Json[] {
  const value = body[key];
  return (Array.isArray(value) ? value : [value]).filter(isMapping);
}

function textsOf(body: Json, key: string): readonly string[] {
  const value = body[key];
  return (Array.isArray(value) ? (value as readonly unknown[]) : [value]).flatMap((item) => textOf(item) ?? []);
}

function textOf(value: unknown): string | undefined {
  if (isMapping(value)) return textOf(value["value"]);
  return typeof value === "string" && value !== "" ? value : undefined;
}

function namedParts(body: Json): readonly (readonly [string, Json])[] {
  const name = textsOf(body, "name")[0];
  if (name !== undefined) return [[name, body]];
  const isUnnamed = body["id"] !== undefined || body["via"] !== undefined;
  if (isUnnamed) return [["", body]];
  return Object.entries(body).flatMap(([key, part]) =>
    (Array.isArray(part) ? (part as readonly unknown[]) : [part]).filter(isMapping).map((one) => [key, one] as const),
  );
}

function distinct<T extends string>(values: readonly (T | undefined)[]): readonly T[] {
  return [...new Set(values.filter((value): value is T => value !== undefined && value !== ""))];
}

function isMapping(value: unknown): value is Json {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
