/**
 * Searches VMs, hosts, storage pools, networks, switches and their ports by names, addresses and numbers.
 * An object must contain every word. Whole names rank first, then prefixes, then other parts. MAC addresses match in
 * any notation, VLANs match as `vlan 40` or by number.
 */
import type { Fabric, PortVlans } from "@trunkline/fabric";
import type { HostName, SearchHit, Snapshot, StoragePool, VmId, VmObservation, CurrentTask } from "@trunkline/model";

export interface SearchSources {
  readonly snapshot: Snapshot;
  readonly addresses: ReadonlyMap<VmId, readonly string[]>;
  readonly fabric: Fabric | null;
  readonly taskOf?: (vm: VmObservation) => CurrentTask | null;
  readonly pools?: readonly StoragePool[];
}

interface Candidate {
  readonly name: string;
  /** Searchable values in lower case, one per line, in order of importance. The first line is the name. */
  readonly text: string;
  /** Called only for displayed results, because a data center may have many ports. */
  readonly found: (hosts: ReadonlyMap<string, HostName>) => SearchHit;
}

interface Hit {
  readonly rank: number;
  readonly name: string;
  readonly subject: VmObservation | Candidate;
}

export function findAnything(sources: SearchSources, text: string, limit: number): readonly SearchHit[] {
  const { snapshot, addresses, fabric, pools = [] } = sources;
  const words = wordsOf(text);
  if (words.length === 0) return [];
  const best: Hit[] = [];
  const consider = (subject: Hit["subject"], searched: string): void => {
    const rank = rankOf(searched, words);
    if (rank === undefined) return;
    const hit = { rank, name: subject.name, subject };
    const last = best.at(-1);
    if (best.length === limit && last !== undefined && !isBefore(hit, last)) return;
    const at = best.findIndex((other) => isBefore(hit, other));
    best.splice(at === -1 ? best.length : at, 0, hit);
    if (best.length > limit) best.pop();
  };
  const addressesOf = ({ id }: VmObservation): readonly string[] => addresses.get(id) ?? noAddresses;
  for (const host of hostsOf(snapshot)) consider(host, host.text);
  // VMs get no candidate, because creating one for each of 20,000 VMs takes longer than the search.
  for (const vm of snapshot.vms) consider(vm, textOfVm(vm, addressesOf(vm)));
  for (const pool of pools.map(poolCandidate)) consider(pool, pool.text);
  if (fabric !== null) for (const candidate of networkOf(fabric)) consider(candidate, candidate.text);
  for (const candidate of unnamedVlan(words, fabric)) consider(candidate, candidate.text);
  const hosts = new Map(snapshot.hosts.map(({ name }) => [String(name), name]));
  return best.map(({ subject }) =>
    "found" in subject ? subject.found(hosts) : foundVm(subject, addressesOf(subject), sources.taskOf?.(subject)),
  );
}

const isBefore = (one: Hit, other: Hit): boolean =>
  one.rank === other.rank ? one.name < other.name : one.rank < other.rank;

type Word = readonly string[];

/** Treats `vlan 40` as one word. A word that looks like part of a MAC address may also be a name, such as `db-01`. */
function wordsOf(text: string): readonly Word[] {
  const joined = text
    .trim()
    .toLowerCase()
    .replaceAll(/\bvlan\s+(\d)/g, "vlan$1");
  return joined
    .split(/\s+/)
    .filter((word) => word !== "")
    .map((word) => [...new Set([word, asMac(word)])]);
}

const groupedHex = /^[0-9a-f]{2}(?:[:-][0-9a-f]{1,2})+$|^[0-9a-f]{4}(?:\.[0-9a-f]{1,4}){1,2}$|^[0-9a-f]{12}$/;

/**
 * Converts a MAC address to pairs with colons, as hypervisors write it. Accepts `5254.00ab.cdef` (Cisco) and
 * `52-54-00-AB-CD-EF`.
 */
export function asMac(word: string): string {
  if (!groupedHex.test(word)) return word;
  return (word.replaceAll(/[^0-9a-f]/g, "").match(/.{1,2}/g) ?? []).join(":");
}

function rankOf(text: string, words: readonly Word[]): number | undefined {
  let sum = 0;
  for (const word of words) {
    let best: number | undefined;
    for (const spelling of word) {
      const place = text.indexOf(spelling);
      if (place >= 0) best = Math.min(best ?? Infinity, rankAt(text, place, spelling.length));
    }
    if (best === undefined) return undefined;
    sum += best;
  }
  return sum;
}

const lastThatCounts = 3;

function rankAt(text: string, place: number, length: number): number {
  let line = 0;
  let begins = 0;
  for (let end = text.indexOf("\n"); end >= 0 && end < place; end = text.indexOf("\n", begins)) {
    line += 1;
    begins = end + 1;
  }
  const end = place + length;
  const isWhole = place === begins && (end === text.length || text[end] === "\n");
  return Math.min(line, lastThatCounts) * 3 + (isWhole ? 0 : place === begins ? 1 : 2);
}

const textOf = (...lines: readonly string[]): string => lines.join("\n").toLowerCase();

/** Cache for searches. Each typed character starts a search, and most VMs have not changed in between. */
const textsOfVms = new WeakMap<VmObservation, { readonly addresses: readonly string[]; readonly text: string }>();

function textOfVm(vm: VmObservation, addresses: readonly string[]): string {
  const kept = textsOfVms.get(vm);
  if (kept?.addresses === addresses) return kept.text;
  const text = textOf(vm.name, ...addresses, ...vm.macs, vm.id, vm.host);
  textsOfVms.set(vm, { addresses, text });
  return text;
}

const noAddresses: readonly string[] = [];

function hostsOf({ hosts, inventory }: Snapshot): readonly Candidate[] {
  const bridges = new Map(inventory.hosts.map(({ name, virtualSwitch }) => [name, virtualSwitch?.bridge ?? ""]));
  return hosts.map(({ name, uri, figures, manager }) => ({
    name,
    text: textOf(name, figures?.hostname ?? "", uri, bridges.get(name) ?? ""),
    found: () => ({ kind: "host", name, what: "host", host: name, ...(manager !== undefined && { isManaged: true }) }),
  }));
}

function foundVm(
  { id, name, host, power, isLastSeen, allows }: VmObservation,
  addresses: readonly string[],
  task: CurrentTask | null | undefined,
): SearchHit {
  const state = isLastSeen ? `last known state: ${power}` : power;
  const what = [`VM on ${host}`, state, ...(task ? [task.label.toLowerCase()] : []), ...addresses].join(", ");
  return { kind: "vm", name, what, vm: id, host, ...(allows !== undefined && { isManaged: true }) };
}

const networks = new WeakMap<Fabric, readonly Candidate[]>();

function networkOf(fabric: Fabric): readonly Candidate[] {
  const kept = networks.get(fabric);
  if (kept !== undefined) return kept;
  const made = [...segmentsOf(fabric), ...switchesOf(fabric), ...portsOf(fabric)];
  networks.set(fabric, made);
  return made;
}

const poolCandidate = ({ id, name, path }: StoragePool): Candidate => ({
  name: id,
  text: textOf(name, id, path ?? ""),
  found: () => ({ kind: "storage-pool", name: id, what: "storage pool" }),
});

const switchesOf = ({ devices }: Fabric): readonly Candidate[] =>
  devices
    .filter(({ kind }) => kind === "switch")
    .map(({ name }) => ({ name, text: textOf(name), found: () => ({ kind: "switch", name, what: "switch" }) }));

const segmentsOf = ({ segments }: Fabric): readonly Candidate[] =>
  segments.map(({ name, vlan, subnets }) => ({
    name,
    text: textOf(name, `vlan${vlan}`, String(vlan), ...subnets),
    found: () => ({ kind: "network", name, what: ["network", `VLAN ${vlan}`, ...subnets].join(", "), vlan }),
  }));

/** Finds a VLAN that has no segment, because its ports can be shown all the same. */
function unnamedVlan([word, other]: readonly Word[], fabric: Fabric | null): readonly Candidate[] {
  const vlan = Number(/^vlan(\d{1,4})$/.exec(word?.[0] ?? "")?.[1]);
  if (other !== undefined || !(vlan >= 1 && vlan <= 4_094)) return [];
  if (fabric?.segments.some((segment) => segment.vlan === vlan) === true) return [];
  const name = `VLAN ${vlan}`;
  return [
    {
      name,
      text: textOf(name, `vlan${vlan}`),
      found: () => ({ kind: "network", name, what: "VLAN without a known segment", vlan }),
    },
  ];
}

function* portsOf({ devices, links }: Fabric): Iterable<Candidate> {
  const others = new Map(
    links.flatMap(({ a, b }) => [
      [`${a.device}/${a.port}`, b],
      [`${b.device}/${b.port}`, a],
    ]),
  );
  for (const device of devices)
    for (const port of device.ports) {
      const name = `${device.name}/${port.name}`;
      const other = others.get(name);
      const across = other === undefined ? "" : `${other.device}/${other.port}`;
      yield {
        name,
        text: textOf(name, port.name, across),
        found: (hosts) => {
          const host = hosts.get(device.name) ?? hosts.get(other?.device ?? "");
          const leads = across === "" ? "" : ` to ${across}`;
          const what = `port${leads}, ${vlansText(port.vlans)}`;
          return { kind: "port", name, what, host };
        },
      };
    }
}

function vlansText(vlans: PortVlans): string {
  switch (vlans.kind) {
    case "access":
      return `VLAN ${vlans.tag}`;
    case "trunk":
      return vlans.trunks === "all" ? "all VLANs" : `VLANs ${vlans.trunks.join(", ")}`;
    case "unknown":
      return "VLANs unknown";
  }
}
