/** Finds the ports whose shutdown separates two devices. */
import type { FabricIndex } from "../fabric-index.ts";
import { indexFabric, memoTable } from "../fabric-index.ts";
import { vlanPortOf } from "../fix/target.ts";
import { vlanReach } from "../layer-two/segment-reach.ts";
import { endName } from "../ports.ts";
import { listText } from "../words.ts";
import type { UplinkFault } from "./uplink-faults.ts";

const opened = memoTable<FabricIndex | undefined>("the fabric with all cabled ports of switches enabled");

export function shutPorts(
  index: FabricIndex,
  vlan: number,
  from: string,
  to: string,
): Omit<UplinkFault, "isStandby"> | undefined {
  const open = index.remember(opened, "", () => withEnabledPorts(index));
  const reach = open === undefined ? undefined : vlanReach(open, vlan, from, to);
  if (reach?.kind !== "reached") return undefined;
  const between = reach.path.flatMap((device) =>
    index.linksOf(device).filter(({ far }) => reach.path.includes(far.device)),
  );
  const shut = between.filter(({ nearPort }) => nearPort?.isEnabled === false);
  const names = [...new Set(shut.map(({ near }) => `${near.device}/${vlanPortOf(index.fabric, near)}`))];
  const [subject] = names;
  if (subject === undefined) return undefined;
  const problem = `${listText(names)} ${names.length === 1 ? "is" : "are"} shut down`;
  return { subject, problem, repair: [], advice: `find out why, then enable ${listText(names)}` };
}

function withEnabledPorts({ fabric, port, device }: FabricIndex): FabricIndex | undefined {
  const ends = fabric.links.flatMap(({ a, b }) => [a, b]);
  const shut = new Set(
    ends.filter((end) => port(end)?.isEnabled === false && device(end.device)?.kind !== "host").map(endName),
  );
  if (shut.size === 0) return undefined;
  const devices = fabric.devices.map((one) => ({
    ...one,
    ports: one.ports.map((own) => (shut.has(`${one.name}/${own.name}`) ? { ...own, isEnabled: true } : own)),
  }));
  return indexFabric({ ...fabric, devices, endpoints: [], flows: [] });
}
