/**
 * Random faulty networks with parts that a wrong repair could break: an MLAG pair with a peer link, a router on a stick
 * between two VLANs, a routed link, servers on access ports, trunks that lack VLANs, ports with unread or assumed
 * settings, and devices with complete and incomplete descriptions.
 */
import * as fc from "fast-check";
import { buildFabric } from "../../fabric.fixture.ts";
import type { Device, Fabric, Platform, Port } from "../../fabric.ts";
import type { PortVlans } from "../../ports.ts";

const vlans = { red: 10, green: 20, blue: 30 } as const;
const names = ["red", "green", "blue"] as const;
const platforms: readonly (Platform | undefined)[] = [
  "open-vswitch",
  "linux-bridge",
  "ios",
  "nx-os",
  "eos",
  "junos",
  undefined,
];

interface Drawing {
  readonly carried: readonly number[];
  readonly extra: readonly number[];
  readonly knowledge: readonly number[];
  readonly complete: readonly boolean[];
  readonly servers: readonly (readonly [number, number])[];
  readonly hasRing: boolean;
  readonly hasTree: boolean;
  readonly platform: Platform | undefined;
  /** By server: true if the description does not contain it. */
  readonly undescribed: readonly boolean[];
  /** True if the description contains the interfaces and gateways of the router. */
  readonly isRouterKnown: boolean;
}

export interface DrawnNetwork {
  readonly truth: Fabric;
  /** The description of the network: incomplete, but not wrong. */
  readonly described: Fabric;
}

/** Returns the usual value in most cases. */
const mostly = <T>(usual: T, other: fc.Arbitrary<T>): fc.Arbitrary<T> =>
  fc.oneof({ weight: 5, arbitrary: fc.constant(usual) }, { weight: 1, arbitrary: other });
const list = <T>(item: fc.Arbitrary<T>): fc.Arbitrary<T[]> => fc.array(item, { minLength: 24, maxLength: 24 });

const drawing: fc.Arbitrary<Drawing> = fc.record({
  carried: list(mostly(7, fc.nat(7))),
  extra: list(fc.nat(3)),
  knowledge: fc.oneof(fc.constant(Array<number>(24).fill(0)), list(mostly(0, fc.nat(2)))),
  complete: fc.oneof(fc.constant(Array<boolean>(24).fill(true)), list(fc.boolean())),
  servers: fc.array(fc.tuple(fc.nat(3), fc.nat(2)), { minLength: 3, maxLength: 6 }),
  hasRing: fc.boolean(),
  hasTree: fc.boolean(),
  platform: fc.constantFrom(...platforms),
  undescribed: list(mostly(false, fc.boolean())),
  isRouterKnown: fc.boolean(),
});

export const drawnFaults: fc.Arbitrary<DrawnNetwork> = drawing.map((drawn) => {
  const truth = faultyNetwork(drawn);
  return { truth, described: describedPart(truth, drawn) };
});

/** Removes undescribed servers. The descriptions of their neighbours are then not complete. */
function describedPart(truth: Fabric, { undescribed, isRouterKnown }: Drawing): Fabric {
  const removed = new Set(
    truth.devices
      .filter(({ kind }, place) => kind === "host" && undescribed[place % 24] === true)
      .map(({ name }) => name),
  );
  const incomplete = new Set(
    truth.links.flatMap(({ a, b }) => (removed.has(a.device) || removed.has(b.device) ? [a.device, b.device] : [])),
  );
  const devices = truth.devices
    .filter(({ name }) => !removed.has(name))
    .map((device): Device => {
      const isFullyDescribed = !incomplete.has(device.name) && (device.name !== "r1" || isRouterKnown);
      const { isComplete: _complete, interfaces, ...rest } = device;
      return {
        ...rest,
        ports: device.ports.filter(({ name }) => !removed.has(name)),
        ...(interfaces === undefined || (device.name === "r1" && !isRouterKnown) ? {} : { interfaces }),
        ...(isFullyDescribed && device.isComplete === true ? { isComplete: true } : {}),
      };
    });
  return {
    ...truth,
    devices,
    links: truth.links.filter(({ a, b }) => !removed.has(a.device) && !removed.has(b.device)),
    gateways: isRouterKnown ? truth.gateways : [],
    endpoints: truth.endpoints.filter(({ device }) => !removed.has(device)),
  };
}

function faultyNetwork(drawn: Drawing): Fabric {
  const servers = drawn.servers.map(([place, segment], number) => ({
    name: `h${number}`,
    at: ["m1", "m2", "s1", "s2"][place] ?? "s1",
    segment: names[segment] ?? "red",
    address: `10.0.${vlans[names[segment] ?? "red"]}.${100 + number}`,
  }));
  const trunks = [
    "m1/peer m2/peer",
    "m1/down s1/up",
    "s1/east s2/west",
    "r1/stick s2/router",
    ...(drawn.hasRing ? ["m2/down s2/up"] : []),
  ];
  const fabric = buildFabric({
    segments: {
      ...Object.fromEntries(names.map((name) => [name, { vlan: vlans[name], subnets: [`10.0.${vlans[name]}.0/24`] }])),
      link: { vlan: 4000, subnets: ["10.9.0.0/30"] },
    },
    devices: {
      m1: { mlag: "pair" },
      m2: { mlag: "pair" },
      s1: { interfaces: [{ segment: "link", address: "10.9.0.1/30" }] },
      s2: { interfaces: [{ segment: "link", address: "10.9.0.2/30" }] },
      r1: {
        interfaces: ["red", "green"].map((name) => ({
          segment: name,
          address: `10.0.${name === "red" ? 10 : 20}.1/24`,
        })),
      },
    },
    ports: {
      "s1/routed": "access 4000",
      "s2/routed": "access 4000",
      ...Object.fromEntries(
        servers.flatMap(({ name, at, segment }) => [
          [`${name}/eth0`, `access ${vlans[segment]}`],
          [`${at}/${name}`, `access ${vlans[segment]}`],
        ]),
      ),
    },
    links: [...trunks, "s1/routed s2/routed", ...servers.map(({ name, at }) => `${name}/eth0 ${at}/${name}`)],
    gateways: Object.fromEntries(
      (["red", "green"] as const).map((name) => [
        `${name}-gw`,
        { segment: name, kind: "static" as const, address: `10.0.${vlans[name]}.1`, members: ["r1"] },
      ]),
    ),
    endpoints: Object.fromEntries(
      servers.map(({ name, segment, address }) => [
        `on-${name}`,
        { kind: "server" as const, device: name, nics: [{ segment, addresses: [address] }] },
      ]),
    ),
  });
  let number = 0;
  return { ...fabric, devices: fabric.devices.map((device, place) => withDevice(device, place)) };

  function withDevice(device: Device, place: number): Device {
    const isSwitch = device.kind === "switch";
    return {
      ...device,
      ...(drawn.platform === undefined ? {} : { platform: drawn.platform }),
      ...(isSwitch && drawn.hasTree ? { spanningTree: { mode: "rpvst", mac: `02:00:00:00:00:0${place}` } } : {}),
      ...(drawn.complete[place % 24] === true ? { isComplete: true } : {}),
      ports: device.ports.map((port) => withPort(port)),
    };
  }

  function withPort(port: Port): Port {
    number += 1;
    const isAssumed = drawn.knowledge[number % 24] === 1;
    const isUnread = drawn.knowledge[number % 24] === 2;
    return {
      ...port,
      vlans: isUnread
        ? { kind: "unknown", why: "no answer" }
        : port.vlans.kind === "trunk"
          ? trunkOf(number)
          : port.vlans,
      ...(isAssumed ? { knowledge: "assumed" } : {}),
    };
  }

  /** Some trunks also carry VLANs without a segment. */
  function trunkOf(place: number): PortVlans {
    const bits = drawn.carried[place % 24] ?? 7;
    const own = names.filter((_, bit) => (bits & (1 << bit)) !== 0).map((name) => vlans[name]);
    const more = Array.from({ length: drawn.extra[place % 24] ?? 0 }, (_, at) => 200 + at);
    return { kind: "trunk", trunks: [...own, ...more] };
  }
}
