/**
 * Compares the processors that libvirt has recorded for its own tests (tests/cputestdata of 11.3). Their licence keeps
 * them out of this repository. Their folder has the `<cpu>` elements as host-NAME.xml, the folder cpu_map, which lists
 * the features of each model, and qemu_RELEASE.x86_64.xml of tests/domaincapsdata, or at least their host models.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { attribute, find, findAll, parseDomainCapabilities, parseXml, textOf } from "@trunkline/libvirt";
import { compareProcessors, withKeptFeatures } from "@trunkline/migration";
import type { HostProcessor } from "@trunkline/migration";
import { describe, expect, test } from "vitest";
import { existsSync } from "node:fs";

const folder = join(process.env["TRUNKLINE_SHARED"] ?? "", "data/libvirt");
const models = join(folder, "cpu_map");
const isMissing = !existsSync(models);
if (isMissing) process.stdout.write("recorded processors: skipped, TRUNKLINE_SHARED has no data/libvirt\n");

const read = (...path: readonly string[]) => parseXml(readFileSync(join(...path), "utf8"));

/** A processor or a model has the features of the model that it names, and its own. */
function featuresOf(parent: ReturnType<typeof find>): readonly string[] {
  const base = attribute(find(parent, "model"), "name") ?? textOf(find(parent, "model"));
  const own = findAll(parent, "feature").filter((feature) => attribute(feature, "removed") !== "yes");
  return [
    ...(base === undefined ? [] : featuresOf(find(read(models, `x86_${base}.xml`), "model"))),
    ...own.flatMap((feature) => attribute(feature, "name") ?? []),
  ];
}

function recorded(name: string): HostProcessor {
  const cpu = read(folder, `host-${name}.xml`);
  return { vendor: textOf(find(cpu, "vendor")), model: name, features: featuresOf(cpu) };
}

describe.skipIf(isMissing)("recorded processors", () => {
  const pairs = [
    ["Xeon-E5-2630-v4", "Xeon-E5-2650-v4", /^compatible/],
    ["Xeon-Platinum-8268", "EPYC-7502-32-Core", /^incompatible.*another vendor/],
    ["Xeon-Platinum-8268", "Xeon-E5-2650-v4", /^incompatible.*lacks.*avx512f/],
    ["EPYC-7502-32-Core", "EPYC-7601-32-Core", /^incompatible.*lacks.*clwb/],
  ] as const;

  test.each(pairs)("from %s to %s", (source, target, expected) => {
    const { verdict, why } = compareProcessors(recorded(source), recorded(target));
    expect(`${verdict}: ${why}`).toMatch(expected);
    for (const name of [source, target])
      expect(compareProcessors(recorded(name), recorded(name)).verdict).toBe("compatible");
  });
});

function hostModelOf(release: string): HostProcessor {
  const { hostModel } = parseDomainCapabilities(readFileSync(join(folder, `qemu_${release}.0.x86_64.xml`), "utf8"));
  const { vendor, model = "", features = [] } = hostModel ?? {};
  const all = new Set(featuresOf(find(read(models, `x86_${model}.xml`), "model")));
  for (const { name, policy } of features) all[policy === "disable" ? "delete" : "add"](name);
  return { vendor, model, features: [...all].toSorted() };
}

// libvirt recorded these releases on one EPYC-Rome, and QEMU 10.2 on another processor.
test.skipIf(isMissing).each([
  ["9.2", "10.0", 0],
  ["10.0", "10.1", 7],
  ["9.2", "10.1", 7],
])("a guest of QEMU %s can migrate to %s, whose host model lacks %d features", (from, to, lacking) => {
  const target = hostModelOf(to);
  const plain = compareProcessors(hostModelOf(from), target);
  const [major = 0, minor = 0] = to.split(".").map(Number);
  const verdictOf = (machine: string) =>
    withKeptFeatures(plain, machine, { vendor: target.vendor, qemu: { major, minor, patch: 2 } }).verdict;
  expect(plain.missing ?? []).toHaveLength(lacking);
  expect([verdictOf(`pc-q35-${from}`), verdictOf(`pc-q35-${to}`)]).toEqual(["compatible", plain.verdict]);
});
