/** Lets checks share their readings of a host. */
import type { Known } from "@trunkline/migration";
import { remembered } from "@trunkline/model";
import type { HostFacts, HostName, ImageObservation } from "@trunkline/model";
import type { HostFiles, OperatingSystem } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";
import type { InformedWorld, SettingsReadings } from "../../knowledge/knowledge.ts";

const limits = {
  /** Time for which the checks of a task share settings. Only an administrator changes these. */
  settingsMs: 60_000,
} as const;

interface CheckWorld extends InformedWorld {
  /** Only for the identity and the versions of a host, because its list of VMs may be outdated. */
  earlierFacts(host: HostName, signal: AbortSignal): Promise<Known<HostFacts>>;
}

/**
 * Returns the world for the checks of one VM on one host. They identify each file once.
 * @param task the plan or task whose VMs share one reading of qemu.conf, SELinux and versions.
 */
export function readingOnce(world: InformedWorld, task: string | SettingsReadings = new Map()): CheckWorld {
  const settings: SettingsReadings =
    typeof task === "string" ? remembered(world.knowledge.settingsOfTasks, task, () => new Map()) : task;
  const images = new Map<string, Promise<readonly ImageObservation[]>>();
  const once = async <Value>(key: string, read: () => Promise<Known<Value>>): Promise<Known<Value>> => {
    const atMs = world.clock.nowMs();
    if (atMs - (settings.get(key)?.atMs ?? atMs) > limits.settingsMs) settings.delete(key);
    const answer = await remembered(settings, key, () => ({ atMs, answer: read() })).answer;
    if (!answer.known) settings.delete(key);
    return answer as Known<Value>;
  };
  const system = (host: HostName): OperatingSystem | undefined => {
    const own = world.system(host);
    return (
      own && {
        ...own,
        bootId: async (signal) => await once(`${host} boot`, async () => await own.bootId(signal)),
        qemuConfig: async (signal) => await once(`${host} qemu`, async () => await own.qemuConfig(signal)),
        migrationPorts: async (signal) => await once(`${host} ports`, async () => await own.migrationPorts(signal)),
        disabledSelinuxBooleans: async (signal) =>
          await once(`${host} selinux`, async () => await own.disabledSelinuxBooleans(signal)),
      }
    );
  };
  const files = (host: HostName): HostFiles | undefined => {
    const own = world.files(host);
    return (
      own && {
        ...own,
        identify: async (paths, signal) =>
          await remembered(images, JSON.stringify([host, paths]), async () => await own.identify(paths, signal)),
      }
    );
  };
  const earlierFacts: CheckWorld["earlierFacts"] = async (host, signal) =>
    await once(`${host} facts`, async () => await tryRead(world.hypervisor(host).facts(signal)));
  return Object.create(world, Object.getOwnPropertyDescriptors({ system, files, earlierFacts })) as CheckWorld;
}
