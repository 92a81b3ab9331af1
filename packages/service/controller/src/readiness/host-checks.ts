/** Runs those checks of a migration that depend only on the target, with the VMs of the cluster as examples. */
import { dirname } from "node:path/posix";
import type { Fabric } from "@trunkline/fabric";
import {
  bridgeOfNic,
  bridgesForward,
  chooseEncryption,
  migrationNetwork,
  selinuxChecks,
  unknown,
} from "@trunkline/migration";
import type { PlacedVm, UsedNetwork } from "@trunkline/migration";
import { encryptionPolicy, listText, namesOfHost, translatedPath } from "@trunkline/model";
import type { CheckResult, DiskBacking, HostName, HostNames, Inventory, MigrationSettings } from "@trunkline/model";
import { nameOf } from "../facts/disks/disk-identity.ts";
import { readEncryption } from "../facts/host/relay-problem.ts";
import { readSelinuxDenials } from "../facts/host/selinux.ts";
import { readBridgePaths } from "../facts/network/bridge-paths.ts";
import { testMigrationPath } from "../facts/network/migration-path.ts";
import type { OtherMigration } from "../facts/network/migration-ports.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type { NetworkingReading } from "../network/host-bridges.ts";
import type { FabricReading } from "../network/read-fabric.ts";
import { untested } from "./network-end.ts";
import type { TestOutcome } from "./network-end.ts";

const limits = {
  /** Hosts that try to reach a host before its migration network counts as missing. */
  sources: 3,
  /** The test skips the ports of this many new migrations, because a test connection would make them fail. */
  startingMigrations: 2,
} as const;

export interface TestedCluster {
  readonly world: InformedWorld;
  readonly fabric: Fabric;
  readonly reading: FabricReading;
  readonly networkings: ReadonlyMap<HostName, NetworkingReading>;
  readonly networks: readonly UsedNetwork[];
  /** See `sampleImages`. */
  readonly images: readonly DiskBacking[];
  readonly migrations: () => readonly OtherMigration[];
  readonly settings: Pick<MigrationSettings, "tls">;
}

/** The hosts test each other in a ring. After a failure, the next one tries, because the fault may be the source's. */
export async function testMigrationNetwork(
  { world, fabric, networkings, migrations }: TestedCluster,
  target: HostName,
  signal: AbortSignal,
): Promise<TestOutcome> {
  const hosts = [...networkings.keys()];
  const at = hosts.indexOf(target);
  const sources = [...hosts.slice(at + 1), ...hosts.slice(0, at)].filter((host) => world.packets(host) !== undefined);
  let outcome = untested("no other host with a shell answers");
  for (const source of sources.slice(0, limits.sources)) {
    const alongside = [...migrations(), ...Array.from({ length: limits.startingMigrations }, () => ({ target }))];
    const path = await testMigrationPath(world, [source, target], alongside, signal);
    const checks = migrationNetwork({ source, target, fabric, migrationNetwork: path, targetHost: { known: true } });
    const { severity, message = "", fix } = checks.find((check) => check.severity === "block") ?? checks.at(-1) ?? {};
    // A host that answers ping but closes the ports is at fault itself.
    if (severity === "block")
      outcome =
        outcome.isCertain === true
          ? outcome
          : { state: "missing", message, fix, isCertain: path.reaches.known && path.reaches.value };
    else if (severity !== "unknown" && path.targetAddress !== undefined) return { state: "ok", message };
    else if (outcome.state !== "missing") outcome = { state: "unknown", message, fix };
  }
  return outcome;
}

/** Returns one image of each folder, with the common name of the folder. */
export function sampleImages(vms: readonly PlacedVm[], inventory: Inventory): readonly DiskBacking[] {
  const images = vms.flatMap(({ vm, host }) => {
    const names = namesOfHost(inventory, host);
    return vm.disks
      .flatMap(({ backing, backingChain = [] }) => [backing, ...backingChain])
      .map((image) => translatedImage(image, names, {}));
  });
  // A host may have a single image in another folder than its neighbors.
  const renamed = new Set(inventory.hosts.flatMap(({ names }) => Object.keys(names?.storage ?? {})));
  const placeOf = (name: string): string => (renamed.has(name) ? name : dirname(name));
  return [...new Map(images.map((image) => [placeOf(nameOf(image)), image])).values()];
}

const translatedImage = (image: DiskBacking, source: HostNames, target: HostNames): DiskBacking =>
  image.kind === "file" ? { ...image, path: translatedPath(image.path, source, target) ?? image.path } : image;

/** Returns only the results that did not pass. */
export async function checkHost(
  cluster: TestedCluster,
  host: HostName,
  signal: AbortSignal,
): Promise<readonly CheckResult[]> {
  const { world, images } = cluster;
  const names = namesOfHost(world.inventory, host);
  const ownImages = images.map((image) => translatedImage(image, {}, names));
  return [
    ...(await checkBridges(cluster, host, signal)),
    ...selinuxChecks(host, await readSelinuxDenials(world, host, ownImages, signal)),
    ...(await checkPrograms(world, host, signal)),
    ...(await checkEncryption(cluster, host, signal)),
  ].filter(({ severity }) => severity !== "pass");
}

/** True if the VM has no network filter. With a filter, the check would judge the VM's rules instead of the host's. */
const isPlain = ({ vm }: PlacedVm): boolean =>
  vm.needs?.references?.some(({ kind }) => kind === "network-filter") !== true;

async function checkBridges(
  { world, reading, networkings, networks }: TestedCluster,
  target: HostName,
  signal: AbortSignal,
): Promise<readonly CheckResult[]> {
  const results = new Map<string, readonly CheckResult[]>();
  for (const { nic, users, on } of networks) {
    const user = users.find((one) => one.host !== target && networkings.has(one.host) && isPlain(one)) ?? users[0];
    if (user === undefined) continue;
    const source = isPlain(user) && networkings.has(user.host) ? user.host : target;
    const [sourceNetworking, targetNetworking] = [source, target].map((host) => {
      const networking = networkings.get(host);
      return networking && on(host, networking);
    });
    if (sourceNetworking === undefined || targetNetworking === undefined) continue;
    const key = `${bridgeOfNic(nic, targetNetworking)?.name} ${source === target}`;
    if (results.has(key)) continue;
    const question = { vm: { ...user.vm, nics: [nic] }, source, target, sourceNetworking, targetNetworking };
    const bridgePaths = await readBridgePaths(world, { ...question, reading }, signal);
    results.set(key, bridgesForward({ ...question, bridgePaths, driver: "client", equipment: unknown("not needed") }));
  }
  return [
    ...new Map(
      [...results.values()].flat().map((check) => [`${check.rule} ${check.subject} ${check.severity}`, check]),
    ).values(),
  ];
}

async function checkEncryption(
  { world, settings }: TestedCluster,
  host: HostName,
  signal: AbortSignal,
): Promise<readonly CheckResult[]> {
  const policy = encryptionPolicy(world.inventory, settings, [host]);
  if (policy === "off") return [];
  const question = await readEncryption(world, [host], policy, signal);
  const [chosen, about] = [chooseEncryption(question), { rule: "stream-encrypted", subject: host } as const];
  if (typeof chosen !== "string") return [{ ...chosen, ...about, severity: "block" }];
  if (question.relayProblem === undefined) return [];
  const message = `${question.relayProblem}; it is unknown whether its QEMU has certificates to encrypt migrations`;
  return [{ ...about, severity: "unknown", message }];
}

async function checkPrograms(
  world: InformedWorld,
  host: HostName,
  signal: AbortSignal,
): Promise<readonly CheckResult[]> {
  const found = await world.diagnostics(host)?.missingPrograms(signal);
  const about = { rule: "host-programs", subject: host } as const;
  if (found?.known === false)
    return [{ ...about, severity: "unknown", message: `the programs of ${host} are unknown: ${found.why}` }];
  if (found === undefined || found.value.names.length === 0) return [];
  const { names, installCommand = "install them" } = found.value;
  const message = `${host} lacks ${listText(names)}, so some checks of networks or disks stay unknown`;
  return [{ ...about, severity: "warn", message, fix: `on ${host}: ${installCommand}` }];
}
