/** Imports public configurations one by one, and counts crashes and unknown ports. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseFabricDocument, writeFabricDocument } from "@trunkline/fabric";
import { importConfigs } from "@trunkline/importers";
import type { SavedFile } from "@trunkline/importers";
import { messageOf, TrunklineError } from "@trunkline/model";
import { atMost } from "../bench-result.ts";
import type { BenchResult } from "../bench-result.ts";
import { compareWithAvd } from "./avd.ts";

export function filesBelow(folder: string): readonly SavedFile[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const name = join(folder, entry.name);
    if (entry.isDirectory()) return entry.name.startsWith(".") ? [] : filesBelow(name);
    return entry.isFile() && !/\.(?:ya?ml|json|csv|md|py|ts)$/.test(name)
      ? [{ name, text: readFileSync(name, "utf8") }]
      : [];
  });
}

export function corpusResult(folder: string): BenchResult {
  const files = filesBelow(folder);
  const crashes: string[] = [];
  const devices = files.flatMap((file) => {
    try {
      return parseFabricDocument(writeFabricDocument(importConfigs([file]).fabric, "json"), file.name).devices;
    } catch (error) {
      if (!(error instanceof TrunklineError && error.code === "fabric.import"))
        crashes.push(`${file.name}: ${messageOf(error)}`);
      return [];
    }
  });
  const platforms = [...Map.groupBy(devices, ({ platform }) => platform)].map(([platform, own]) => {
    const ports = own.flatMap((device) => device.ports);
    return {
      platform,
      configurations: own.length,
      ports: ports.length,
      unknown: ports.filter(({ vlans }) => vlans.kind === "unknown").length,
    };
  });
  const examples = [...Map.groupBy(files, ({ name }) => dirname(name))]
    .filter(([path]) => existsSync(join(path, "../structured_configs")))
    .map(([path, own]) => compareWithAvd(join(path, "../.."), importConfigs(own).fabric));
  const differences = examples.flatMap((example) => example.differences);
  const avd = {
    examples: examples.length,
    ports: examples.reduce((sum, { ports }) => sum + ports, 0),
    cables: examples.reduce((sum, { cables }) => sum + cables, 0),
  };
  return {
    figures: { files: files.length, platforms, avd },
    bars: [
      atMost("crashes and invalid documents", crashes.length, "files", 0),
      atMost("differences from AVD's data", differences.length, "values", 0),
    ],
    table: [
      `${files.length} files, ${devices.length} configurations`,
      ...platforms.map(
        ({ platform, configurations, ports, unknown }) =>
          `${platform}: ${configurations} configurations, ${unknown} of ${ports} ports unknown (${((100 * unknown) / Math.max(ports, 1)).toFixed(2)} %)`,
      ),
      `AVD: ${avd.examples} examples, ${avd.ports} switched ports, ${avd.cables} cables`,
      ...[...crashes, ...differences].slice(0, 40),
    ].join("\n"),
  };
}
