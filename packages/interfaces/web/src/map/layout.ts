/**
 * Positions of devices on the map. They depend only on names, kinds, sites and links, not on load or VMs. So devices
 * stay where users remember them.
 *
 * Sites are side by side. Each site has, from top to bottom, routers and firewalls, spine switches, and racks: leaf
 * switches with their hosts below. Devices outside of all sites are at the top.
 *
 * On narrow screens sites, racks and hosts are stacked, so that names stay readable.
 */

export type Tier = "outside" | "edge" | "spine" | "leaf" | "host";

export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export interface Placed extends Box {
  readonly name: string;
  readonly tier: Tier;
}

/** Hosts connected to the same leaf switch, or to the same pair of leaf switches. */
export interface Rack extends Box {
  readonly name: string;
  readonly hosts: readonly string[];
}

export interface MapLayout {
  readonly devices: readonly Placed[];
  readonly racks: readonly Rack[];
  readonly sites: readonly (Box & { readonly name: string })[];
}

export interface LayoutDevice {
  readonly name: string;
  readonly kind: string;
  readonly site?: string;
}

export interface LayoutLink {
  readonly a: { readonly device: string };
  readonly b: { readonly device: string };
}

const sizes = {
  host: { width: 208, height: 148 },
  denseHost: { width: 136, height: 60 },
  device: { width: 184, height: 56 },
} as const;
const gap = { hosts: 14, tiers: 84, outside: 112, racks: 28, sites: 56, frame: 10, aside: 90 } as const;
/** The number of columns grows in steps, so that adding a host rarely moves others. */
const columnSteps = [6, 8, 12, 16, 24, 32] as const;
const [leastDenseRows, mostDenseRows] = [4, 8];
const tiers: readonly Tier[] = ["outside", "edge", "spine", "leaf", "host"];

const inOrder = new Intl.Collator("en", { numeric: true });
const byName = (left: { readonly name: string }, right: { readonly name: string }): number =>
  inOrder.compare(left.name, right.name);

interface RackPlan {
  readonly key: string;
  readonly leaves: string[];
  readonly hosts: string[];
}

export function layoutOf(
  devices: readonly LayoutDevice[],
  links: readonly LayoutLink[],
  isNarrow = false,
  isDense = false,
): MapLayout {
  const sorted = devices.toSorted(byName);
  const known = new Map(sorted.map((device) => [device.name, device]));
  const near = neighbours(links);
  const isHost = (name: string): boolean => known.get(name)?.kind === "host";
  /** A switch without a site gets the site of a device that is connected to it. */
  const siteOf = ({ name, kind, site }: LayoutDevice): string =>
    site ?? (kind === "switch" ? near.get(name)?.flatMap((other) => known.get(other)?.site ?? [])[0] : undefined) ?? "";
  const siteOfName = (name: string): string | undefined => {
    const device = known.get(name);
    return device === undefined ? undefined : siteOf(device);
  };
  const leavesOf = (host: string): readonly string[] =>
    (near.get(host) ?? [])
      .filter((name) => known.get(name)?.kind === "switch" && siteOfName(name) === siteOfName(host))
      .toSorted(inOrder.compare);
  const siteNames = [...new Set(sorted.filter(({ kind }) => kind !== "external").map(siteOf))];
  const placed: Placed[] = [];
  const racks: Rack[] = [];
  const sites: (Box & { name: string })[] = [];
  const outside = sorted.filter(({ kind }) => kind === "external");
  let top = outside.length > 0 ? sizes.device.height + gap.outside : 0;
  let [left, right] = [0, 0];
  // Devices without a site come last, so that they are not between the sites and the devices outside.
  const bySite = (one: string, other: string): number =>
    Number(one === "") - Number(other === "") || inOrder.compare(one, other);
  for (const name of siteNames.toSorted(bySite)) {
    const members = sorted.filter((device) => device.kind !== "external" && siteOf(device) === name);
    const plans = plansOf(
      members.filter(({ kind }) => kind === "host").map((host) => host.name),
      leavesOf,
    );
    const leaves = new Set(plans.flatMap((plan) => plan.leaves));
    const others = members.filter((device) => !isHost(device.name) && !leaves.has(device.name));
    const isSwitch = ({ kind }: LayoutDevice): boolean => kind === "switch";
    const rows = [
      ...rowsOf("edge", namesOf(others.filter((device) => !isSwitch(device))), isNarrow),
      ...rowsOf("spine", namesOf(others.filter(isSwitch)), isNarrow),
    ];
    const grid = gridOf(plans, isNarrow, isDense);
    const width = Math.max(grid.width, ...rows.map(({ names }) => rowWidth(names.length, sizes.device.width)));
    let y = top;
    for (const { tier, names } of rows) {
      placed.push(...row(names, tier, left, y, width));
      y += sizes.device.height + gap.tiers;
    }
    const shift = left + (width - grid.width) / 2;
    placed.push(...grid.devices.map((device) => ({ ...device, x: device.x + shift, y: device.y + y })));
    racks.push(...grid.racks.map((rack) => ({ ...rack, x: rack.x + shift, y: rack.y + y })));
    const height = y + grid.height - top;
    if (name !== "")
      sites.push({
        name,
        x: left - 2 * gap.frame,
        y: top - 3 * gap.frame,
        width: width + 4 * gap.frame,
        height: height + 7 * gap.frame,
      });
    right = Math.max(right, left + width);
    if (isNarrow) top += height + gap.tiers;
    else left += width + gap.sites;
  }
  placed.push(...row(namesOf(outside), "outside", 0, 0, right));
  const order = (device: Placed): number => tiers.indexOf(device.tier);
  return { devices: placed.toSorted((one, other) => order(one) - order(other) || one.x - other.x), racks, sites };
}

const namesOf = (devices: readonly LayoutDevice[]): readonly string[] => devices.map(({ name }) => name);

interface Row {
  readonly tier: Tier;
  readonly names: readonly string[];
}

function rowsOf(tier: Tier, names: readonly string[], isNarrow: boolean): readonly Row[] {
  const length = isNarrow ? 2 : names.length;
  const rows: Row[] = [];
  for (let first = 0; first < names.length; first += length)
    rows.push({ tier, names: names.slice(first, first + length) });
  return rows;
}

function neighbours(links: readonly LayoutLink[]): ReadonlyMap<string, readonly string[]> {
  const table = new Map<string, string[]>();
  for (const { a, b } of links)
    for (const [from, to] of [
      [a.device, b.device],
      [b.device, a.device],
    ] as const) {
      const known = table.get(from);
      if (known === undefined) table.set(from, [to]);
      else if (!known.includes(to)) known.push(to);
    }
  return table;
}

/** Groups hosts by their first leaf switch. The second switch of a pair joins the same rack. */
function plansOf(hosts: readonly string[], leavesOf: (host: string) => readonly string[]): readonly RackPlan[] {
  const plans = new Map<string, RackPlan>();
  for (const host of hosts) {
    const key = leavesOf(host)[0] ?? "";
    const plan = plans.get(key);
    if (plan === undefined) plans.set(key, { key, leaves: key === "" ? [] : [key], hosts: [host] });
    else plan.hosts.push(host);
  }
  const sorted = [...plans.values()].toSorted((one, other) => inOrder.compare(one.key, other.key));
  const taken = new Set(sorted.map(({ key }) => key));
  for (const plan of sorted)
    for (const leaf of plan.hosts.flatMap(leavesOf)) {
      if (taken.has(leaf)) continue;
      taken.add(leaf);
      plan.leaves.push(leaf);
    }
  return sorted;
}

const columnsFor = (count: number): number =>
  Math.min(count, columnSteps.find((columns) => columns * columns >= count) ?? Math.ceil(Math.sqrt(count)));

const rowWidth = (count: number, width: number): number => count * (width + gap.hosts) - gap.hosts;

interface Grid extends Pick<MapLayout, "devices" | "racks"> {
  readonly width: number;
  readonly height: number;
}

function gridOf(plans: readonly RackPlan[], isNarrow: boolean, isDense: boolean): Grid {
  // Small hosts fill a map that is wider than high.
  const denseRows = Math.max(leastDenseRows, Math.sqrt(plans.reduce((sum, { hosts }) => sum + hosts.length, 0)));
  const blocks = plans.map((plan) => {
    const count = plan.hosts.length;
    if (!isDense)
      return blockOf(plan, sizes.host, isNarrow ? 1 : columnsFor(count), isNarrow && count > 1 ? gap.aside : 0);
    return blockOf(plan, sizes.denseHost, isNarrow ? 3 : Math.ceil(count / Math.min(denseRows, mostDenseRows)), 0);
  });
  const columns = isNarrow ? 1 : columnsFor(blocks.length);
  const devices: Placed[] = [];
  const racks: Rack[] = [];
  let [width, y] = [0, 0];
  for (let first = 0; first < blocks.length; first += columns) {
    const line = blocks.slice(first, first + columns);
    let x = 0;
    for (const block of line) {
      devices.push(...block.devices.map((device) => ({ ...device, x: device.x + x, y: device.y + y })));
      racks.push(...block.racks.map((rack) => ({ ...rack, x: rack.x + x, y: rack.y + y })));
      x += block.width + gap.racks;
    }
    width = Math.max(width, x - gap.racks);
    y += Math.max(...line.map(({ height }) => height)) + gap.tiers;
  }
  return { devices, racks, width, height: Math.max(0, y - gap.tiers) };
}

/** @param aside shifts every second host of a single column, so that the links do not overlap. */
function blockOf(
  { key, leaves, hosts }: RackPlan,
  size: Pick<Box, "width" | "height">,
  columns: number,
  aside: number,
): Grid {
  const inner = Math.max(rowWidth(columns, size.width) + aside, rowWidth(leaves.length, sizes.device.width));
  const width = inner + 2 * gap.frame;
  const top = leaves.length === 0 ? 0 : sizes.device.height + gap.tiers;
  const rows = Math.ceil(hosts.length / columns);
  const height = rows * (size.height + gap.hosts) - gap.hosts + 2 * gap.frame;
  const start = gap.frame + (inner - rowWidth(columns, size.width) - aside) / 2;
  return {
    devices: [
      ...row(leaves, "leaf", 0, 0, width),
      ...hosts.map((name, at): Placed => ({
        name,
        tier: "host",
        x: start + (at % columns) * (size.width + gap.hosts) + (at % 2) * aside,
        y: top + gap.frame + Math.floor(at / columns) * (size.height + gap.hosts),
        ...size,
      })),
    ],
    racks: [{ name: key, hosts, x: 0, y: top, width, height }],
    width,
    height: top + height,
  };
}

function row(names: readonly string[], tier: Tier, left: number, y: number, width: number): readonly Placed[] {
  const part = width / Math.max(1, names.length);
  return names.map((name, at) => ({
    name,
    tier,
    x: left + part * (at + 0.5) - sizes.device.width / 2,
    y,
    ...sizes.device,
  }));
}

export type Direction = "left" | "right" | "up" | "down";

/** Returns the nearest device in the given direction, or undefined at the edge of the map. */
export function neighbourOf(devices: readonly Placed[], name: string, direction: Direction): Placed | undefined {
  const from = devices.find((device) => device.name === name);
  if (from === undefined) return devices[0];
  const isAcross = direction === "left" || direction === "right";
  const sign = direction === "left" || direction === "up" ? -1 : 1;
  let best: { readonly device: Placed; readonly distance: number } | undefined;
  for (const device of devices) {
    const [dx, dy] = [centre(device).x - centre(from).x, centre(device).y - centre(from).y];
    const ahead = sign * (isAcross ? dx : dy);
    const aside = Math.abs(isAcross ? dy : dx);
    // The left and right arrow keys stay in the same row. The up and down keys find the nearest device of the next
    // tier.
    if (ahead <= 1 || (isAcross && aside > ahead)) continue;
    const distance = isAcross ? ahead + 3 * aside : 3 * ahead + aside;
    if (best === undefined || distance < best.distance) best = { device, distance };
  }
  return best?.device;
}

export const centre = ({ x, y, width, height }: Box): { readonly x: number; readonly y: number } => ({
  x: x + width / 2,
  y: y + height / 2,
});

export function boundsOf({ devices, racks, sites }: MapLayout): Box {
  const boxes = [...devices, ...racks, ...sites];
  const [x, y] = [Math.min(...boxes.map((box) => box.x)), Math.min(...boxes.map((box) => box.y))];
  const [right, bottom] = [
    Math.max(...boxes.map((box) => box.x + box.width)),
    Math.max(...boxes.map((box) => box.y + box.height)),
  ];
  return { x, y, width: right - x, height: bottom - y };
}
