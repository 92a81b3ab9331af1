/** Makes the recordings of `trunkline manager record` part of a report's fabric. */
import { managedTeaming, pendingText, withManagedCluster } from "@trunkline/fabric";
import type { Fabric, ImportResult, PortHint } from "@trunkline/fabric";
import type { SavedFile } from "@trunkline/importers";
import { TrunklineError } from "@trunkline/model";
import type { ManagerReading } from "@trunkline/model";
import type { ReportSources } from "@trunkline/report";

/** Returns the readings by the names of their files. @throws fabric.import if a recording is damaged. */
export async function recordingsIn(files: readonly SavedFile[]): Promise<ReadonlyMap<string, ManagerReading>> {
  const readings = new Map<string, ManagerReading>();
  for (const { name, text } of files.filter((file) => /^\s*\{"/.test(file.text))) {
    const { readManagerRecording, systemClock } = await import("@trunkline/adapters");
    try {
      const reading = await readManagerRecording(text, systemClock);
      if (reading !== undefined) readings.set(name, reading);
    } catch (cause) {
      if (!(cause instanceof TrunklineError)) throw cause;
      throw new TrunklineError("fabric.import", `${name} cannot be used: ${cause.message}`, {
        hint: "Record the manager again with: trunkline manager record",
        cause,
      });
    }
  }
  return readings;
}

export function withRecordings(
  base: Fabric,
  readings: ReadonlyMap<string, ManagerReading>,
  hints: readonly PortHint[] | undefined,
): ImportResult & Pick<ReportSources, "unknownNetworks" | "teaming"> {
  let fabric = base;
  const unknownNetworks = [...readings.values()].flatMap((reading) => {
    const managed = withManagedCluster(fabric, reading, hints);
    fabric = managed.fabric;
    const hosts = reading.hosts.flatMap(({ name, silent, network }) => {
      const why =
        network.unknown ??
        silent ??
        (network.pendingChanges && pendingText(name)) ??
        network.networks.find(({ doubt }) => doubt !== undefined)?.doubt;
      return why === undefined ? [] : [{ name, why }];
    });
    return [...hosts, ...managed.unknownNics];
  });
  const notes = [...readings].flatMap(([path, { remarks }]) => remarks.map(({ message }) => ({ path, message })));
  const teaming = [...readings.values()].flatMap(({ hosts }) =>
    hosts.flatMap((host) => host.network.networks.map((network) => managedTeaming(host, network))),
  );
  return { fabric, notes, teaming, ...(readings.size > 0 && { unknownNetworks }) };
}
