/** Reverses all lists and swaps the ends of all links. Lists of VLANs stay sorted. */
import type { Device, Fabric, Link } from "../fabric.ts";

export function reversedFabric(fabric: Fabric): Fabric {
  return {
    sites: fabric.sites.toReversed(),
    segments: fabric.segments.map((segment) => ({ ...segment, subnets: segment.subnets.toReversed() })).toReversed(),
    devices: fabric.devices.map(reversedDevice).toReversed(),
    links: fabric.links.map(turnedLink).toReversed(),
    gateways: fabric.gateways.map((gateway) => ({ ...gateway, members: gateway.members.toReversed() })).toReversed(),
    hostRoutes: fabric.hostRoutes.map((policy) => ({ ...policy, ingress: policy.ingress.toReversed() })).toReversed(),
    services: fabric.services.toReversed(),
    endpoints: fabric.endpoints.toReversed(),
    flows: fabric.flows.toReversed(),
    clusters: fabric.clusters.map((cluster) => ({ ...cluster, hosts: cluster.hosts.toReversed() })).toReversed(),
  };
}

function reversedDevice(device: Device): Device {
  const { networks, interfaces } = device;
  return {
    ...device,
    ports: device.ports.toReversed(),
    ...(networks === undefined ? {} : { networks: networks.toReversed() }),
    ...(interfaces === undefined ? {} : { interfaces: interfaces.toReversed() }),
  };
}

function turnedLink({ a, b, capacityBps, capacityBackBps, latencyUs, latencyBackUs, ...link }: Link): Link {
  const [capacity, latency] = [capacityBackBps ?? capacityBps, latencyBackUs ?? latencyUs];
  return {
    ...link,
    a: b,
    b: a,
    capacityBps: capacity,
    capacityBackBps: capacityBps,
    latencyUs: latency,
    latencyBackUs: latencyUs,
  };
}
