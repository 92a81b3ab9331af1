/** Lays out the path of a flow: one lane for each site, one column for each device in the order of the path. */
export interface FlowLanes {
  readonly lanes: readonly string[];
  readonly stops: readonly { readonly device: string; readonly lane: number }[];
}

/**
 * @param path outbound and return path, for example `h1 > sw1 > gw1; back gw1 > sw1 > h1`
 * @param lanes of an earlier drawing, so that both drawings show the sites in the same order
 * @returns undefined if the path is not a list of devices, or the site of a device is unknown
 */
export function flowLanes(
  path: string,
  siteOf: (device: string) => string | undefined,
  lanes: readonly string[] = [],
): FlowLanes | undefined {
  const [outboundText = "", inboundText] = path.split("; back ");
  const [outbound, inbound] = [outboundText.split(" > "), inboundText?.split(" > ") ?? []];
  // A return path along the same devices is not drawn again. Any other return path starts at the last outbound device.
  const devices = inbound.toReversed().join() === outbound.join() ? outbound : [...outbound, ...inbound.slice(1)];
  const sites = devices.flatMap((device) => siteOf(device) ?? []);
  if (devices.length < 2 || sites.length < devices.length) return undefined;
  const all = [...new Set([...lanes, ...sites])];
  const stops = devices.map((device, at) => ({ device, lane: all.indexOf(sites[at] ?? "") }));
  return { lanes: all, stops };
}
