/** Groups similar flows: equal endpoints on equal hosts take the same path, except for the links of their own hosts. */
import { remembered } from "@trunkline/model";
import type { DeviceKind, Flow, Endpoint, Nic } from "../fabric.ts";
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex, Placement } from "../fabric-index.ts";
import { equivalentHost } from "./equivalent-hosts.ts";
import type { EquivalentHost } from "./equivalent-hosts.ts";
import { parseInterfaceAddress, parsePrefix, prefixKey, prefixOf } from "../address/ip.ts";

/**
 * Finds endpoints that are equal for path searches: NICs in the same segments with the same gateways, and addresses in
 * the same prefixes. MAC addresses and names may differ.
 */
const prefixTables = memoTable<Prefixes>("prefixes of segments and routes");

interface Prefixes {
  readonly keys: ReadonlySet<string>;
  readonly lengths: readonly number[];
}

export function equivalentEndpoint(index: FabricIndex, { name, kind, nics }: Endpoint): string {
  const segments = new Set(nics.map(({ segment }) => segment));
  const texts = nics.map((nic) => nicText(index, nic));
  // If several NICs are in the same segment, the choice depends on their MAC addresses.
  const isOneOfAKind = segments.size < nics.length || texts.includes(undefined);
  return isOneOfAKind ? `only ${name}` : JSON.stringify([kind, texts]);
}

/**
 * @returns undefined if addresses of one family are in different prefixes, because the path depends on the address in
 * use.
 */
function nicText(index: FabricIndex, { segment, network, gateway, forwarder, addresses }: Nic): string | undefined {
  const prefixes = index.remember(prefixTables, "", () => prefixesOf(index));
  const byFamily = new Map<number, Set<string>>();
  for (const text of addresses) {
    const address = parseInterfaceAddress(text);
    const family = address?.version ?? 0;
    const holding = address === undefined ? [] : prefixes.lengths.map((length) => prefixKey(prefixOf(address, length)));
    const places = remembered(byFamily, family, () => new Set());
    places.add(holding.filter((key) => prefixes.keys.has(key)).join(" "));
  }
  if ([...byFamily.values()].some((places) => places.size > 1)) return undefined;
  const places = [...byFamily].map(([family, known]) => `${family} ${[...known].join("")}`).toSorted();
  return JSON.stringify([segment, network, gateway, forwarder, places]);
}

function prefixesOf({ fabric }: FabricIndex): Prefixes {
  const texts = [
    ...fabric.segments.flatMap(({ subnets }) => subnets),
    ...fabric.devices.flatMap(({ routes = [], discards = [] }) => [...routes, ...discards].map(({ prefix }) => prefix)),
  ];
  const prefixes = texts.flatMap((text) => parsePrefix(text) ?? []);
  return {
    keys: new Set(prefixes.map(prefixKey)),
    lengths: [...new Set(prefixes.map(({ length }) => length))].toSorted((left, right) => left - right),
  };
}

export interface EquivalentFlow {
  readonly key: string | number;
  /** Key of flows in the opposite direction, which use the same paths with forward and reverse swapped. */
  readonly mirrored?: string | number;
  readonly from: FlowPlace;
  readonly to: FlowPlace;
}

export interface FlowPlace {
  readonly device: string;
  readonly host: EquivalentHost;
  readonly kind: number;
  /** Up to two endpoints that represent all of this kind. */
  readonly models: readonly string[];
}

export function equivalentFlow(index: FabricIndex, flow: Flow, placement?: Placement): EquivalentFlow | undefined {
  const [fromDevice, toDevice] = [placement?.get(flow.from), placement?.get(flow.to)];
  const { placeOf, isBoxed } = index.remember(memories, "", () => memoryFor(index));
  // An existing session keeps its old gateways and services after a move, so its flow is calculated separately.
  const isPlaced = fromDevice !== undefined || toDevice !== undefined;
  if (isPlaced && flow.state === "pinned" && (isBoxed || flow.via !== undefined)) return undefined;
  const [from, to] = [placeOf(flow.from, fromDevice), placeOf(flow.to, toDevice)];
  if (from === undefined || to === undefined || flow.from === flow.to) return undefined;
  const key = keyOf(flow, from, to);
  // Stateful devices distinguish the initiator, so the two directions are not equal.
  const isPlain = !isBoxed && flow.via === undefined;
  return isPlain ? { key, mirrored: keyOf(flow, to, from), from, to } : { key, from, to };
}

interface Memory {
  readonly placeOf: (endpoint: string, device: string | undefined) => FlowPlace | undefined;
  /** True if flows may pass stateful devices that they do not name in `via`. */
  readonly isBoxed: boolean;
}

const memories = memoTable<Memory>("flows that are alike");

function memoryFor(index: FabricIndex): Memory {
  const places = new Map<string, { readonly text: string; readonly place: FlowPlace | undefined }>();
  const kinds = new Map<string, { readonly kind: number; readonly models: string[] }>();
  const placeAt = (text: string, device: string, model: string | undefined): FlowPlace | undefined => {
    const host = equivalentHost(index, device);
    if (host === undefined) return undefined;
    const key = `${host.group} ${text}`;
    let known = kinds.get(key);
    if (known === undefined) kinds.set(key, (known = { kind: kinds.size, models: [] }));
    if (model !== undefined && known.models.length < 2) known.models.push(model);
    return { device, host, ...known };
  };
  return {
    placeOf: (name, device) => {
      let known = places.get(name);
      if (known === undefined) {
        const endpoint = index.endpoint(name);
        if (endpoint === undefined) return undefined;
        const text = equivalentEndpoint(index, endpoint);
        places.set(name, (known = { text, place: placeAt(text, endpoint.device, name) }));
      }
      return device === undefined ? known.place : placeAt(known.text, device, undefined);
    },
    isBoxed: index.fabric.services.some(({ device }) => routesAsBox(index.device(device)?.kind)),
  };
}

const routesAsBox = (kind: DeviceKind | undefined): boolean => kind === "firewall" || kind === "load-balancer";

/** Uses a number if possible, because texts need too much memory for a hundred thousand flows. */
function keyOf({ via }: Flow, from: FlowPlace, to: FlowPlace): string | number {
  const isOneHost = from.device === to.device ? 1 : 0;
  const key = (from.kind * mostKinds + to.kind) * 2 + isOneHost;
  return via === undefined || via.length === 0 ? key : [key, ...via].join("\u0000");
}

/** Maximum number of kinds. Up to this number, the combined key of two kinds fits exactly into a JavaScript number. */
const mostKinds = 2 ** 25;
